/**
 * Lists the defaults and checks of Kubernetes' types by full type name, and applies them to whole
 * objects.
 */
import type { PodFailurePolicyOnPodConditionsPattern } from "../gen/batch-v1.ts";
import type { EndpointPort } from "../gen/discovery-v1.ts";
import type { DeviceToleration } from "../gen/resource-v1.ts";
import { canonicalQuantity, canonicalResource } from "../meta/canonical-quantity.ts";
import type { Schema } from "../schema/schema.ts";
import type { FieldErrors } from "../validation/field-errors.ts";
import { LABEL_SELECTOR } from "../validation/label-selector.ts";
import { defineDefaults, type TypeDefinition } from "../validation/type-definition.ts";
import { CONTAINER } from "./container.ts";
import { DISABLED_FIELDS, dropDisabledFields } from "./disabled-fields.ts";
import { mapTypeNameOf, mapTypes, pathText } from "./map-types.ts";
import { POD_SPEC } from "./pod-spec.ts";
import { POD_TEMPLATE } from "./pod-template.ts";
import { GRPC_ACTION, HTTP_GET_ACTION } from "./probe-and-lifecycle-handlers.ts";
import { PROBE } from "./probe.ts";
import {
  AZURE_DISK_SOURCE,
  CLAIM_SPEC,
  CLAIM_TEMPLATE,
  FIELD_SELECTOR,
  FILES_SOURCE,
  HOST_PATH_SOURCE,
  ISCSI_SOURCE,
  RBD_SOURCE,
  RESOURCE_FIELD_SELECTOR,
  TOKEN_PROJECTION,
  VOLUME,
} from "./volume.ts";

/** Quantities in canonical form. */
const QUANTITY: TypeDefinition<string> = { complete: canonicalQuantity };

/** Amounts by resource name: limits, requests, capacity and others. */
const RESOURCE_LIST: TypeDefinition<Readonly<Record<string, string>>> = {
  complete: (list) => {
    const entries = Object.entries(list);
    if (entries.every(([, text]) => canonicalResource(text) === text)) return list;
    return Object.fromEntries(entries.map(([name, text]) => [name, canonicalResource(text)]));
  },
};

const CORE = "io.k8s.api.core.v1";
const QUANTITY_NAME = "io.k8s.apimachinery.pkg.api.resource.Quantity";

/** Makes TCP the default protocol of container ports and endpoint ports. */
const TCP: TypeDefinition<object> = defineDefaults<{ protocol?: string }>({ protocol: "TCP" });

const TYPES: ReadonlyMap<string, TypeDefinition<unknown>> = new Map<
  string,
  TypeDefinition<unknown>
>([
  [QUANTITY_NAME, QUANTITY],
  [mapTypeNameOf(QUANTITY_NAME), RESOURCE_LIST],
  ["io.k8s.apimachinery.pkg.apis.meta.v1.LabelSelector", LABEL_SELECTOR],
  [`${CORE}.PodTemplateSpec`, POD_TEMPLATE],
  [`${CORE}.PodSpec`, POD_SPEC],
  [`${CORE}.Container`, CONTAINER],
  [`${CORE}.EphemeralContainer`, CONTAINER],
  [`${CORE}.ContainerPort`, TCP],
  [`${CORE}.Probe`, PROBE],
  [`${CORE}.HTTPGetAction`, HTTP_GET_ACTION],
  [`${CORE}.GRPCAction`, GRPC_ACTION],
  [`${CORE}.ObjectFieldSelector`, FIELD_SELECTOR],
  [`${CORE}.ResourceFieldSelector`, RESOURCE_FIELD_SELECTOR],
  [`${CORE}.Volume`, VOLUME],
  [`${CORE}.ConfigMapVolumeSource`, FILES_SOURCE],
  [`${CORE}.SecretVolumeSource`, FILES_SOURCE],
  [`${CORE}.DownwardAPIVolumeSource`, FILES_SOURCE],
  [`${CORE}.ProjectedVolumeSource`, FILES_SOURCE],
  [`${CORE}.HostPathVolumeSource`, HOST_PATH_SOURCE],
  [`${CORE}.ISCSIVolumeSource`, ISCSI_SOURCE],
  [`${CORE}.ISCSIPersistentVolumeSource`, ISCSI_SOURCE],
  [`${CORE}.RBDVolumeSource`, RBD_SOURCE],
  [`${CORE}.RBDPersistentVolumeSource`, RBD_SOURCE],
  [`${CORE}.AzureDiskVolumeSource`, AZURE_DISK_SOURCE],
  [`${CORE}.ServiceAccountTokenProjection`, TOKEN_PROJECTION],
  [`${CORE}.PersistentVolumeClaimSpec`, CLAIM_SPEC],
  [`${CORE}.PersistentVolumeClaimTemplate`, CLAIM_TEMPLATE],
  [`${CORE}.EndpointPort`, TCP],
  [
    "io.k8s.api.batch.v1.PodFailurePolicyOnPodConditionsPattern",
    defineDefaults<PodFailurePolicyOnPodConditionsPattern>({ status: "True" }),
  ],
  [
    "io.k8s.api.discovery.v1.EndpointPort",
    defineDefaults<EndpointPort>({ name: "", protocol: "TCP" }),
  ],
  [
    "io.k8s.api.resource.v1.DeviceToleration",
    defineDefaults<DeviceToleration>({ operator: "Equal" }),
  ],
]);

const COMPLETED = new Set([...typeNamesDefining("complete"), ...DISABLED_FIELDS.keys()]);
const CHECKED = typeNamesDefining("check");

/**
 * Returns the names of the types that define `part`. A map of quantities is identified by its value
 * type.
 */
function typeNamesDefining(part: keyof TypeDefinition<unknown>): ReadonlySet<string> {
  return new Set([...TYPES].flatMap(([name, definition]) => (definition[part] ? name : [])));
}

interface TypedObject<T extends object> {
  readonly schema: Schema;
  readonly typeName: string;
  readonly object: T;
}

/**
 * Sets the defaults of all types in the object, and drops disabled fields. Idempotent. `done` is an
 * already complete object from which this one was derived.
 */
export function applyTypeDefaults<T extends object>(
  { object, ...type }: TypedObject<T>,
  done?: object,
): T {
  return mapTypes({ ...type, wanted: COMPLETED, done }, object, (typeName, given) => {
    const value = dropDisabledFields(typeName, given);
    const definition = TYPES.get(typeName);
    return definition?.complete ? definition.complete(value) : value;
  });
}

/** Checks every part that the kind's rules have not already checked, and adds the errors. */
export function checkTypes({ object, ...type }: TypedObject<object>, errors: FieldErrors): void {
  mapTypes({ ...type, wanted: CHECKED, isOrdered: true }, object, (typeName, value, at) => {
    TYPES.get(typeName)?.check?.(value, pathText(at), errors);
    return value;
  });
}
