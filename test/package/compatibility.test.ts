/** Programs that were written for the last release keep working: its recorded interface is still there. */
import { execFileSync } from "node:child_process";
import { readFileSync, realpathSync } from "node:fs";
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
import { SAGONG } from "../support/sagong-program.ts";
import { findRelease, LAST_RELEASE } from "../support/tools.ts";

const CLONE = await versionOfClone();
const RECORD = readRecord(LAST_RELEASE);
const RELEASE = findRelease(LAST_RELEASE) ?? "";
const COMMANDS_PAGE = "docs/reference/commands.md";

describe("exports and types", () => {
  let now: TypeGraph;
  beforeAll(() => void (now = readTypes(realpathSync(repositoryRoot()))));

  it("are kept", () => {
    expect(findBreakingTypeChanges(RECORD.types, now)).toEqual(correctionsFor("types"));
  });
});

// `npm run all` checks that the page has the current help texts.
describe.skipIf(RELEASE === "")("commands and flags", () => {
  let released: Facts;
  beforeAll(async () => {
    const show = ["-C", repositoryRoot(), "show", `${LAST_RELEASE}:${COMMANDS_PAGE}`];
    released = await commandFacts(execFileSync("git", show, { encoding: "utf8" }), RELEASE);
  });

  it("are kept", async () => {
    const page = readFileSync(`${repositoryRoot()}/${COMMANDS_PAGE}`, "utf8");
    expect(findBrokenFacts(released, await commandFacts(page, SAGONG)).toSorted()).toEqual(
      correctionsFor("commands").toSorted(),
    );
  });

  it.each([
    "sagong mcp --allow-changes",
    "sagong start --in podman",
    "sagong dev --in docker",
    "sagong start --experimental-transport grpc-js",
    "sagong store --experimental-guarded-prefix",
  ])("include the experimental %s", (subject) => {
    expect(released.get(subject)).toBeDefined();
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
  "mcp logs argument tailLines default",
  "mcp plan(manifests) .planId",
  "--runtime-config=api/all=true /apis/resource.k8s.io/v1alpha3/devicetaintrules",
  "--runtime-config=api/all=true /apis/resource.k8s.io/v1beta2/resourceclaims",
])("the record has the experimental %s", (subject) => {
  expect(RECORD.cluster.get(subject)).toBeDefined();
});

function correctionsFor(part: string): readonly string[] {
  return CORRECTIONS.filter((one) => one.part === part).flatMap(({ changes }) => changes);
}
