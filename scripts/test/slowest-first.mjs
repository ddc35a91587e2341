// @ts-check
/** Starts the slowest test files first, so that all workers end at about the same time. */
import { createHash } from "node:crypto";
import { relative } from "node:path";
import { BaseSequencer } from "vitest/node";
import { JOURNEYS } from "./journeys.mjs";

/** The files that take longest, slowest first. A fresh clone has no times of an earlier run. */
const SLOWEST = [
  ...JOURNEYS,
  // These files start many processes, which costs less while a worker's memory is small.
  "packages/cli/src/images/service-builds.test.ts",
  "packages/node/test/agent.test.ts",
  "packages/kv/test/stored-index.test.ts",
  "test/package/package.test.ts",
  "test/store/chaos-network.test.ts",
  "test/package/upgrade.test.ts",
  "test/matrix/matrix.test.ts",
  "test/package/readme.test.ts",
  "test/store/members.test.ts",
  "test/kubernetes/kubectl.test.ts",
  "test/store/chaos.test.ts",
  "test/store/bad-disk.test.ts",
  "test/store/oracle.test.ts",
  "test/package/docs.test.ts",
  "test/store/heap.test.ts",
  "packages/robustness/src/simulation/simulate.long.test.ts",
  "packages/orchestrator/test/cluster.long.test.ts",
  "packages/cli/test/planted-text.long.test.ts",
  "packages/robustness/src/rollout/simulate-rollout.long.test.ts",
];

/** A worker is replaced when the project changes, so each project's files stay together. */
const PROJECTS = [
  "main-job",
  "mocking",
  "unit",
  "package",
  "system",
  "long",
  "alone",
  "journeys",
  "package-journeys",
];

/** `npm run verify -- flakes --shuffle` asks for a random order in each project. */
const shuffleSeed = process.env["TEST_SHUFFLE"] === "true" ? process.env["TEST_SEED"] : undefined;

export class SlowestFirst extends BaseSequencer {
  /**
   * @override
   * @param {import("vitest/node").TestSpecification[]} files
   */
  async sort(files) {
    const projectOf = (/** @type {typeof files[number]} */ file) =>
      PROJECTS.indexOf(file.project.name);
    const rankOf = (/** @type {typeof files[number]} */ file) => {
      const path = relative(this.ctx.config.root, file.moduleId);
      if (shuffleSeed !== undefined)
        return createHash("sha256").update(`${shuffleSeed} ${path}`).digest().readUInt32BE();
      const rank = SLOWEST.indexOf(path);
      return rank === -1 ? SLOWEST.length : rank;
    };
    const ranked = (await super.sort(files)).map((file) => ({
      file,
      rank: rankOf(file),
      // Neighbouring unit tests run the same code. V8 would drop it between them, and compile it again.
      place: file.project.name === "unit" ? file.moduleId : "",
    }));
    return ranked
      .toSorted(
        (one, other) =>
          projectOf(one.file) - projectOf(other.file) ||
          one.rank - other.rank ||
          one.place.localeCompare(other.place, "en"),
      )
      .map(({ file }) => file);
  }
}
