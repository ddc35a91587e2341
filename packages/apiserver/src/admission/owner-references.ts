/**
 * OwnerReferencesPermissionEnforcement requires delete permission on an object to change its owner
 * references. Blocking an owner's deletion also requires permission to set the owner's finalizers.
 * Changes nothing.
 */
import { equalTrees } from "@sagong/api/codec";
import type { OwnerReference } from "@sagong/api/gen/meta-v1";
import type { AdmissionPlugin, AdmissionReader, AdmissionRequest } from "./admission.ts";
import { admissionForbidden } from "./admission-forbidden.ts";
import { isAuthorized } from "./check-authorization.ts";

export const OWNER_REFERENCES: AdmissionPlugin = {
  name: "OwnerReferencesPermissionEnforcement",
  operations: ["create", "update"],
  subresources: "all",
  validate: (request, reader) => {
    const [now, before] = [request.object, request.before].map(
      (object) => object?.metadata.ownerReferences ?? [],
    );
    if (equalTrees(now, before)) return undefined;
    return checkOwnerReferences(request, { now: now ?? [], before: before ?? [] }, reader);
  },
};

interface OwnerReferenceChange {
  readonly now: readonly OwnerReference[];
  readonly before: readonly OwnerReference[];
}

async function checkOwnerReferences(
  request: AdmissionRequest,
  { now, before }: OwnerReferenceChange,
  { authorizer, catalogue }: AdmissionReader,
): Promise<void> {
  const { kind, object, context } = request;
  const { namespace, name } = object.metadata;
  const deletion = { verb: "delete", namespace };
  const own = {
    ...deletion,
    group: kind.group,
    version: kind.version,
    resource: kind.resource,
    name,
  };
  if (!(await isAuthorized(authorizer, context.user, own)))
    throw admissionForbidden(
      request,
      "cannot set an ownerRef on a resource you can't delete: , <nil>",
    );
  const blocking = new Set(before.flatMap((one) => (one.blockOwnerDeletion ? one.uid : [])));
  for (const owner of now) {
    if (!owner.blockOwnerDeletion || blocking.has(owner.uid)) continue;
    const [version = "", group = ""] = owner.apiVersion.split("/").toReversed();
    const found = catalogue.all.find(
      (one) => one.group === group && one.version === version && one.kind === owner.kind,
    );
    if (!found) {
      const why = `cannot set blockOwnerDeletion in this case because cannot find RESTMapping for APIVersion ${owner.apiVersion} Kind ${owner.kind}`;
      throw admissionForbidden(request, why);
    }
    // Finalizers could block the deletion in the same way, so the same right is required.
    const place = found.namespaced ? { namespace } : {};
    const resource = `${found.resource}/finalizers`;
    const attributes = { verb: "update", group, version, resource, name: owner.name, ...place };
    if (await isAuthorized(authorizer, context.user, attributes)) continue;
    const why =
      "cannot set blockOwnerDeletion if an ownerReference refers to a resource you can't set finalizers on: , <nil>";
    throw admissionForbidden(request, why);
  }
}
