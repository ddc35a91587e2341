/**
 * Adds the warnings of a write to its context as soon as they are known. The client then gets them
 * even if a later step refuses the write.
 */
import { HTTP_ROUTES, type KubeObject, qualifiedResource, SECRETS } from "@sagong/api";
import { compactJson } from "@sagong/api/codec";
import type { Node } from "@sagong/api/gen/core-v1";
import {
  IGNORED_GATEWAY_RESOURCES,
  type KindDefinition,
  NODE,
  storedTypeName,
  unappliedWarnings,
} from "@sagong/api/kinds";
import type { Schema } from "@sagong/api/schema";
import type { WriteContext } from "../admission/write-context.ts";
import { fromStored } from "../storage/stored-form.ts";
import type { Registry } from "./registry.ts";
import { tlsSecretWarnings } from "./tls-secret-warnings.ts";

export function warn({ notes }: WriteContext, warnings: readonly string[]): void {
  for (const warning of warnings) notes?.warn(warning);
}

/** A write that has passed validation. The objects are in their stored form. */
interface ValidWrite {
  readonly kind: KindDefinition;
  readonly context: WriteContext;
  readonly object: KubeObject;
  readonly before?: KubeObject | undefined;
}

export function warnAboutObject(
  { kind, context, object, before }: ValidWrite,
  schema: Schema,
): void {
  if (!context.notes) return;
  if (context.subresource === "status") return warn(context, kind.statusWarnings?.(object) ?? []);
  warn(context, kind.warnings(fromStored(kind, object), before && fromStored(kind, before)));
  if (kind.group === SECRETS.group && kind.resource === SECRETS.resource)
    warn(context, tlsSecretWarnings(object));
  const typeName = storedTypeName(schema, kind);
  if (typeName) warn(context, unappliedWarnings({ schema, typeName }, object, before));
}

/**
 * Warns about kinds that are stored but have no effect, so that users do not look for a mistake of
 * their own.
 */
export async function warnAboutKind(
  { kind, context }: Pick<ValidWrite, "context" | "kind">,
  registry: Registry,
): Promise<void> {
  const how = kind.unattended ?? findIgnoredGatewayKind(kind, registry);
  if (!how || !context.notes) return;
  const warnWith = (words: string): void =>
    warn(context, [`${qualifiedResource(kind)} are stored, but ${words}`]);
  if (how === true) return warnWith("no controller of Sagong acts on them yet");
  if (typeof how === "string") return warnWith(how);
  const { items } = await registry.list(NODE as KindDefinition, { resourceVersion: "0" }); // Its type does not matter.
  const nodes = items as readonly Node[]; // The list contains this kind.
  if (nodes.length === 0 || !nodes.every(how.isAttendedBy)) warnWith(how.words);
}

function findIgnoredGatewayKind(
  { group, resource }: KindDefinition,
  { catalogue }: Registry,
): string | undefined {
  if (group !== HTTP_ROUTES.group && group !== "gateway.networking.x-k8s.io") return undefined;
  const routes = catalogue.find(HTTP_ROUTES);
  // The API server of `sagong envtest` has no gateway.
  const hasGateway = routes !== undefined && (!routes.custom || routes.replacesBuiltIn);
  return hasGateway ? IGNORED_GATEWAY_RESOURCES.get(resource) : undefined;
}

/** Removes owner references that equal an earlier one, with Kubernetes' warning. */
export function dropDuplicateOwners(
  object: KubeObject,
  context: WriteContext,
  step: "request" | "admission",
): KubeObject {
  const { ownerReferences: owners = [] } = object.metadata;
  if (owners.length < 2) return object;
  const seen = new Set<string>();
  const isDuplicate = owners.map((owner) => seen.size === seen.add(compactJson(owner)).size);
  const uids = owners.filter((_, i) => isDuplicate[i]).map(({ uid }) => uid);
  if (uids.length === 0) return object;
  const when = step === "admission" ? " after mutating admission happens" : "";
  warn(context, [
    `.metadata.ownerReferences contains duplicate entries${when}; API server dedups owner references in 1.20+, and may reject such requests as early as 1.24; please fix your requests; duplicate UID(s) observed: ${uids.join(", ")}`,
  ]);
  const ownerReferences = owners.filter((_, i) => !isDuplicate[i]);
  return { ...object, metadata: { ...object.metadata, ownerReferences } };
}
