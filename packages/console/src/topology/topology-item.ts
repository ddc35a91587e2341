/** The few fields of an object that the topology needs. Pure. */
import { type KubeObject, qualifiedResource, type Resource } from "@sagong/api";
import type { StatefulSet } from "@sagong/api/gen/apps-v1";
import type { CronJob } from "@sagong/api/gen/batch-v1";
import type { Pod, Service } from "@sagong/api/gen/core-v1";
import type { HTTPRoute } from "@sagong/api/gen/gateway-v1";
import type { Ingress } from "@sagong/api/gen/networking-v1";
import type { Labels } from "@sagong/api/selectors";
import { referencesOf } from "@sagong/insight/references";
import type { ObjectLocation } from "../protocol/objects.ts";
import type { Health } from "../protocol/table.ts";

export interface TopologyItem extends ObjectLocation {
  readonly kind: string;
  readonly uid: string;
  /** UIDs of the owners. */
  readonly owners: readonly string[];
  readonly labels: Labels;
  readonly state?: Health | undefined;
  readonly detail?: string | undefined;
  /** Undefined if only the object's row in a table was read. */
  readonly references?: readonly ItemReference[] | undefined;
  /** Selector of a service. */
  readonly selector?: Readonly<Record<string, string>> | undefined;
  /** Labels of a workload's template. */
  readonly podLabels?: Labels | undefined;
  /** Names of a stateful set's claim templates. */
  readonly claimTemplates?: readonly string[] | undefined;
  /** Node of a pod. */
  readonly node?: string | undefined;
}

export interface ItemReference extends ObjectLocation {
  readonly kind: string;
  readonly isOptional: boolean;
}

export const GATEWAYS_TYPE = "gateways.gateway.networking.k8s.io";
export const CLAIMS_TYPE = "persistentvolumeclaims";
/** Types that pass requests on. */
export const ROUTING_TYPES: readonly string[] = [
  GATEWAYS_TYPE,
  "httproutes.gateway.networking.k8s.io",
  "ingresses.networking.k8s.io",
  "services",
];
export const WORKLOAD_TYPES: readonly string[] = [
  "deployments.apps",
  "statefulsets.apps",
  "daemonsets.apps",
  "cronjobs.batch",
];
export const DATA_TYPES: readonly string[] = ["configmaps", "secrets", CLAIMS_TYPE];

/** Every pod gets this config map with its service account. */
const ROOT_CA = "kube-root-ca.crt";

export function idOf({ type, namespace = "", name }: ObjectLocation): string {
  return `${type}/${namespace}/${name}`;
}

export function itemOf(resource: Resource, object: KubeObject, state?: Health): TopologyItem {
  const type = qualifiedResource(resource);
  const { namespace, name = "", uid = "", labels = {}, ownerReferences = [] } = object.metadata;
  const targets = ROUTING_TYPES.includes(type) ? [...ROUTING_TYPES, ...DATA_TYPES] : DATA_TYPES;
  const references = referencesOf(resource, object)
    .map((one) => ({
      type: qualifiedResource(one.resource),
      kind: one.resource.kind,
      namespace: one.namespace,
      name: one.name,
      isOptional: one.isOptional === true,
    }))
    .filter((one) => targets.includes(one.type) && one.name !== ROOT_CA);
  const owners = ownerReferences.map((owner) => owner.uid);
  const { kind } = resource;
  return {
    type,
    namespace,
    name,
    kind,
    uid,
    owners,
    labels,
    state,
    references,
    ...fieldsOf(type, object),
  };
}

/** The type determines the shape of the object. */
function fieldsOf(type: string, object: KubeObject): Partial<TopologyItem> {
  switch (type) {
    case "ingresses.networking.k8s.io":
      return { detail: (object as Ingress).spec?.rules?.[0]?.host };
    case "httproutes.gateway.networking.k8s.io":
      return { detail: (object as HTTPRoute).spec?.hostnames?.[0] };
    case "services": {
      const { selector = {}, ports = [], type: access } = (object as Service).spec ?? {};
      const selects = Object.keys(selector).length > 0 && access !== "ExternalName";
      const detail = ports.map(({ port }) => `:${port}`).join(" ");
      return { selector: selects ? selector : undefined, detail };
    }
    case "deployments.apps":
    case "replicasets.apps":
    case "statefulsets.apps": {
      const { spec, status } = object as StatefulSet;
      return {
        detail: `${status?.readyReplicas ?? 0}/${spec?.replicas ?? 1} ready`,
        podLabels: spec?.template?.metadata?.labels,
        claimTemplates: spec?.volumeClaimTemplates?.map(({ metadata }) => metadata.name ?? ""),
      };
    }
    case "daemonsets.apps":
      return { podLabels: (object as StatefulSet).spec?.template?.metadata?.labels };
    case "cronjobs.batch":
      return { detail: (object as CronJob).spec?.schedule };
    case "pods":
      return { node: (object as Pod).spec?.nodeName };
    default:
      return {};
  }
}
