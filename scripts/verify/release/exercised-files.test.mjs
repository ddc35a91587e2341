// @ts-check
import { expect, it } from "vitest";
import { root } from "../../lib/prepare.mjs";
import { readSources } from "./checkout.mjs";
import { exercisedFiles } from "./exercised-files.mjs";
import { STEPS } from "./steps.mjs";

const SOURCES = readSources(root);
const FILTERS = STEPS.map((step) => ({ ...step, exercises: exercisedFiles(step, SOURCES) }));
const ALL = STEPS.map(({ name }) => name);
const BROAD = ["ci", "journeys", "upgrades", "site"];

it.each([
  ["test/console/pods.test.ts", ["ci", "journeys", "site"]],
  ["packages/console/src/any.test.ts", ["ci", "site"]],
  ["test/console/support/any.ts", BROAD],
  ["packages/kv/README.md", BROAD],
  ["scripts/verify/soak.mjs", [...BROAD, "soak"]],
  ["scripts/verify/conformance/registry.mjs", [...BROAD, "conformance", "wide"]],
  ["test/deploy/shop/any.yaml", [...BROAD, "deploy"]],
  ["test/fuzz/targets/any.ts", [...BROAD, "fuzz"]],
  ["packages/raft/src/any.ts", ALL],
  ["packages/kv/src/any.ts", ALL.filter((name) => name !== "simulate-group")],
  ["packages/cli/src/any.ts", ALL.filter((name) => !name.startsWith("simulate"))],
  ["scripts/build/any.mjs", ALL],
  ["package-lock.json", ALL],
  ["unknown-folder/any", ALL],
])("exercisedFiles() finds the steps that exercise %s", (path, steps) => {
  expect(new Set(stepsOf(path))).toEqual(new Set(steps));
});

it.each([
  ["soak", "test/deploy/support/boot.sh"],
  ["soak", "test/support/machines.ts"],
  ["chaos", "test/store/chaos/surroundings/surroundings.c"],
  ["wide", "scripts/verify/conformance/wide-exceptions/any.mjs"],
  ["bench-store", "scripts/bench/store/load/main.mjs"],
  ["upgrades", "packages/apiserver/test/rebuild/rebuild.long.test.ts"],
])("exercisedFiles() finds that %s loads %s indirectly", (step, path) => {
  expect(stepsOf(path)).toContain(step);
});

/** @param {string} path */
function stepsOf(path) {
  return FILTERS.filter(({ exercises }) => exercises(path)).map(({ name }) => name);
}
