/** Order of API versions by name: stable before beta before alpha, and newer before older ones. */

const FORM = /^v(\d+)(?:(alpha|beta)(\d+))?$/;
const STAGES = ["alpha", "beta", undefined];

/**
 * Comparison function for `toSorted()`: the preferred version comes first (apimachinery
 * CompareKubeAwareVersionStrings).
 */
export function compareVersions(a: string, b: string): number {
  const [one, other] = [versionSortKey(a), versionSortKey(b)];
  if (!one || !other) return Number(!one) - Number(!other) || (a < b ? -1 : a > b ? 1 : 0);
  const i = one.findIndex((part, at) => part !== other[at]);
  return i < 0 ? 0 : (other[i] ?? 0) - (one[i] ?? 0);
}

/** Whether the version is stable. Beta and alpha versions may change and are disabled by default. */
export function isStable(version: string): boolean {
  return !/alpha|beta/.test(version);
}

function versionSortKey(version: string): readonly number[] | undefined {
  const match = FORM.exec(version);
  return match ? [STAGES.indexOf(match[2]), Number(match[1]), Number(match[3] ?? 0)] : undefined;
}

interface GroupVersionResource {
  readonly group: string;
  readonly version: string;
  readonly resource: string;
}

/** Lists each resource once, in its preferred version. */
export function preferredVersions<T extends GroupVersionResource>(resources: readonly T[]): T[] {
  const best = new Map<string, T>();
  for (const resource of resources) {
    const key = `${resource.group}/${resource.resource}`;
    const known = best.get(key);
    if (!known || compareVersions(resource.version, known.version) < 0) best.set(key, resource);
  }
  return [...best.values()];
}
