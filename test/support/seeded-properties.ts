/** Gives all property tests one seed, so that a failure recurs in every run. */
import * as fc from "fast-check";
import { TEST_SEED } from "./test-seed.ts";

fc.configureGlobal({ seed: TEST_SEED });
