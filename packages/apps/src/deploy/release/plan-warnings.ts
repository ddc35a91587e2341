/** Names the consequences of a release that its list of changes does not show. Pure. */
import { BACKUP, backupEntriesOf } from "@sagong/addons/annotations";
import type { KubeObject } from "@sagong/api";
import { dataFoldersOf, DATA_FOLDERS } from "@sagong/api/extensions";
import type { Node, Secret } from "@sagong/api/gen/core-v1";
import type { HTTPRoute } from "@sagong/api/gen/gateway-v1";
import type { Ingress } from "@sagong/api/gen/networking-v1";
import { quoteIfNeeded } from "@sagong/base";
import type { ClaimMount } from "@sagong/compose";
import { groupKind, objectId, podTemplateOf } from "../../project/object-kinds.ts";
import type { PlannedObject } from "./plan-stages.ts";
import { configId } from "./release-content.ts";

export function changeWarnings(
  before: readonly KubeObject[],
  after: readonly KubeObject[],
): readonly string[] {
  const served = new Set(after.flatMap(domainsOf));
  const lost = before.flatMap(domainsOf).filter((domain) => !served.has(domain));
  return [...new Set(lost)].map((domain) => `Warning: the domain ${domain} is no longer served.`);
}

/** `live` has the ingresses of all namespaces. A checkout with another name is a second project. */
export function describeTakenRoutes(
  objects: readonly KubeObject[],
  live: readonly KubeObject[],
  namespace: string,
): readonly string[] {
  const own = objects.filter(({ kind }) => kind === "Ingress");
  const wanted = own.flatMap(routesOf);
  const namespaces = [namespace, ...own.map(({ metadata }) => metadata.namespace)];
  return live
    .filter(({ metadata }) => !namespaces.includes(metadata.namespace))
    .flatMap((other) =>
      routesOf(other)
        .filter((route) => wanted.includes(route))
        .map(
          (route) =>
            `the namespace ${other.metadata.namespace} already serves ${route}, and only one of both gets the visitors. If it is the same app, add --project-name ${other.metadata.namespace}. Otherwise remove the route from one of them`,
        ),
    );
}

function routesOf({ spec }: Ingress): readonly string[] {
  return (spec?.rules ?? []).flatMap(({ host = "*", http }) =>
    (http?.paths ?? []).map(({ path = "/" }) => host + path),
  );
}

/** Finds new volumes that take the place of others. The service may have a new name, too. */
export function emptyVolumeWarnings(
  before: readonly KubeObject[],
  planned: readonly PlannedObject[],
): readonly string[] {
  const created = planned
    .filter(({ action, object }) => action === "create" && object.kind === "PersistentVolumeClaim")
    .map(({ object }) => object.metadata.name);
  const used = planned.flatMap(({ object }) => claimMountsOf(object)).map(({ claim }) => claim);
  const oldMounts = before.flatMap(claimMountsOf);
  return planned.flatMap(({ object, title }) =>
    claimMountsOf(object).flatMap(({ workload, path, claim }) => {
      const atPath = oldMounts.filter((one) => one.path === path);
      const old =
        atPath.find((one) => one.workload === workload) ??
        atPath.find((one) => !used.includes(one.claim));
      if (!old || old.claim === claim || !created.includes(claim)) return [];
      return `Warning: ${title} will start with an empty volume at ${path}. Its data stays in the volume ${old.claim}. To keep using it, rename ${claim} back to ${old.claim}.`;
    }),
  );
}

/** Finds the paths at which a workload that stays no longer has a volume. */
export function unmountedPathWarnings(
  before: readonly KubeObject[],
  planned: readonly PlannedObject[],
): readonly string[] {
  const oldMounts = before.flatMap(claimMountsOf);
  return planned.flatMap(({ object, title }) => {
    if (!podTemplateOf(object)) return [];
    const mounts = claimMountsOf(object);
    return oldMounts
      .filter(({ workload }) => workload === object.metadata.name)
      .filter(({ path }) => !mounts.some((one) => one.path === path))
      .map(({ path, claim }) => {
        const isKept = mounts.some((one) => path.startsWith(`${one.path}/`));
        const effect = isKept ? "finds no data there" : "each new copy loses what it writes there";
        return `Warning: ${title} no longer has a volume at ${path}, and ${effect}. The data so far stays in the volume ${claim}.`;
      });
  });
}

/** The repositories that are folders of the nodes. */
export function repositoryFolders(objects: readonly KubeObject[]): readonly string[] {
  const addresses = repositoriesOf(objects);
  return [...new Set(addresses.filter((address) => address.startsWith("/")))];
}

/** Has a command for each group of nodes that does not allow the folders. It keeps their other folders. */
export function folderWarnings(
  folders: readonly string[],
  nodes: readonly Node[],
): readonly string[] {
  const lacking = nodes.filter((node) => folders.some((one) => !dataFoldersOf(node).includes(one)));
  const valueFor = (node: Node): string =>
    [...new Set([...dataFoldersOf(node), ...folders])].join(",");
  return [...new Set(lacking.map(valueFor))].map((allowed) => {
    const group = lacking.filter((node) => valueFor(node) === allowed);
    const names = group.map(({ metadata }) => metadata.name).join(" ");
    return `Warning: backups fail until you create ${folders.join(", ")} on these nodes, and allow it: kubectl annotate nodes ${names} --overwrite ${DATA_FOLDERS}=${quoteIfNeeded(allowed)}`;
  });
}

export function domainsOf(object: KubeObject): readonly string[] {
  // The kind determines the type.
  if (groupKind(object) === "HTTPRoute.gateway.networking.k8s.io")
    return (object as HTTPRoute).spec?.hostnames ?? [];
  if (groupKind(object) !== "Ingress.networking.k8s.io") return [];
  return ((object as Ingress).spec?.rules ?? []).flatMap(({ host }) => host ?? []);
}

export function claimMountsOf(object: KubeObject): readonly ClaimMount[] {
  const { containers = [], volumes = [] } = podTemplateOf(object)?.spec ?? {};
  return containers
    .flatMap(({ volumeMounts = [] }) => volumeMounts)
    .flatMap(({ name, mountPath: path }) => {
      const claim = volumes.find((one) => one.name === name)?.persistentVolumeClaim?.claimName;
      return claim === undefined ? [] : { workload: object.metadata.name, path, claim };
    });
}

/** Reads the Secrets that pods name for their backups. */
function repositoriesOf(objects: readonly KubeObject[]): readonly string[] {
  const ids = objects.flatMap((object) => {
    const name = podTemplateOf(object)?.metadata?.annotations?.[BACKUP];
    return name === undefined ? [] : [configId(object, "Secret", name)];
  });
  return objects
    .filter((object) => ids.includes(objectId(object)))
    .map((secret) => {
      const { repository = "" } = backupEntriesOf(secret as Secret); // The id has the kind.
      return repository.replace(/(?<=.)\/$/, "");
    });
}
