/**
 * Registers an APIService for each group version that this server serves, as kube-apiserver does.
 * The priorities determine the order in which clients see the groups. A custom group version's
 * APIService is deleted together with that version's last resource.
 */
import { ifFound, ifNew, type ResourceCatalogue } from "@sagong/api";
import type { APIService } from "@sagong/api/gen/apiregistration-v1";
import { API_SERVICES } from "@sagong/api/kinds";
import type { ObjectClient } from "@sagong/client";

/** Priorities of kube-apiserver (cmd/kube-apiserver/app/aggregator.go). Higher ones come first. */
const GROUP_PRIORITIES: ReadonlyMap<string, number> = new Map([
  ["", 18_000],
  ["apps", 17_800],
  ["events.k8s.io", 17_750],
  ["authentication.k8s.io", 17_700],
  ["authorization.k8s.io", 17_600],
  ["autoscaling", 17_500],
  ["batch", 17_400],
  ["certificates.k8s.io", 17_300],
  ["networking.k8s.io", 17_200],
  ["policy", 17_100],
  ["rbac.authorization.k8s.io", 17_000],
  ["storage.k8s.io", 16_800],
  ["apiextensions.k8s.io", 16_700],
  ["admissionregistration.k8s.io", 16_700],
  ["scheduling.k8s.io", 16_600],
  ["coordination.k8s.io", 16_500],
  ["node.k8s.io", 16_300],
  ["discovery.k8s.io", 16_200],
  ["resource.k8s.io", 16_200],
  ["flowcontrol.apiserver.k8s.io", 16_100],
]);
/** The priority of custom resource groups. */
const OTHER_PRIORITY = 1_000;
const CUSTOM_VERSION_PRIORITY = 100;
/**
 * The label on automatically managed APIServices. The value "true" means that the APIService exists
 * as long as its version is served.
 */
const MANAGED = "kube-aggregator.kubernetes.io/automanaged";

/** Rejects with `ApiError`. */
export async function registerApiServices(
  client: ObjectClient,
  catalogue: ResourceCatalogue,
): Promise<void> {
  const { items } = await client.list(API_SERVICES);
  const known = new Set<string | undefined>(items.map(({ metadata }) => metadata.name));
  const served = servedVersions(catalogue);
  const missing = served.filter(({ metadata }) => !known.has(metadata.name));
  const names = new Set(served.map(({ metadata }) => metadata.name));
  // Deletions have to wait until all custom resources are known.
  const gone = catalogue.whole
    ? []
    : items.filter(
        ({ metadata: { labels, name } }) => labels?.[MANAGED] === "true" && !names.has(name),
      );
  await Promise.all(
    gone.map(({ metadata: { name } }) => ifFound(client.delete(API_SERVICES, { name }))),
  );
  await Promise.all(
    // Another server in the cluster may create them at the same time.
    missing.map((service) => ifNew(client.create(API_SERVICES, service))),
  );
}

function servedVersions({ listed }: ResourceCatalogue): readonly APIService[] {
  const versions = new Map(listed.map((kind) => [`${kind.version}.${kind.group}`, kind]));
  // The API group that contains APIService needs no registration.
  return [...versions]
    .filter(([, { group }]) => group !== API_SERVICES.group)
    .map(([name, { group, version, custom }]) => ({
      metadata: { name, labels: { [MANAGED]: custom ? "true" : "onstart" } },
      spec: {
        group,
        version,
        groupPriorityMinimum: GROUP_PRIORITIES.get(group) ?? OTHER_PRIORITY,
        versionPriority: custom ? CUSTOM_VERSION_PRIORITY : versionPriority(version),
      },
    }));
}

/** Stable versions before beta versions, and newer ones before older ones. */
function versionPriority(version: string): number {
  const [, major = "1", stage] = /^v(\d+)(alpha|beta)?/.exec(version) ?? [];
  const base = stage === "alpha" ? 1 : stage === "beta" ? 5 : 14;
  return base + Math.min(Number(major), 100);
}
