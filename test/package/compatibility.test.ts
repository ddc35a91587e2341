/** Programs that were written for a release keep working: its recorded interface is still there. */
import { realpathSync } from "node:fs";
import { beforeAll, describe, expect, it } from "vitest";
import { clusterFacts } from "./compatibility/cluster-facts.js";
import { commandFacts } from "./compatibility/command-facts.js";
import { findBreakingTypeChanges } from "./compatibility/compare-types.js";
import { CORRECTIONS } from "./compatibility/corrections.js";
import { findBrokenFacts, type Facts } from "./compatibility/facts.js";
import { readTypes } from "./compatibility/read-types.js";
import { readRecord } from "./compatibility/records.js";
import type { TypeGraph } from "./compatibility/type-graph.js";
import { versionOfClone } from "./compatibility/versions.js";
import { repositoryRoot } from "../support/repository-root.js";
import { RELEASES } from "../support/tools.js";

const CLONE = await versionOfClone();
const RECORDS = RELEASES.map((commit) => ({ commit, ...readRecord(commit) }));

describe("exports and types", () => {
  let now: TypeGraph;
  beforeAll(() => void (now = readTypes(realpathSync(repositoryRoot()))));

  it.each(RECORDS)("of $commit are kept", ({ commit, types }) => {
    expect(findBreakingTypeChanges(types, now)).toEqual(correctionsFor(commit, "types"));
  });
});

describe("commands and flags", () => {
  let now: Facts;
  beforeAll(async () => void (now = new Map(await commandFacts(CLONE))));

  it.each(RECORDS)("of $commit are kept", ({ commit, commands }) => {
    expect(findBrokenFacts(commands, now)).toEqual(correctionsFor(commit, "commands"));
  });
});

describe.runIf(process.platform === "linux")("ports, routes and exit codes", () => {
  let now: Facts;
  beforeAll(async () => void (now = new Map(await clusterFacts(CLONE))), 300_000);

  it.each(RECORDS)("of $commit are kept", ({ commit, cluster }) => {
    expect(findBrokenFacts(cluster, now)).toEqual(correctionsFor(commit, "cluster"));
  });
});

it("detects the breaking changes relative to commit ade8ad53", () => {
  const [old, later] = [readRecord("9b27a4f2"), readRecord("ade8ad53")];
  expect(findBreakingTypeChanges(old.types, later.types)).toEqual(
    expect.arrayContaining([
      "PodSpec.workloadRef is gone",
      'sagong/client type EtcdErrorCode has lost "noDowngrade"',
    ]),
  );
  expect(findBrokenFacts(old.cluster, later.cluster)).toContain("port 7443 is gone");
});

function correctionsFor(commit: string, part: string): readonly string[] {
  return CORRECTIONS.filter((one) => one.part === part && one.of.includes(commit)).flatMap(
    ({ changes }) => changes,
  );
}
