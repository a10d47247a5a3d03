import { testSplitVotes } from "./simulate.ts";

testSplitVotes(60);
