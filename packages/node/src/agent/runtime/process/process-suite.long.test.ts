import { seededRandom, silentLogger } from "@sagong/base";
import { randomSeed, realClock } from "@sagong/base/real";
import { runtimeSuite } from "@sagong/fixtures/runtime-suite";
import { openProcessRuntime } from "./process-runtime.ts";

runtimeSuite("ProcessRuntime", {
  open: (rootDir) =>
    openProcessRuntime(
      { rootDir, podCidr: "127.98.0.0/16" },
      { clock: realClock(), random: seededRandom(randomSeed()), logger: silentLogger },
    ),
});
