/**
 * Discovers the server's resources, and finds the resource for a word on the command line. Supports
 * aggregated discovery (v2) and, for servers before 1.26, one document per group version.
 */
import { ApiError, type ObjectKey, qualifiedResource, type Resource } from "@sagong/api";
import { preferredVersions } from "@sagong/api/meta";
import type { ApiCalls } from "./api-calls.ts";
import { UnknownTypeError } from "./object-error.ts";

export interface ServerResource extends Resource {
  readonly singular: string;
  readonly shortNames: readonly string[];
  readonly categories: readonly string[];
  readonly verbs: readonly string[];
  /** For example `status`, `scale` or `log`. */
  readonly subresources: readonly string[];
}

type NamedResource = Resource & { readonly singular?: string };

interface AggregatedGroups {
  readonly kind?: string;
  readonly items?: readonly {
    readonly metadata: { readonly name?: string };
    readonly versions: readonly {
      readonly version: string;
      readonly resources?: readonly AggregatedResource[] | null;
    }[];
  }[];
}

interface AggregatedResource {
  readonly resource: string;
  readonly responseKind?: { readonly kind?: string };
  readonly scope: string;
  readonly singularResource?: string;
  readonly verbs?: readonly string[];
  readonly shortNames?: readonly string[];
  readonly categories?: readonly string[];
  readonly subresources?: readonly { readonly subresource: string }[];
}

interface LegacyResource {
  readonly name: string;
  readonly singularName?: string;
  readonly kind: string;
  readonly namespaced: boolean;
  readonly verbs: readonly string[];
  readonly shortNames?: readonly string[];
  readonly categories?: readonly string[];
}

const AGGREGATED =
  "application/json;g=apidiscovery.k8s.io;v=v2;as=APIGroupDiscoveryList,application/json";

/** Resources in the server's order: core group first, preferred versions before others. */
export async function discover(calls: ApiCalls): Promise<ResourceMap> {
  const ask = (path: string): Promise<AggregatedGroups> =>
    // `kind` distinguishes the two formats.
    calls.json({ method: "GET", path, accept: AGGREGATED }) as Promise<AggregatedGroups>;
  const [core, groups] = await Promise.all([ask("/api"), ask("/apis")]);
  if (core.kind !== "APIGroupDiscoveryList" || groups.kind !== "APIGroupDiscoveryList") {
    return new ResourceMap(await discoverLegacy(calls, groups));
  }
  return new ResourceMap([...fromAggregated(core), ...fromAggregated(groups)]);
}

function fromAggregated(list: AggregatedGroups): ServerResource[] {
  return (list.items ?? []).flatMap(({ metadata, versions }) =>
    versions.flatMap(({ version, resources }) =>
      (resources ?? []).map((one) => ({
        group: metadata.name ?? "",
        version,
        resource: one.resource,
        kind: one.responseKind?.kind ?? "",
        namespaced: one.scope === "Namespaced",
        singular: one.singularResource ?? "",
        shortNames: one.shortNames ?? [],
        categories: one.categories ?? [],
        verbs: one.verbs ?? [],
        subresources: (one.subresources ?? []).map(({ subresource }) => subresource),
      })),
    ),
  );
}

async function discoverLegacy(calls: ApiCalls, groups: unknown): Promise<ServerResource[]> {
  const { groups: list = [] } = groups as {
    // The response is a meta/v1 APIGroupList.
    groups?: readonly {
      readonly preferredVersion?: { readonly groupVersion: string };
      readonly versions: readonly { readonly groupVersion: string }[];
    }[];
  };
  const versions = list.flatMap((group) => {
    const all = group.versions.map(({ groupVersion }) => groupVersion);
    const first = group.preferredVersion?.groupVersion;
    return first === undefined ? all : [first, ...all.filter((version) => version !== first)];
  });
  const lists = await Promise.all(
    ["v1", ...versions].map((groupVersion) => legacyResources(calls, groupVersion)),
  );
  return lists.flat();
}

async function legacyResources(calls: ApiCalls, groupVersion: string): Promise<ServerResource[]> {
  const [group, version] = groupVersion.includes("/")
    ? groupVersion.split("/", 2)
    : ["", groupVersion];
  let resources: readonly LegacyResource[];
  try {
    const path = group === "" ? `/api/${version}` : `/apis/${groupVersion}`;
    const list = (await calls.json({ method: "GET", path })) as {
      // The response is a meta/v1 APIResourceList.
      resources?: readonly LegacyResource[];
    };
    resources = list.resources ?? [];
  } catch (error) {
    // A group whose server is unavailable must not prevent the discovery of the others.
    if (error instanceof ApiError && ["NotFound", "ServiceUnavailable"].includes(error.reason)) {
      return [];
    }
    throw error;
  }
  return resources
    .filter(({ name }) => !name.includes("/"))
    .map((one) => ({
      group: group ?? "",
      version: version ?? "",
      resource: one.name,
      kind: one.kind,
      namespaced: one.namespaced,
      singular: one.singularName ?? "",
      shortNames: one.shortNames ?? [],
      categories: one.categories ?? [],
      verbs: one.verbs,
      subresources: resources
        .filter(({ name }) => name.startsWith(`${one.name}/`))
        .map(({ name }) => name.slice(one.name.length + 1)),
    }));
}

export class ResourceMap {
  readonly #resources: readonly ServerResource[];

  constructor(resources: readonly ServerResource[]) {
    this.#resources = resources;
  }

  /**
   * Finds a resource by `pods`, `po`, `pod`, `deployments.apps`, `deployments.v1.apps` or a kind.
   * Throws `ObjectError`.
   */
  find(word: string): ServerResource {
    const found = this.#find(word.toLowerCase());
    if (found) return found;
    const known = this.#resources.flatMap(({ resource, singular }) => [resource, singular]);
    throw new UnknownTypeError(word, [...new Set(known.filter((name) => name !== ""))]);
  }

  /** Like `find`, but a category (`all`) returns all its resources. */
  findAll(word: string): readonly ServerResource[] {
    const members = this.#resources.filter(
      ({ categories, verbs }) => categories.includes(word) && verbs.includes("list"),
    );
    const direct = this.#find(word.toLowerCase());
    return direct || members.length === 0 ? [this.find(word)] : preferredVersions(members);
  }

  /** All resources that can be listed, each in its preferred version. */
  listableResources(): readonly ServerResource[] {
    return preferredVersions(this.#resources.filter(({ verbs }) => verbs.includes("list")));
  }

  byKind(apiVersion: string, kind: string): ServerResource | undefined {
    const [group, version] = apiVersion.includes("/") ? apiVersion.split("/", 2) : ["", apiVersion];
    return this.#resources.find(
      (one) => one.group === group && one.version === version && one.kind === kind,
    );
  }

  #find(word: string): ServerResource | undefined {
    const [name = "", ...rest] = word.split(".");
    const suffix = rest.join(".");
    const inGroup = this.#resources.filter(
      ({ group, version }) =>
        suffix === "" ||
        group === suffix ||
        (suffix === version && group === "") ||
        suffix === `${version}.${group}`,
    );
    // Incomplete group names such as deployments.app are only used if nothing else matches.
    const byPrefix = this.#resources.filter(
      ({ group }) => suffix !== "" && group.startsWith(suffix),
    );
    return findByName(inGroup, name) ?? findByName(byPrefix, name);
  }
}

/**
 * Finds a resource by name. Tries plural names first, then singular names and kinds, then short
 * names. The order of API groups does not affect this priority.
 */
function findByName(
  resources: readonly ServerResource[],
  name: string,
): ServerResource | undefined {
  return (
    resources.find(({ resource }) => resource === name) ??
    resources.find(({ singular, kind }) => singular === name || kind.toLowerCase() === name) ??
    resources.find(({ shortNames }) => shortNames.includes(name))
  );
}

/** Name of an object in messages: `pod/web` or `deployment.apps/web`. */
export function formatObjectName(resource: NamedResource, name: string): string {
  return `${formatKind(resource)}/${name}`;
}

/** Name of a resource in messages: `pod` or `deployment.apps`. */
export function formatKind(resource: NamedResource): string {
  const singular = resource.singular || resource.kind.toLowerCase();
  return qualifiedResource({ group: resource.group, resource: singular });
}

export function keyIn(
  namespace: string | undefined,
  { resource, name }: { readonly resource: ServerResource; readonly name: string },
): ObjectKey {
  return resource.namespaced ? { namespace, name } : { name };
}
