/** Plug-ins for writes to missing namespaces: one refuses them, the other creates the namespace. */
import { ifNew, NAMESPACES, notFound } from "@sagong/api";
import type { AdmissionPlugin } from "./admission.ts";
import { readNamespace } from "./read-namespace.ts";

/** NamespaceExists: refuses writes to missing namespaces. Changes nothing. */
export const NAMESPACE_EXISTS: AdmissionPlugin = {
  name: "NamespaceExists",
  operations: ["create", "delete", "update"],
  validate: async ({ kind, object }, reader) => {
    const { namespace = "" } = object.metadata;
    if (kind.namespaced && !(await readNamespace(namespace, reader)))
      throw notFound(NAMESPACES, namespace);
  },
};

/** NamespaceAutoProvision: creates a missing namespace. Does not change the written object. */
export const NAMESPACE_AUTO_PROVISION: AdmissionPlugin = {
  name: "NamespaceAutoProvision",
  operations: ["create"],
  admit: async ({ kind, object, context }, reader) => {
    const { namespace: name = "" } = object.metadata;
    if (!kind.namespaced || context.dryRun || (await readNamespace(name, reader))) return object;
    await ifNew(reader.create(NAMESPACES, { metadata: { name } }));
    return object;
  },
};
