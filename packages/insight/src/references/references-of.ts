/**
 * Lists the objects that an object names in its fields. Owners and label selectors are not
 * included. Pure.
 */
import {
  CLUSTER_ROLE_BINDINGS,
  CLUSTER_ROLES,
  CRON_JOBS,
  DAEMON_SETS,
  DEPLOYMENTS,
  GATEWAY_CLASSES,
  GATEWAYS,
  HORIZONTAL_POD_AUTOSCALERS,
  HTTP_ROUTES,
  INGRESS_CLASSES,
  INGRESSES,
  JOBS,
  type KubeObject,
  PERSISTENT_VOLUME_CLAIMS,
  PERSISTENT_VOLUMES,
  PODS,
  qualifiedResource,
  REPLICA_SETS,
  REPLICATION_CONTROLLERS,
  type Resource,
  ROLE_BINDINGS,
  ROLES,
  SECRETS,
  SERVICE_ACCOUNTS,
  SERVICES,
  STATEFUL_SETS,
  STORAGE_CLASSES,
  VOLUME_SNAPSHOT_CLASSES,
  VOLUME_SNAPSHOTS,
} from "@sagong/api";
import type { Deployment } from "@sagong/api/gen/apps-v1";
import type { CronJob } from "@sagong/api/gen/batch-v1";
import type { PersistentVolumeClaim, Pod, PodSpec } from "@sagong/api/gen/core-v1";
import type { Gateway, HTTPRoute } from "@sagong/api/gen/gateway-v1";
import type { Ingress } from "@sagong/api/gen/networking-v1";
import type { ClusterRoleBinding, RoleBinding } from "@sagong/api/gen/rbac-v1";
import { API_SERVICES } from "@sagong/api/kinds";
import { type ObjectReference, referenceTo } from "./object-reference.ts";
import { type FieldLocation, podReferences } from "./pod-references.ts";
import { WEBHOOK_CONFIGURATIONS } from "./webhook-resources.ts";

type References = readonly ObjectReference[];
/** Returns the location of a field of the object. */
type Locate = (field: string) => FieldLocation;

/** Built-in kinds that an autoscaler can scale. */
const SCALABLE: readonly Resource[] = [
  DEPLOYMENTS,
  STATEFUL_SETS,
  REPLICA_SETS,
  REPLICATION_CONTROLLERS,
];
const WITH_TEMPLATE = new Set([...SCALABLE, DAEMON_SETS, JOBS].map(qualifiedResource));

export function referencesOf(resource: Resource, object: KubeObject): References {
  const at: Locate = (field) => ({ namespace: object.metadata.namespace, field });
  const pod = podSpecOf(resource, object);
  return [
    ...(pod ? podReferences(pod.spec, at(pod.field)) : []),
    ...(BY_RESOURCE.get(qualifiedResource(resource))?.(object, at) ?? []),
  ];
}

export interface LocatedPodSpec {
  readonly spec: PodSpec | undefined;
  readonly field: string;
}

/** The spec of a pod, or of the pods that a workload creates. Undefined for other kinds. */
export function podSpecOf(resource: Resource, object: KubeObject): LocatedPodSpec | undefined {
  // The resource determines the type of the object. All workloads have their template in one place.
  const type = qualifiedResource(resource);
  if (type === PODS.resource) return { spec: (object as Pod).spec, field: "spec" };
  if (WITH_TEMPLATE.has(type))
    return { spec: (object as Deployment).spec?.template?.spec, field: "spec.template.spec" };
  if (type !== qualifiedResource(CRON_JOBS)) return undefined;
  const spec = (object as CronJob).spec?.jobTemplate?.spec?.template?.spec;
  return { spec, field: "spec.jobTemplate.spec.template.spec" };
}

type ListReferences<T> = (object: T, at: Locate) => References;

const BY_RESOURCE: ReadonlyMap<string, ListReferences<KubeObject>> = new Map([
  entry(STATEFUL_SETS, ({ spec }, at) => [
    ...referenceTo(SERVICES, spec?.serviceName, { ...at("spec.serviceName"), isOptional: true }),
    ...(spec?.volumeClaimTemplates ?? []).flatMap((claim, i) =>
      referenceTo(
        STORAGE_CLASSES,
        claim.spec?.storageClassName,
        at(`spec.volumeClaimTemplates[${i}].spec.storageClassName`),
      ),
    ),
  ]),
  entry(HORIZONTAL_POD_AUTOSCALERS, ({ spec }, at) =>
    SCALABLE.filter(({ kind }) => kind === spec?.scaleTargetRef.kind).flatMap((resource) =>
      referenceTo(resource, spec?.scaleTargetRef.name, at("spec.scaleTargetRef")),
    ),
  ),
  entry(PERSISTENT_VOLUME_CLAIMS, claimReferences),
  entry(VOLUME_SNAPSHOTS, ({ spec }, at) => [
    ...referenceTo(PERSISTENT_VOLUME_CLAIMS, spec.source.persistentVolumeClaimName, {
      ...at("spec.source"),
      isOptional: true,
    }),
    ...referenceTo(
      VOLUME_SNAPSHOT_CLASSES,
      spec.volumeSnapshotClassName,
      at("spec.volumeSnapshotClassName"),
    ),
  ]),
  entry(SERVICE_ACCOUNTS, ({ imagePullSecrets = [] }, at) =>
    imagePullSecrets.flatMap(({ name }, i) =>
      referenceTo(SECRETS, name, { ...at(`imagePullSecrets[${i}]`), isOptional: true }),
    ),
  ),
  entry(INGRESSES, ingressReferences),
  entry(GATEWAYS, gatewayReferences),
  entry(HTTP_ROUTES, routeReferences),
  entry(ROLE_BINDINGS, bindingReferences),
  entry(CLUSTER_ROLE_BINDINGS, bindingReferences),
  entry(API_SERVICES, ({ spec }) =>
    referenceTo(SERVICES, spec?.service?.name, {
      namespace: spec?.service?.namespace,
      field: "spec.service",
    }),
  ),
  ...WEBHOOK_CONFIGURATIONS.map((resource) =>
    entry(resource, ({ webhooks = [] }) =>
      webhooks.flatMap(({ clientConfig: { service } }, i) =>
        referenceTo(SERVICES, service?.name, {
          namespace: service?.namespace,
          field: `webhooks[${i}].clientConfig.service`,
        }),
      ),
    ),
  ),
]);

function entry<T extends KubeObject>(
  resource: Resource<T>,
  list: ListReferences<T>,
): readonly [string, ListReferences<KubeObject>] {
  // The caller passes an object of the resource.
  return [qualifiedResource(resource), (object, at) => list(object as T, at)];
}

function claimReferences({ spec }: PersistentVolumeClaim, at: Locate): References {
  const source = spec?.dataSource;
  return [
    ...referenceTo(STORAGE_CLASSES, spec?.storageClassName, at("spec.storageClassName")),
    ...referenceTo(PERSISTENT_VOLUMES, spec?.volumeName, at("spec.volumeName")),
    ...[VOLUME_SNAPSHOTS, PERSISTENT_VOLUME_CLAIMS]
      .filter(({ kind }) => kind === source?.kind)
      .flatMap((resource) => referenceTo(resource, source?.name, at("spec.dataSource"))),
  ];
}

function ingressReferences({ spec = {} }: Ingress, at: Locate): References {
  return [
    ...referenceTo(INGRESS_CLASSES, spec.ingressClassName, at("spec.ingressClassName")),
    ...(spec.tls ?? []).flatMap(({ secretName }, i) =>
      referenceTo(SECRETS, secretName, at(`spec.tls[${i}].secretName`)),
    ),
    ...(spec.rules ?? []).flatMap(({ http }, i) =>
      (http?.paths ?? []).flatMap(({ backend }, j) =>
        referenceTo(
          SERVICES,
          backend?.service?.name,
          at(`spec.rules[${i}].http.paths[${j}].backend`),
        ),
      ),
    ),
    ...referenceTo(SERVICES, spec.defaultBackend?.service?.name, at("spec.defaultBackend")),
  ];
}

interface GatewayReference {
  readonly kind?: string | undefined;
  readonly namespace?: string | undefined;
  readonly name: string;
}

/** A reference of the Gateway API. `resource` is its default kind; other kinds are left out. */
function gatewayReference(
  resource: Resource,
  { kind = resource.kind, namespace, name }: GatewayReference,
  location: FieldLocation,
): References {
  if (kind !== resource.kind) return [];
  return referenceTo(resource, name, { ...location, namespace: namespace ?? location.namespace });
}

function gatewayReferences({ spec }: Gateway, at: Locate): References {
  return [
    ...referenceTo(GATEWAY_CLASSES, spec.gatewayClassName, at("spec.gatewayClassName")),
    ...spec.listeners.flatMap(({ tls }, i) =>
      (tls?.certificateRefs ?? []).flatMap((one, j) =>
        gatewayReference(SECRETS, one, at(`spec.listeners[${i}].tls.certificateRefs[${j}]`)),
      ),
    ),
  ];
}

function routeReferences({ spec }: HTTPRoute, at: Locate): References {
  return [
    ...(spec.parentRefs ?? []).flatMap((one, i) =>
      gatewayReference(GATEWAYS, one, at(`spec.parentRefs[${i}]`)),
    ),
    ...(spec.rules ?? []).flatMap(({ backendRefs = [] }, i) =>
      backendRefs.flatMap((one, j) =>
        gatewayReference(SERVICES, one, at(`spec.rules[${i}].backendRefs[${j}]`)),
      ),
    ),
  ];
}

function bindingReferences(
  { metadata, roleRef, subjects = [] }: ClusterRoleBinding | RoleBinding,
  at: Locate,
): References {
  return [
    ...referenceTo(
      roleRef.kind === ROLES.kind ? ROLES : CLUSTER_ROLES,
      roleRef.name,
      at("roleRef"),
    ),
    ...subjects.flatMap(({ kind, name, namespace = metadata.namespace }, i) =>
      kind === SERVICE_ACCOUNTS.kind
        ? referenceTo(SERVICE_ACCOUNTS, name, { namespace, field: `subjects[${i}]` })
        : [],
    ),
  ];
}
