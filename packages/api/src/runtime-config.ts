/**
 * Selects the served versions and resources, like kube-apiserver's `--runtime-config`. Keys,
 * precedence and error messages are the same (k8s.io/apiserver pkg/server/resourceconfig).
 *
 *     api/all=true   api/beta=true   storage.k8s.io/v1beta1=true   apps/v1/deployments=false
 */
import { isIntroducedBy, parseEmulatedMinor } from "./emulated-version.ts";
import type { ServedDefinition } from "./resource-catalogue.ts";
import { BUILT_IN_KINDS } from "./kinds/built-in-kinds.ts";
import { ALPHA_AND_BETA_KINDS } from "./kinds/alpha-and-beta-kinds.ts";
import { GATEWAY_CLASSES } from "./resources.ts";
import { isStable } from "./meta/version-order.ts";

export class RuntimeConfigError extends Error {
  override readonly name: string = "RuntimeConfigError";
}

/** Sets of versions. Later sets override earlier ones, and a single version overrides all sets. */
const SETS: ReadonlyMap<string, (version: string) => boolean> = new Map([
  ["api/all", () => true],
  ["api/ga", isStable],
  ["api/beta", (version) => version.includes("beta")],
  ["api/alpha", (version) => version.includes("alpha")],
]);

/** All kinds that can be served. Only stable versions are served by default. */
const KNOWN: readonly ServedDefinition[] = [...BUILT_IN_KINDS, ...ALPHA_AND_BETA_KINDS];

/** The kinds to serve with these settings. Throws `RuntimeConfigError` or `EmulatedVersionError`. */
export function servedKinds(text = "", emulatedVersion?: string): readonly ServedDefinition[] {
  const minor = parseEmulatedMinor(emulatedVersion);
  const settings = parseSettings(text);
  if (settings.size === 1 && settings.get("api/all") === false)
    throw new RuntimeConfigError("invalid key with only api/all=false");
  const single = [...settings.keys()].filter((key) => !SETS.has(key));
  const unknown = single
    .map((key) => parseResourceKey(key).group)
    .filter((group) => !hasGroup(group));
  if (unknown.length > 0)
    throw new RuntimeConfigError(`unknown api groups ${[...new Set(unknown)].join(",")}`);
  for (const key of single) {
    const isTooNew = !kindsOfKey(key).some((kind) => isIntroducedBy(minor, kind));
    if (isTooNew && settings.get(key))
      throw new RuntimeConfigError(
        `cannot enable ${key} in runtime-config because it was introduced after the emulated version 1.${minor}`,
      );
  }
  return KNOWN.filter((kind) => isIntroducedBy(minor, kind) && isServed(kind, settings));
}

function isServed(
  { group, version, resource }: ServedDefinition,
  settings: ReadonlyMap<string, boolean>,
): boolean {
  const own = group === "" ? `api/${version}` : `${group}/${version}`;
  let isOn = isStable(version) || group === GATEWAY_CLASSES.group; // Manifests also use its beta version.
  for (const [set, contains] of SETS) if (contains(version)) isOn = settings.get(set) ?? isOn;
  return settings.get(`${own}/${resource}`) ?? settings.get(own) ?? isOn;
}

interface ResourceKey {
  readonly group: string;
  readonly version: string;
  /** Undefined if the key applies to the whole version. */
  readonly resource: string | undefined;
}

/** Parses a key such as `apps/v1` or `apps/v1/deployments`. The core group is called `api`. */
function parseResourceKey(key: string): ResourceKey {
  const [group = "", version = "", resource, ...rest] = key.split("/");
  if (version === "" || rest.length > 0)
    throw new RuntimeConfigError(`runtime-config invalid key ${key}`);
  return { group: group === "api" ? "" : group, version, resource };
}

function hasGroup(name: string): boolean {
  return KNOWN.some(({ group }) => group === name);
}

/** Throws `RuntimeConfigError` if the key names no kind. */
function kindsOfKey(key: string): readonly ServedDefinition[] {
  const { group, version, resource } = parseResourceKey(key);
  const own = KNOWN.filter((kind) => kind.group === group && kind.version === version);
  const name = group === "" ? version : `${group}/${version}`;
  if (own.length === 0)
    throw new RuntimeConfigError(`group version ${name} that has not been registered`);
  const named = own.filter((kind) => resource === undefined || kind.resource === resource);
  if (named.length === 0)
    throw new RuntimeConfigError(`resource ${resource} of ${name} that has not been registered`);
  return named;
}

/** The spellings of booleans that Go accepts. */
const VALUES: ReadonlyMap<string, boolean> = new Map([
  ...["", "1", "t", "T", "true", "TRUE", "True"].map((word) => [word, true] as const),
  ...["0", "f", "F", "false", "FALSE", "False"].map((word) => [word, false] as const),
]);

function parseSettings(text: string): ReadonlyMap<string, boolean> {
  const settings = new Map<string, boolean>();
  for (const pair of text.split(",")) {
    if (pair.trim() === "") continue;
    const equals = pair.includes("=") ? pair.indexOf("=") : pair.length;
    const [key, word] = [pair.slice(0, equals).trim(), pair.slice(equals + 1).trim()];
    const value = VALUES.get(word);
    if (value === undefined) {
      const why = `strconv.ParseBool: parsing ${JSON.stringify(word)}: invalid syntax`;
      throw new RuntimeConfigError(`invalid value of ${key}: ${word}, err: ${why}`);
    }
    settings.set(key, value);
  }
  return settings;
}
