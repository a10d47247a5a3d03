import { testSplitVotes } from "./simulate.ts";

testSplitVotes(3000);
