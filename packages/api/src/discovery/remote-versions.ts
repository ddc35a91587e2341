/**
 * Adds the group versions of aggregated API servers to discovery. The APIServices' priorities
 * determine the order (kube-aggregator, handler_discovery.go). Pure.
 */
import { compareVersions } from "../meta/version-order.ts";

/** The resources of one version on another server, as listed by that server's discovery. */
export interface RemoteVersion {
  readonly group: string;
  readonly version: string;
  /** `Stale`: the server did not answer, and this is its last known state. */
  readonly freshness: "Current" | "Stale";
  /** The `resources` of an APIVersionDiscovery. */
  readonly resources: readonly unknown[];
}

/** Priorities of groups and versions. Higher ones come first. */
export interface ApiPriorities {
  ofGroup(group: string): number;
  ofVersion(group: string, version: string): number;
}

export interface DiscoveryGroup {
  readonly metadata: { readonly name: string };
  readonly versions: readonly { readonly version: string }[];
}

interface Discovery {
  readonly items: readonly DiscoveryGroup[];
}

/**
 * Adds the remote versions to an APIGroupDiscoveryList. They replace local versions of the same
 * name.
 */
export function withRemoteVersions<T>(
  discovery: T,
  remote: readonly RemoteVersion[],
  priorities: ApiPriorities,
): T {
  const { items } = discovery as Discovery; // Created by `aggregated()`.
  const groups = new Map(items.map((one) => [one.metadata.name, one]));
  for (const { group, ...version } of remote) {
    const { metadata, versions } = groups.get(group) ?? {
      metadata: metadataOf(group),
      versions: [],
    };
    const others = versions.filter((one) => one.version !== version.version);
    groups.set(group, { metadata, versions: [...others, version] });
  }
  const ordered = [...groups.values()]
    .map(({ metadata, versions }) => ({
      metadata,
      versions: sortByPriority(metadata.name, versions, priorities),
    }))
    .toSorted((a, b) => priorities.ofGroup(b.metadata.name) - priorities.ofGroup(a.metadata.name));
  return { ...discovery, items: ordered };
}

/** Converts an aggregated discovery document to the response for GET /apis. */
export function groupListOf(discovery: unknown): object {
  const { items } = discovery as Discovery; // Created by `aggregated()`.
  return { kind: "APIGroupList", apiVersion: "v1", groups: items.map(groupDocument) };
}

/**
 * Converts an aggregated discovery document to the response for GET /apis/GROUP. Returns undefined
 * if the group is not served.
 */
export function groupOf(discovery: unknown, name: string): object | undefined {
  const { items } = discovery as Discovery; // Created by `aggregated()`.
  const found = items.find(({ metadata }) => metadata.name === name);
  return found && { kind: "APIGroup", apiVersion: "v1", ...groupDocument(found) };
}

function groupDocument({ metadata: { name }, versions }: DiscoveryGroup): object {
  const all = versions.map(({ version }) => ({ groupVersion: `${name}/${version}`, version }));
  return { name, versions: all, preferredVersion: all[0] };
}

function metadataOf(name: string): DiscoveryGroup["metadata"] {
  return { name, creationTimestamp: null } as { name: string }; // Go writes a missing time as null.
}

function sortByPriority<T extends { readonly version: string }>(
  group: string,
  versions: readonly T[],
  priorities: ApiPriorities,
): readonly T[] {
  return versions.toSorted(
    (a, b) =>
      priorities.ofVersion(group, b.version) - priorities.ofVersion(group, a.version) ||
      compareVersions(a.version, b.version),
  );
}
