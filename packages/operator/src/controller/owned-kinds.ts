/** Kinds that a controller can own or read by their name alone. */
import {
  CONFIG_MAPS,
  CRON_JOBS,
  DAEMON_SETS,
  DEPLOYMENTS,
  HORIZONTAL_POD_AUTOSCALERS,
  INGRESSES,
  JOBS,
  type KubeObject,
  LIMIT_RANGES,
  NAMESPACES,
  NETWORK_POLICIES,
  PERSISTENT_VOLUME_CLAIMS,
  POD_DISRUPTION_BUDGETS,
  PODS,
  type Resource,
  RESOURCE_QUOTAS,
  SECRETS,
  SERVICE_ACCOUNTS,
  SERVICES,
  STATEFUL_SETS,
} from "@sagong/api";
import type { DaemonSet, Deployment, StatefulSet } from "@sagong/api/gen/apps-v1";
import type { HorizontalPodAutoscaler } from "@sagong/api/gen/autoscaling-v2";
import type { CronJob, Job } from "@sagong/api/gen/batch-v1";
import type {
  ConfigMap,
  LimitRange,
  Namespace,
  PersistentVolumeClaim,
  Pod,
  ResourceQuota,
  Secret,
  Service,
  ServiceAccount,
} from "@sagong/api/gen/core-v1";
import type { Ingress, NetworkPolicy } from "@sagong/api/gen/networking-v1";
import type { PodDisruptionBudget } from "@sagong/api/gen/policy-v1";

/** Kubernetes' kinds by name. */
export interface KnownKinds {
  readonly ConfigMap: ConfigMap;
  readonly CronJob: CronJob;
  readonly DaemonSet: DaemonSet;
  readonly Deployment: Deployment;
  readonly HorizontalPodAutoscaler: HorizontalPodAutoscaler;
  readonly Ingress: Ingress;
  readonly Job: Job;
  readonly LimitRange: LimitRange;
  readonly Namespace: Namespace;
  readonly NetworkPolicy: NetworkPolicy;
  readonly PersistentVolumeClaim: PersistentVolumeClaim;
  readonly Pod: Pod;
  readonly PodDisruptionBudget: PodDisruptionBudget;
  readonly ResourceQuota: ResourceQuota;
  readonly Secret: Secret;
  readonly Service: Service;
  readonly ServiceAccount: ServiceAccount;
  readonly StatefulSet: StatefulSet;
}

/** Name of one of Kubernetes' kinds. */
export type KnownKind = keyof KnownKinds;

/** A kind that is not in `KnownKinds`, for example one that `kind()` returns. */
export interface OtherKind<T extends KubeObject = KubeObject> {
  /** For example `cert-manager.io/v1`. */
  readonly apiVersion: string;
  readonly kind: string;
  /** Name in URLs, for example `certificates`. */
  readonly plural: string;
  /** Whether its objects belong to namespaces. Default: true. */
  readonly namespaced?: boolean | undefined;
  /** Exists only for the compiler: the type of the objects. */
  readonly __object?: T;
}

const KNOWN: { readonly [Name in KnownKind]: Resource<KnownKinds[Name]> } = {
  ConfigMap: CONFIG_MAPS,
  CronJob: CRON_JOBS,
  DaemonSet: DAEMON_SETS,
  Deployment: DEPLOYMENTS,
  HorizontalPodAutoscaler: HORIZONTAL_POD_AUTOSCALERS,
  Ingress: INGRESSES,
  Job: JOBS,
  LimitRange: LIMIT_RANGES,
  Namespace: NAMESPACES,
  NetworkPolicy: NETWORK_POLICIES,
  PersistentVolumeClaim: PERSISTENT_VOLUME_CLAIMS,
  Pod: PODS,
  PodDisruptionBudget: POD_DISRUPTION_BUDGETS,
  ResourceQuota: RESOURCE_QUOTAS,
  Secret: SECRETS,
  Service: SERVICES,
  ServiceAccount: SERVICE_ACCOUNTS,
  StatefulSet: STATEFUL_SETS,
};

/** Throws `TypeError` if the name is unknown. */
export function resourceOf(kind: KnownKind | OtherKind): Resource {
  if (typeof kind !== "string") {
    const { apiVersion, kind: name, plural, namespaced = true } = kind;
    const [version = "", group = ""] = apiVersion.split("/").toReversed();
    return { group, version, resource: plural, kind: name, namespaced };
  }
  const known: Resource<KubeObject> | undefined = KNOWN[kind];
  if (known) return known;
  const expected = `one of ${Object.keys(KNOWN).join(", ")}, or { apiVersion, kind, plural }`;
  throw new TypeError(`controller(): unknown kind ${JSON.stringify(kind)}: expected ${expected}`);
}
