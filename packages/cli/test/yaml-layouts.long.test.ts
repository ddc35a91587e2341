/**
 * kubectl, docker-compose and etcd read generated layouts of YAML, and Sagong must read the same
 * values. `YAML_LAYOUTS=1000` draws more layouts.
 */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { isDeepStrictEqual } from "node:util";
import type { KubeObject } from "@sagong/api";
import type { Random } from "@sagong/base";
import { ObjectError, parseManifests } from "@sagong/client/objects";
import { ImportError, parseSourceDocuments } from "@sagong/compose";
import { loadStoreSettings } from "@sagong/kv";
import { afterAll, expect, it } from "vitest";
import { TEST_SEED } from "../../../test/support/test-seed.ts";
import { findTool, run } from "../../../test/support/tools.ts";
import { drawLayout, drawValue, type Habit, type Layout, type LayoutValue } from "./draw-layout.ts";

/** The library has no option for these habits. Sagong refuses them, and never misreads them. */
const REFUSED_HABITS: ReadonlySet<Habit> = new Set([
  "inner brackets at the key",
  "items at the margin",
  "folded text at the margin",
  "escaped apostrophe",
] as const);
/**
 * Go's parsers refuse some tabs that the specification allows. Compose refuses a second `<<` in a
 * map, which its first version accepted. Sagong reads both.
 */
const TOLERATED_HABITS: ReadonlySet<Habit> = new Set([
  "tab after colon",
  "items with tabs",
  "spaces at the end",
  "repeated merge key",
] as const);
const REFUSED = "refused";
const LIMIT_MS = 3_600_000;

const kubectl = findTool("kubectl");
const compose = findTool("docker-compose");
const etcd = findTool("etcd");
const dir = mkdtempSync(join(tmpdir(), "sagong-layouts-"));
afterAll(() => rmSync(dir, { recursive: true }));

interface Reading extends Layout {
  readonly theirs: unknown;
  readonly ours: unknown;
}

it.skipIf(!kubectl)("reads manifests as kubectl does", { timeout: LIMIT_MS }, async () => {
  const layouts = drawLayouts(300, (random, name) => ({
    apiVersion: "v1",
    kind: "Layout",
    metadata: { name, labels: { a: "b" } },
    spec: drawValue(random),
  }));
  const folder = join(dir, "manifests");
  mkdirSync(folder);
  for (const { name, text } of layouts) writeFileSync(join(folder, `${name}.yaml`), text);
  const words = ["label", "--local", "-f", folder, "none-", "-o=json", "--kubeconfig=/dev/null"];
  const printed = (await run(kubectl!, words)).stdout.match(/^\{$.*?^\}/gms) ?? [];
  const objects = printed.map((text) => JSON.parse(text) as KubeObject);
  judge(
    layouts.map((layout) => {
      const [ours] = parseManifests(layout.text, layout.name);
      const theirs = objects.find(({ metadata }) => metadata.name === layout.name) ?? REFUSED;
      return { ...layout, theirs, ours: ours instanceof ObjectError ? REFUSED : ours?.object };
    }),
  );
});

it.skipIf(!compose)(
  "reads Compose files as docker-compose does",
  { timeout: LIMIT_MS },
  async () => {
    const readings: Reading[] = [];
    const services = { web: { image: "web" } };
    for (const layout of drawLayouts(30, (random) => ({ services, "x-data": drawValue(random) }))) {
      const words = ["--file=-", "--project-name=a", "config", "--format=json"];
      const { code, stdout } = await run(compose!, words, { input: layout.text, cwd: dir });
      const theirs = code === 0 ? extensionOf(JSON.parse(stdout)) : REFUSED;
      readings.push({ ...layout, theirs, ours: readCompose(layout.text) });
    }
    judge(readings);
  },
);

it.skipIf(!etcd)("reads the store's settings as etcd does", { timeout: LIMIT_MS }, async () => {
  const readings: Reading[] = [];
  const path = join(dir, "settings.yaml");
  // Both programs quote the invalid state in their error, and end before they listen.
  const layouts = drawLayouts(30, (random) => ({
    "log-outputs": ["stderr"],
    "peer-transport-security": { "allowed-cn": [drawValue(random, 0), drawValue(random, 0)] },
    "initial-cluster-state": drawValue(random, 0),
  }));
  for (const layout of layouts) {
    writeFileSync(path, layout.text);
    const { stderr } = await run(etcd!, ["--config-file", path], { cwd: dir });
    // etcd 3.4 logs plain text, and later versions log JSON.
    const logged = stderr.startsWith("{") ? stderr : JSON.stringify(stderr);
    const theirs = /clusterState \\"(.*)\\"/.exec(logged)?.[1] ?? REFUSED;
    const loaded = await loadStoreSettings(["--config-file", path], {});
    const ours = /invalid value \\"(.*)\\" for/.exec(JSON.stringify(loaded))?.[1] ?? REFUSED;
    readings.push({ ...layout, theirs, ours });
  }
  judge(readings);
});

function drawLayouts(
  count: number,
  make: (random: Random, name: string) => Record<string, LayoutValue>,
): (Layout & { readonly name: string })[] {
  return Array.from({ length: Number(process.env["YAML_LAYOUTS"] ?? count) }, (_, index) => {
    const seed = TEST_SEED * 100_000 + index;
    const name = `seed-${seed}`;
    return { name, ...drawLayout(seed, (random) => make(random, name)) };
  });
}

function readCompose(text: string): unknown {
  try {
    return extensionOf(parseSourceDocuments(text, "compose.yaml")[0]?.tree);
  } catch (error) {
    if (error instanceof ImportError) return REFUSED;
    throw error;
  }
}

function extensionOf(project: unknown): unknown {
  return (project as Record<string, unknown>)["x-data"];
}

function judge(readings: readonly Reading[]): void {
  const verdicts = Object.groupBy(readings, ({ theirs, ours, habits }) => {
    if (isDeepStrictEqual(theirs, ours)) return theirs === REFUSED ? "refused" : "same";
    if (ours === REFUSED && habits.some((habit) => REFUSED_HABITS.has(habit))) return "stricter";
    const isTolerated = theirs === REFUSED && habits.some((habit) => TOLERATED_HABITS.has(habit));
    return isTolerated ? "tolerated" : "different";
  });
  console.log(
    Object.entries(verdicts)
      .map(([name, all]) => `${all.length} ${name}`)
      .join(", "),
  );
  expect(verdicts.different ?? []).toEqual([]);
  expect(verdicts.same?.length).toBeGreaterThan(readings.length / 5);
}
