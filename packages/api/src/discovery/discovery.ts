/**
 * Builds the legacy and aggregated (v2, v2beta1) discovery documents from the list of served
 * resources.
 */
import type { KindDefinition, ServedKind } from "../kinds/kind-definition.ts";
import { compareVersions } from "../meta/version-order.ts";

type Document = Readonly<Record<string, unknown>>;

/** Returns the document for `GET /api`. */
export function coreVersionsDocument(serverAddress: string): Document {
  return {
    kind: "APIVersions",
    versions: ["v1"],
    serverAddressByClientCIDRs: [{ clientCIDR: "0.0.0.0/0", serverAddress }],
  };
}

/** Returns the document for `GET /apis`. */
export function groupList(resources: readonly ServedKind[]): Document {
  return {
    kind: "APIGroupList",
    apiVersion: "v1",
    groups: groupsOf(resources).map((name) => groupDocument(resources, name)),
  };
}

/** GET /apis/GROUP. Undefined if the group is not served. */
export function apiGroupDocument(
  resources: readonly ServedKind[],
  name: string,
): Document | undefined {
  return groupsOf(resources).includes(name)
    ? { kind: "APIGroup", apiVersion: "v1", ...groupDocument(resources, name) }
    : undefined;
}

/**
 * GET /api/v1 or /apis/GROUP/v1. Undefined if the version is not served. `hashOf` computes a
 * `storageVersionHash` from the text `group/version/kind`.
 */
export function resourceList(
  resources: readonly ServedKind[],
  { group: groupName, version }: { readonly group: string; readonly version: string },
  hashOf: (text: string) => string,
): Document | undefined {
  const own = resources.filter((one) => one.group === groupName && one.version === version);
  if (own.length === 0) return undefined;
  return {
    kind: "APIResourceList",
    ...(groupName === "" ? {} : { apiVersion: "v1" }),
    groupVersion: groupName === "" ? version : `${groupName}/${version}`,
    resources: own.flatMap((one) => [
      {
        name: one.resource,
        singularName: one.singular,
        namespaced: one.namespaced,
        kind: one.kind,
        verbs: one.verbs,
        ...(one.shortNames.length > 0 ? { shortNames: one.shortNames } : {}),
        ...(one.categories.length > 0 ? { categories: one.categories } : {}),
        ...(isStored(one) ? { storageVersionHash: hashOf(storedKindText(one)) } : {}),
      },
      ...one.subresources.map((sub) => ({
        name: `${one.resource}/${sub.name}`,
        singularName: "",
        namespaced: one.namespaced,
        ...(sub.group === one.group ? {} : { group: sub.group, version: sub.version }),
        kind: sub.kind,
        verbs: sub.verbs,
      })),
    ]),
  };
}

/** GET /api or /apis as an APIGroupDiscoveryList. */
export function toAggregatedDiscovery(
  resources: readonly ServedKind[],
  { core, version }: { readonly core: boolean; readonly version: string },
): Document {
  const names = core ? [""] : groupsOf(resources);
  return {
    kind: "APIGroupDiscoveryList",
    apiVersion: `apidiscovery.k8s.io/${version}`,
    metadata: {},
    items: names.map((name) => ({
      metadata: { name, creationTimestamp: null },
      versions: versionsOf(resources, name).map((served) => ({
        version: served,
        freshness: "Current",
        resources: resources
          .filter((one) => one.group === name && one.version === served)
          .map(aggregatedResource),
      })),
    })),
  };
}

function isStored(kind: ServedKind | KindDefinition): kind is KindDefinition {
  return "storage" in kind && !kind.storage.isComputed;
}

/** The form in which new objects are stored, as `group/version/kind`. */
function storedKindText(definition: KindDefinition): string {
  const { form, versions } = definition.storage;
  const { group, version, kind } = form?.kind ?? definition;
  return versions ? `${versions.apiVersion}/${kind}` : `${group}/${version}/${kind}`;
}

function aggregatedResource(one: ServedKind): Document {
  const kindOf = (kind: {
    readonly group: string;
    readonly version: string;
    readonly kind: string;
  }) => ({
    group: kind.group,
    version: kind.version,
    kind: kind.kind,
  });
  return {
    resource: one.resource,
    responseKind: kindOf(one),
    scope: one.namespaced ? "Namespaced" : "Cluster",
    singularResource: one.singular,
    verbs: one.verbs,
    ...(one.shortNames.length > 0 ? { shortNames: one.shortNames } : {}),
    ...(one.categories.length > 0 ? { categories: one.categories } : {}),
    ...(one.subresources.length > 0
      ? {
          subresources: one.subresources.map((sub) => ({
            subresource: sub.name,
            responseKind: kindOf(sub),
            verbs: sub.verbs,
          })),
        }
      : {}),
  };
}

function groupsOf(resources: readonly ServedKind[]): string[] {
  return [...new Set(resources.map((one) => one.group))].filter((name) => name !== "");
}

/** The versions of a group. Clients should prefer the first one. */
function versionsOf(resources: readonly ServedKind[], group: string): string[] {
  const own = resources.filter((one) => one.group === group).map(({ version }) => version);
  return [...new Set(own)].toSorted(compareVersions);
}

function groupDocument(resources: readonly ServedKind[], name: string): Document {
  const versions = versionsOf(resources, name).map((version) => ({
    groupVersion: `${name}/${version}`,
    version,
  }));
  return { name, versions, preferredVersion: versions[0] };
}
