/** Programs that were written for the last release keep working: its recorded interface is still there. */
import { realpathSync } from "node:fs";
import { beforeAll, describe, expect, it } from "vitest";
import { clusterFacts } from "./compatibility/cluster-facts.ts";
import { commandFacts } from "./compatibility/command-facts.ts";
import { findBreakingTypeChanges } from "./compatibility/compare-types.ts";
import { CORRECTIONS } from "./compatibility/corrections.ts";
import { findBrokenFacts, type Facts } from "./compatibility/facts.ts";
import { readTypes } from "./compatibility/read-types.ts";
import { readRecord } from "./compatibility/records.ts";
import type { TypeGraph } from "./compatibility/type-graph.ts";
import { versionOfClone } from "./compatibility/versions.ts";
import { repositoryRoot } from "../support/repository-root.ts";
import { LAST_RELEASE } from "../support/tools.ts";

const CLONE = await versionOfClone();
const RECORD = readRecord(LAST_RELEASE);

describe("exports and types", () => {
  let now: TypeGraph;
  beforeAll(() => void (now = readTypes(realpathSync(repositoryRoot()))));

  it("are kept", () => {
    expect(findBreakingTypeChanges(RECORD.types, now)).toEqual(correctionsFor("types"));
  });
});

describe("commands and flags", () => {
  let now: Facts;
  beforeAll(async () => void (now = new Map(await commandFacts(CLONE))));

  it("are kept", () => {
    expect(findBrokenFacts(RECORD.commands, now).toSorted()).toEqual(
      correctionsFor("commands").toSorted(),
    );
  });
});

describe.runIf(process.platform === "linux")("ports, routes, MCP tools and exit codes", () => {
  let now: Facts;
  beforeAll(async () => void (now = new Map(await clusterFacts(CLONE))), 300_000);

  it("are kept", () => {
    expect(findBrokenFacts(RECORD.cluster, now)).toEqual(correctionsFor("cluster"));
  });
});

it("detects a fact that is gone", () => {
  const later = new Map(RECORD.cluster);
  later.delete("port 6443");
  expect(findBrokenFacts(RECORD.cluster, later)).toEqual(["port 6443 is gone"]);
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
])("the record has the experimental %s", (subject) => {
  expect(RECORD.commands.get(subject) ?? RECORD.cluster.get(subject)).toBeDefined();
});

function correctionsFor(part: string): readonly string[] {
  return CORRECTIONS.filter((one) => one.part === part).flatMap(({ changes }) => changes);
}
