/** Lists the objects that a pod or a pod template names. Pure. */
import {
  CONFIG_MAPS,
  PERSISTENT_VOLUME_CLAIMS,
  PRIORITY_CLASSES,
  RESOURCE_CLAIM_TEMPLATES,
  RESOURCE_CLAIMS,
  RUNTIME_CLASSES,
  SECRETS,
  SERVICE_ACCOUNTS,
} from "@sagong/api";
import type { Container, PodSpec, Volume } from "@sagong/api/gen/core-v1";
import { type ObjectReference, referenceTo } from "./object-reference.ts";

export interface FieldLocation {
  readonly namespace: string | undefined;
  readonly field: string;
}

export function podReferences(
  spec: PodSpec | undefined,
  { namespace, field }: FieldLocation,
): readonly ObjectReference[] {
  if (!spec) return [];
  const at = (path: string): FieldLocation => ({ namespace, field: `${field}.${path}` });
  return [
    ...(["initContainers", "containers"] as const).flatMap((list) =>
      (spec[list] ?? []).flatMap((one, i) => containerReferences(one, at(`${list}[${i}]`))),
    ),
    ...(spec.volumes ?? []).flatMap((one, i) => volumeReferences(one, at(`volumes[${i}]`))),
    ...referenceTo(SERVICE_ACCOUNTS, spec.serviceAccountName, at("serviceAccountName")),
    ...referenceTo(PRIORITY_CLASSES, spec.priorityClassName, at("priorityClassName")),
    ...referenceTo(RUNTIME_CLASSES, spec.runtimeClassName, at("runtimeClassName")),
    // Without its pull secret, a node tries to pull the image anonymously.
    ...(spec.imagePullSecrets ?? []).flatMap(({ name }, i) =>
      referenceTo(SECRETS, name, { ...at(`imagePullSecrets[${i}]`), isOptional: true }),
    ),
    ...(spec.resourceClaims ?? []).flatMap((one, i) => [
      ...referenceTo(RESOURCE_CLAIMS, one.resourceClaimName, at(`resourceClaims[${i}]`)),
      ...referenceTo(
        RESOURCE_CLAIM_TEMPLATES,
        one.resourceClaimTemplateName,
        at(`resourceClaims[${i}]`),
      ),
    ]),
  ];
}

interface DataSource {
  readonly name?: string | undefined;
  readonly optional?: boolean | undefined;
  readonly key?: string;
  readonly items?: readonly { readonly key: string }[] | undefined;
}

function dataReferences(
  configMap: DataSource | undefined,
  secret: DataSource | undefined,
  location: FieldLocation,
): readonly ObjectReference[] {
  const fieldsOf = ({ key, items = [], optional }: DataSource = {}) => ({
    ...location,
    keys: key === undefined ? items.map((item) => item.key) : [key],
    isOptional: optional,
  });
  return [
    ...referenceTo(CONFIG_MAPS, configMap?.name, fieldsOf(configMap)),
    ...referenceTo(SECRETS, secret?.name, fieldsOf(secret)),
  ];
}

function containerReferences(
  { env = [], envFrom = [] }: Container,
  { namespace, field }: FieldLocation,
): readonly ObjectReference[] {
  return [
    ...env.flatMap(({ valueFrom }, i) =>
      valueFrom
        ? dataReferences(valueFrom.configMapKeyRef, valueFrom.secretKeyRef, {
            namespace,
            field: `${field}.env[${i}].valueFrom`,
          })
        : [],
    ),
    ...envFrom.flatMap(({ configMapRef, secretRef }, i) =>
      dataReferences(configMapRef, secretRef, { namespace, field: `${field}.envFrom[${i}]` }),
    ),
  ];
}

function volumeReferences(
  { configMap, secret, persistentVolumeClaim, projected, csi }: Volume,
  location: FieldLocation,
): readonly ObjectReference[] {
  return [
    ...dataReferences(configMap, secret && { ...secret, name: secret.secretName }, location),
    ...referenceTo(PERSISTENT_VOLUME_CLAIMS, persistentVolumeClaim?.claimName, location),
    ...referenceTo(SECRETS, csi?.nodePublishSecretRef?.name, location),
    ...(projected?.sources ?? []).flatMap((one) =>
      dataReferences(one.configMap, one.secret, location),
    ),
  ];
}
