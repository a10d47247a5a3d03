import { testSplitVotes } from "./split-votes.ts";

testSplitVotes(60);
