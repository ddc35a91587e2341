/**
 * Converts workloads to Kubernetes objects in the style of handwritten manifests: only fields with
 * a purpose, in a readable order. Pure.
 */
import type { KubeObject } from "@sagong/api";
import { ObjectNames } from "../source/object-names.ts";
import type { Remark, Remarks } from "../source/remarks.ts";
import type { DataSet, Storage, Workload } from "../workload.ts";
import { claimObject, dataObject } from "./data-objects.ts";
import { secretKeyOf } from "./fit-workload.ts";
import { ingressesOf } from "./ingress-objects.ts";
import { networkPolicyOf } from "./network-policy.ts";
import { servicesOf } from "./service-objects.ts";
import { workloadObject } from "./workload-object.ts";

/** Related objects, which may be written to a separate file. */
export interface ManifestFile {
  /** File name without an extension. */
  readonly name: string;
  readonly objects: readonly KubeObject[];
  /** Notes and warnings about these objects. */
  readonly remarks: readonly Remark[];
}

type Claim = Extract<Storage, { readonly kind: "claim" }>;

/** `projectData` belongs to no workload. */
export function writeManifests(
  workloads: readonly Workload[],
  remarks: Remarks,
  projectData: readonly DataSet[] = [],
): readonly ManifestFile[] {
  const users = usersOf(workloads);
  const secretNames = new ObjectNames();
  for (const { isSecret, name } of workloads.flatMap(dataSetsOf)) {
    if (isSecret) secretNames.take(name, `set ${name}`);
  }
  const isShared = (storage: string): boolean => (users.get(storage)?.size ?? 0) > 1;
  const shared = new Map<string, KubeObject>(
    projectData.map((set) => [dataId(set), dataObject(set)]),
  );
  const files = workloads.map((workload): ManifestFile => {
    const own = new Map<string, KubeObject>();
    const keep = (id: string, object: KubeObject): void =>
      void (isShared(id) ? shared : own).set(id, object);
    for (const set of dataSetsOf(workload)) {
      if (set.entries) keep(dataId(set), dataObject(set));
    }
    const secretName = secretNames.take(`${workload.name}-secrets`, workload.path);
    const secrets = workload.variables.filter(({ isSecret }) => isSecret);
    if (secrets.length > 0) {
      const entries = Object.fromEntries(
        secrets.map(({ name, value = "" }) => [secretKeyOf(name), value]),
      );
      keep(
        `variables of ${workload.path}`,
        dataObject({ name: secretName, isSecret: true, entries }),
      );
    }
    // A workload with its own claims becomes a StatefulSet, which creates them. On servers a claim
    // is a separate object, so that it keeps its name and mode when its users change.
    const isOnServers = workload.production !== undefined;
    const isAlone = (workload.replicas ?? 1) <= 1;
    const ownClaims = claimsOf(workload).filter(
      (claim) =>
        !isOnServers &&
        workload.runs === "always" &&
        !claim.isExternal &&
        (claim.isPerPod || (isAlone && !isShared(claimId(claim)))),
    );
    for (const claim of claimsOf(workload)) {
      if (claim.isExternal || ownClaims.includes(claim)) continue;
      const isWide = isShared(claimId(claim)) || !isAlone || workload.runs === "on-every-node";
      keep(claimId(claim), claimObject(claim, isWide && !isOnServers));
    }
    const object = workloadObject(workload, { secretName, ownClaims });
    reportUnusedScaling(workload, object, remarks);
    const services = object.kind === "CronJob" ? [] : servicesOf(workload, ownClaims.length > 0);
    return {
      name: workload.name,
      objects: [
        ...own.values(),
        object,
        ...services,
        ...networkPolicyOf(workload),
        ...ingressesOf(workload),
      ],
      remarks: remarks.all.filter(({ path }) => isAbout(path, workload.path)),
    };
  });
  const rest = remarks.all.filter(({ path }) => !workloads.some((one) => isAbout(path, one.path)));
  const [first, ...others] = files;
  if (shared.size === 0 && first) {
    return [{ ...first, remarks: [...rest, ...first.remarks] }, ...others];
  }
  const name = new Set(workloads.map((one) => one.name)).has("shared")
    ? "shared-objects"
    : "shared";
  return [{ name, objects: [...shared.values()], remarks: rest }, ...files];
}

/**
 * Reports the replica count and the update order as lost if the object's kind has no field for
 * them.
 */
function reportUnusedScaling(
  { path, rollout, replicas = 1 }: Workload,
  { kind }: KubeObject,
  remarks: Remarks,
): void {
  if (rollout?.path !== undefined && kind !== "Deployment")
    remarks.addWarning(rollout.path, `applies only to a Deployment, and this is a ${kind}`);
  if (replicas !== 1 && (kind === "Job" || kind === "CronJob" || kind === "DaemonSet"))
    remarks.addWarning(path, `has ${replicas} replicas, which a ${kind} ignores`);
}

const isAbout = (path: string, owner: string): boolean =>
  owner === "" || (path.startsWith(owner) && /^(?:$|[.[])/.test(path.slice(owner.length)));

const dataId = ({ isSecret, name }: DataSet): string => `${isSecret ? "secret" : "map"} ${name}`;
const claimId = ({ name }: Claim): string => `claim ${name}`;

/** Maps the id of each data set and claim to the workloads that use it. */
function usersOf(workloads: readonly Workload[]): ReadonlyMap<string, ReadonlySet<Workload>> {
  const users = new Map<string, Set<Workload>>();
  for (const workload of workloads) {
    for (const id of [...dataSetsOf(workload).map(dataId), ...claimsOf(workload).map(claimId)]) {
      users.set(id, (users.get(id) ?? new Set()).add(workload));
    }
  }
  return users;
}

function dataSetsOf({ variableSets, mounts, backup }: Workload): readonly DataSet[] {
  return [
    ...variableSets,
    ...(backup ? [backup] : []),
    ...mounts.flatMap(({ storage }) => (storage.kind === "data" ? [storage.set] : [])),
  ];
}

/** The claims of a workload. Each is returned once, even if it is mounted several times. */
function claimsOf({ mounts }: Workload): readonly Claim[] {
  const claims = mounts.flatMap(({ storage }) => (storage.kind === "claim" ? [storage] : []));
  return [...new Map(claims.map((claim) => [claim.name, claim])).values()];
}
