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

describe.runIf(process.platform === "linux")("ports, routes, MCP tools and exit codes", () => {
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

it.each([
  "sagong mcp --allow-changes",
  "mcp logs argument tailLines default",
  "mcp plan(manifests) .planId",
  "sagong start --in podman",
  "sagong dev --in docker",
  "sagong start --experimental-transport grpc-js",
  "sagong store --experimental-guarded-prefix",
  "--runtime-config=api/all=true /apis/resource.k8s.io/v1alpha3/devicetaintrules",
  "--runtime-config=api/all=true /apis/resource.k8s.io/v1beta2/resourceclaims",
])("the record of 0.2.0 has the experimental %s", (subject) => {
  const { commands, cluster } = readRecord("0dac0e76a");
  expect(commands.get(subject) ?? cluster.get(subject)).toBeDefined();
});

function correctionsFor(commit: string, part: string): readonly string[] {
  return CORRECTIONS.filter((one) => one.part === part && one.of.includes(commit)).flatMap(
    ({ changes }) => changes,
  );
}
