/**
 * Namespaces. A finalizer keeps a deleted namespace until its contents are gone. Each namespace has
 * a label with its name.
 */
import { invalid } from "../../api-status.ts";
import type { Namespace } from "../../gen/core-v1.ts";
import { qualifiedNameErrors } from "../../meta/names.ts";
import type { KubeObject } from "../../resource.ts";
import { NAMESPACES } from "../../resources.ts";
import { checkFormat } from "../../validation/checks.ts";
import { FieldErrors } from "../../validation/field-errors.ts";
import { checkFinalizerDomain } from "../../validation/validate-meta.ts";
import { AGE, column, NAME } from "../columns.ts";
import type { KindDefinition, WriteStrategy, Subresource } from "../kind-definition.ts";
import { METADATA_ONLY, NO_WARNINGS, specAndStatusStrategy } from "../strategies.ts";
import { statusSubresource } from "../subresources.ts";
import { COLLECTION_VERBS } from "../verbs.ts";

const FINALIZERS = ["kubernetes"];

const STRATEGY: WriteStrategy<Namespace> = {
  ...specAndStatusStrategy<Namespace>(),
  prepareCreate: (namespace) => ({
    ...withNameLabel(namespace),
    spec: { finalizers: [...new Set([...(finalizersOf(namespace) ?? []), ...FINALIZERS])] },
    status: { phase: "Active" },
  }),
  // The finalizers are kept. Without them a namespace would be deleted at once and leave its contents behind.
  prepareUpdate: (now, before) => ({ ...now, spec: before.spec, status: before.status }),
  prepareDelete: (namespace) => ({
    ...namespace,
    metadata: { ...namespace.metadata, deletionGracePeriodSeconds: undefined },
    // The first release of Sagong lost the finalizers when a namespace was replaced.
    spec: { ...namespace.spec, finalizers: finalizersOf(namespace) ?? FINALIZERS },
    status: { ...namespace.status, phase: "Terminating" },
  }),
  isHeld: (namespace) => finalizersOf(namespace) !== undefined,
};

/** The only way to change the finalizers of a namespace. */
const FINALIZE: Subresource<Namespace> = {
  name: "finalize",
  group: "",
  version: "v1",
  kind: "Namespace",
  verbs: ["update"],
  access: { type: "part", read: (namespace) => namespace, write: withFinalizers, rules: "none" },
};

export const NAMESPACE: KindDefinition<Namespace> = {
  ...NAMESPACES,
  singular: "namespace",
  shortNames: ["ns"],
  categories: [],
  verbs: COLLECTION_VERBS.filter((verb) => verb !== "deletecollection"),
  subresources: [FINALIZE, statusSubresource(NAMESPACES)],
  storage: { folder: "namespaces" },
  defaults: (namespace) => {
    const { status: { phase = "Active", ...report } = {} } = namespace;
    return { ...withNameLabel(namespace), status: { ...report, phase } };
  },
  strategy: STRATEGY,
  rules: {
    ...METADATA_ONLY,
    nameForm: "label",
    create: checkFinalizers,
    status: ({ metadata, status: { phase = "" } = {} }, _before, errors) => {
      const isGoing = metadata.deletionTimestamp !== undefined;
      if (phase === (isGoing ? "Terminating" : "Active")) return;
      const why = isGoing
        ? "may only be 'Terminating' if `deletionTimestamp` is not empty"
        : "may only be 'Active' if `deletionTimestamp` is empty";
      errors.invalid("status.Phase", phase, why);
    },
  },
  warnings: NO_WARNINGS,
  columns: [NAME, column("Status", (namespace) => namespace.status?.phase ?? ""), AGE],
  selectableFields: [{ name: "status.phase", read: (namespace) => namespace.status?.phase ?? "" }],
};

/** Sets the label that holds the namespace's name. Namespace selectors use this label. */
function withNameLabel(namespace: Namespace): Namespace {
  const { name, labels } = namespace.metadata;
  // With `generateName` there is no name yet.
  if (!name) return namespace;
  const metadata = {
    ...namespace.metadata,
    labels: { ...labels, "kubernetes.io/metadata.name": name },
  };
  return { ...namespace, metadata };
}

/** The finalizers, or undefined if there are none. */
function finalizersOf({ spec }: Namespace): readonly string[] | undefined {
  return spec?.finalizers?.length ? spec.finalizers : undefined;
}

function checkFinalizers({ spec }: Namespace, errors: FieldErrors): void {
  const at = "spec.finalizers";
  for (const name of spec?.finalizers ?? []) {
    checkFormat(qualifiedNameErrors)(name, at, errors);
    checkFinalizerDomain(name, at, errors);
  }
}

/** Replaces the finalizers. Throws `ApiError` Invalid if one is not a valid name. */
function withFinalizers(namespace: Namespace, given: KubeObject): Namespace {
  const errors = new FieldErrors();
  checkFinalizers(given as Namespace, errors); // The body was decoded as this kind.
  if (errors.causes.length > 0)
    throw invalid(NAMESPACES, namespace.metadata.name ?? "", errors.causes);
  const finalizers = (given as Namespace).spec?.finalizers ?? []; // The body was decoded as this kind.
  const { resourceVersion } = given.metadata;
  const metadata = {
    ...namespace.metadata,
    resourceVersion,
    deletionGracePeriodSeconds: undefined,
  };
  return { ...namespace, metadata, spec: { ...namespace.spec, finalizers } };
}
