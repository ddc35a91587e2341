import { describe, expect, it } from "vitest";
import { parse } from "yaml";
import { type ImportOptions, importFiles } from "./import-files.ts";
import { ImportError } from "./source/import-error.ts";
import type { Remark } from "./source/remarks.ts";
import { memoryFiles } from "./testing/imported.ts";
import { SPECIFICATION_KEYS } from "./testing/specification-keys.ts";

type Values = Readonly<Record<string, unknown>>;

interface KeyGroup {
  readonly at: string;
  readonly with?: Values;
  readonly keys: Values;
}

const GROUPS: readonly KeyGroup[] = parse(SPECIFICATION_KEYS, { merge: true });

/** Keys that do not change the output, because dropping them loses nothing. */
const KEPT_ANYWAY: Readonly<Record<string, string>> = {
  version: "Compose ignores it, too",
  "networks.n.attachable": "every pod can join a network",
  "web.deploy.restart_policy.delay": "only Docker Swarm uses it, and a note says so",
  "web.deploy.restart_policy.window": "only Docker Swarm uses it, and a note says so",
  "web.ports.0.mode": "the modes differ only in Docker Swarm",
  "web.volumes.0.consistency": "Docker ignores it on Linux",
};

/** The warning about a key that changes nothing must say so. */
const SAYS_DROPPED =
  /ignore|has no (?:effect|equivalent)|not (?:converted|used|exist)|default storage|is named after/;

const FILES = {
  "a.txt": "a",
  "b.txt": "b",
  "a.env": 'A="b"',
  Dockerfile: "FROM a",
  "other.yaml": "services: {other: {image: 'a${A:-}'}}",
  "sub/.env": "A=c",
  "sub/Dockerfile": "FROM a",
  "sub/other.yaml": "services: {third: {image: a}}",
  "sub/base.yaml": "services: {db: {image: a, user: '3'}}",
};
const BASE: Values = {
  "web.image": "a",
  "services.db": { image: "a", user: "1" },
  "networks.n": {},
  "volumes.data": {},
  "secrets.s.file": "a.txt",
  "configs.c.file": "a.txt",
};

describe.each([
  [
    "sagong import",
    undefined,
    {
      "web.attach": "an import follows no logs",
      "web.volumes.0.bind.create_host_path": "a manifest creates no path",
    },
  ],
  ["sagong dev", { volumesFolder: "/volumes" }, {}],
])("%s", (_command, live, keptHere) => {
  it("converts each key of the Compose specification, or reports it in a warning", () => {
    const silent = GROUPS.flatMap((group) => {
      const before = convert(group, {}, live);
      return Object.entries(group.keys).flatMap(([key, value]) => {
        const path = pathOf(group, key);
        const after = convert(group, { [path]: value }, live);
        const warnings = after.losses.filter((loss) => mentionsKey(loss, path));
        if (warnings.some(({ text }) => text.startsWith("is unknown"))) return `${path} is unknown`;
        if (after.result !== before.result) return [];
        if (warnings.length === 0) return path;
        const isPlain = warnings.some(({ text }) => SAYS_DROPPED.test(text));
        return isPlain ? [] : `${path} is dropped, but: ${warnings[0]?.text}`;
      });
    });
    expect(silent.toSorted()).toEqual(Object.keys({ ...KEPT_ANYWAY, ...keptHere }).toSorted());
  });

  it.each([true, false])("reports a key of a later specification that is %s", (value) => {
    const unnoticed = GROUPS.flatMap((group) => {
      const path = pathOf(group, "from_the_future");
      const { losses } = convert(group, { [path]: value }, live);
      return losses.some((loss) => mentionsKey(loss, path)) ? [] : path;
    });
    expect(unnoticed).toEqual([]);
  });

  it("suggests the correct spelling for a misspelled key in every section", () => {
    const unnoticed = GROUPS.flatMap((group) => {
      const [[key, value] = ["", ""]] = Object.entries(group.keys).slice(-1);
      const path = pathOf(group, `${key}${key.at(-1)}`);
      const warnings = convert(group, { [path]: value }, live).losses.filter((loss) =>
        mentionsKey(loss, path),
      );
      // A warning about the whole map is enough.
      const isNoticed = warnings.some(
        (loss) => loss.text.includes(`did you mean ${key}?`) || toDottedPath(loss.path) !== path,
      );
      return isNoticed ? [] : path;
    });
    expect(unnoticed).toEqual([]);
  });
});

const pathOf = ({ at }: KeyGroup, key: string): string => (at === "" ? key : `${at}.${key}`);

/** Converts `services.web.ports[0]` to `web.ports.0`. */
function toDottedPath(path: string): string {
  return path.replace(/^services\.web\b/, "web").replaceAll(/\["?(.*?)"?\]/g, ".$1");
}

/** Whether the warning names the key, a nested key, or an enclosing map other than the service. */
function mentionsKey(loss: Remark, path: string): boolean {
  const named = toDottedPath(loss.path);
  return `${named}.`.startsWith(`${path}.`) || (named !== "web" && path.startsWith(`${named}.`));
}

function convert(
  group: KeyGroup,
  values: Values,
  live: ImportOptions["live"],
): { readonly result: string; readonly losses: readonly Remark[] } {
  let project: unknown = {};
  for (const [path, value] of [BASE, group.with ?? {}, values].flatMap(Object.entries))
    project = withValue(project, path.replace(/^web\b/, "services.web").split("."), value);
  try {
    const {
      project: loaded,
      files,
      workloads,
      remarks,
    } = importFiles({
      paths: ["compose.yaml"],
      files: memoryFiles({ ...FILES, "compose.yaml": JSON.stringify(project) }),
      environment: { SET: "set" },
      profiles: [],
      ...(live ? { live } : {}),
    });
    // The commands carry out builds, watch rules and published ports themselves.
    const actions = workloads.map(({ build, watch, ports }) => [build, watch, live && ports]);
    const result = JSON.stringify([loaded, files.map(({ objects }) => objects), actions]);
    return { result, losses: remarks.filter(({ isLoss }) => isLoss) };
  } catch (error) {
    // These values are meant to be refused: `pre_start`, and required files that are missing.
    if (!(error instanceof ImportError) || !/pre_start|missing/.test(error.message)) throw error;
    return { result: error.message, losses: [] };
  }
}

/**
 * Returns a copy of the tree with the value set at the path. A number in the path stands for a list
 * with one item.
 */
function withValue(tree: unknown, [key, ...rest]: readonly string[], value: unknown): unknown {
  if (key === undefined) return value;
  const map = (tree ?? {}) as Values; // Paths lead only through maps and lists.
  const inner = withValue(map[key], rest, value);
  return key === "0" ? [inner] : { ...map, [key]: inner };
}
