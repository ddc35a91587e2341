/**
 * NamespaceLifecycle refuses new objects in a namespace that is missing or being deleted. It also
 * refuses the deletion of system namespaces. Changes nothing.
 */
import { type KubeObject, NAMESPACES, namespaceTerminating, notFound } from "@sagong/api";
import type { AdmissionPlugin, AdmissionReader, AdmissionRequest } from "./admission.ts";
import { admissionForbidden } from "./admission-forbidden.ts";

const IMMORTAL = ["default", "kube-system", "kube-public"];

export const NAMESPACE_LIFECYCLE: AdmissionPlugin = {
  name: "NamespaceLifecycle",
  operations: ["create", "delete"],
  admit: (request, reader) =>
    request.operation === "create" ? admitCreation(request, reader) : admitDeletion(request),
};

async function admitCreation(
  request: AdmissionRequest,
  reader: AdmissionReader,
): Promise<KubeObject> {
  const { kind, object } = request;
  if (!kind.namespaced) return object;
  const { name = "", namespace = "" } = object.metadata;
  const found = await reader.read(NAMESPACES, { name: namespace });
  if (!found) throw notFound(NAMESPACES, namespace);
  if (found.metadata.deletionTimestamp === undefined) return object;
  throw namespaceTerminating(kind, { name, namespace });
}

function admitDeletion(request: AdmissionRequest): KubeObject {
  const { kind, object } = request;
  const isNamespace = kind.group === "" && kind.resource === "namespaces";
  if (isNamespace && IMMORTAL.includes(object.metadata.name ?? ""))
    throw admissionForbidden(request, "this namespace may not be deleted");
  return object;
}
