import { testSplitVotes } from "./split-votes.ts";

testSplitVotes(3000);
