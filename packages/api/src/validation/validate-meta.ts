/**
 * Validation of the metadata of all kinds (apimachinery ValidateObjectMeta): names, labels,
 * finalizers and owners.
 */
import type { ObjectMeta } from "../gen/meta-v1.ts";
import { isIn } from "../list-search.ts";
import { ipError } from "../meta/ip-range.ts";
import {
  dnsLabelErrors,
  dnsSubdomainErrors,
  pathSegmentErrors,
  qualifiedNameErrors,
} from "../meta/names.ts";
import type { FieldErrors } from "./field-errors.ts";
import { checkLabels } from "./label-selector.ts";
import { validateAnnotations } from "./validate-annotations.ts";

export interface MetaRules {
  readonly namespaced: boolean;
  readonly nameForm: NameForm;
  /**
   * Whether a finalizer can be any text. If false, only Kubernetes' own finalizers may lack a
   * domain.
   */
  readonly anyFinalizer: boolean;
}

/** Forms of names. A path segment is any text that a URL can contain, such as the role `system:node`. */
export type NameForm = "ip-address" | "label" | "path-segment" | "subdomain";

const NAME_ERRORS: Readonly<Record<NameForm, (name: string) => readonly string[]>> = {
  "ip-address": (name) => {
    const error = ipError(name);
    return error === undefined ? [] : [error];
  },
  // For names that become part of DNS names.
  label: dnsLabelErrors,
  "path-segment": pathSegmentErrors,
  subdomain: dnsSubdomainErrors,
};

export function validateMeta(meta: ObjectMeta, errors: FieldErrors, rules: MetaRules): void {
  const { name = "", generateName = "", namespace } = meta;
  const errorsOf = NAME_ERRORS[rules.nameForm];
  if (generateName !== "") {
    // A prefix may end with a dash, because a suffix follows.
    for (const why of errorsOf(generateName.replace(/.-$/, "a")))
      errors.invalid("metadata.generateName", generateName, why);
  }
  if (name === "") errors.required("metadata.name", "name or generateName is required");
  else for (const why of errorsOf(name)) errors.invalid("metadata.name", name, why);
  if (rules.namespaced && namespace !== undefined) {
    for (const why of dnsLabelErrors(namespace))
      errors.invalid("metadata.namespace", namespace, why);
  }
  validateLabels(meta.labels, "metadata.labels", errors);
  validateAnnotations(meta.annotations, "metadata.annotations", errors);
  if (meta.ownerReferences) validateOwners(meta.ownerReferences, errors);
  if (meta.finalizers) validateFinalizers(meta.finalizers, errors, rules);
}

type Owners = NonNullable<ObjectMeta["ownerReferences"]>;

function validateOwners(owners: Owners, errors: FieldErrors): void {
  let controller: string | undefined;
  for (const [i, owner] of owners.entries()) {
    const at = `metadata.ownerReferences[${i}]`;
    if (!owner.apiVersion) errors.invalid(`${at}.apiVersion`, "", "version must not be empty");
    for (const field of ["kind", "name", "uid"] as const)
      if (!owner[field]) errors.invalid(`${at}.${field}`, "", "must not be empty");
    if (owner.apiVersion === "v1" && owner.kind === "Event")
      errors.invalid(at, owner, "/v1, Kind=Event is disallowed from being an owner");
    if (!owner.controller) continue;
    const name = `${owner.kind}/${owner.name}`;
    if (controller !== undefined) {
      const why = `Only one reference can have Controller set to true. Found "true" in references for ${controller} and ${name}`;
      errors.invalid("metadata.ownerReferences", owners, why);
    } else controller = name;
  }
}

const ORPHAN = "orphan";
const FOREGROUND = "foregroundDeletion";
const OWN_FINALIZERS = ["kubernetes", ORPHAN, FOREGROUND];

function validateFinalizers(
  finalizers: readonly string[],
  errors: FieldErrors,
  { anyFinalizer }: MetaRules,
): void {
  const at = "metadata.finalizers";
  for (const name of finalizers)
    for (const why of qualifiedNameErrors(name)) errors.invalid(at, name, why);
  if (finalizers.includes(ORPHAN) && finalizers.includes(FOREGROUND)) {
    const why = `finalizer ${ORPHAN} and ${FOREGROUND} cannot be both set`;
    errors.invalid(at, finalizers, why);
  }
  if (anyFinalizer) return;
  for (const [i, name] of finalizers.entries()) checkFinalizerDomain(name, `${at}[${i}]`, errors);
}

/** Whether the finalizer is one of Kubernetes' own, which have no domain. */
export function isStandardFinalizer(name: string): boolean {
  return OWN_FINALIZERS.includes(name);
}

/** Checks that a finalizer has a domain, unless it is one of Kubernetes' own. */
export function checkFinalizerDomain(name: string, at: string, errors: FieldErrors): void {
  if (name.includes("/") || isStandardFinalizer(name)) return;
  const why = "name is neither a standard finalizer name nor is it fully qualified";
  errors.invalid(at, name, why);
}

/** Checks optional labels. */
export function validateLabels(
  labels: Readonly<Record<string, string>> | undefined,
  at: string,
  errors: FieldErrors,
): void {
  if (labels) checkLabels(labels, at, errors);
}

export function validateMetaUpdate(now: ObjectMeta, before: ObjectMeta, errors: FieldErrors): void {
  if (before.deletionTimestamp !== undefined) {
    const added = (now.finalizers ?? []).filter((one) => !isIn(before.finalizers ?? [], one));
    if (added.length > 0) {
      const names = added.map((one) => JSON.stringify(one)).join(", ");
      const why = `no new finalizers can be added if the object is being deleted, found new finalizers []string{${names}}`;
      errors.forbidden("metadata.finalizers", why);
    }
  }
  for (const field of ["name", "namespace", "uid"] as const) {
    if (now[field] !== before[field])
      errors.invalid(`metadata.${field}`, now[field] ?? "", "field is immutable");
  }
}
