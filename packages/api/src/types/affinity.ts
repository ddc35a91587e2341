/** Node affinity, pod affinity and pod anti-affinity (k8s.io/kubernetes validateAffinity). */
import type {
  Affinity,
  NodeAffinity,
  NodeSelector,
  NodeSelectorRequirement,
  NodeSelectorTerm,
  PodAffinity,
  PodAffinityTerm,
} from "../gen/core-v1.ts";
import {
  dnsLabelErrors,
  dnsSubdomainErrors,
  labelValueErrors,
  qualifiedNameErrors,
} from "../meta/names.ts";
import {
  combineChecks,
  type Check,
  checkEach,
  checkFields,
  checkFormat,
  required,
} from "../validation/checks.ts";
import type { FieldErrors } from "../validation/field-errors.ts";
import { checkLabelSelector, checkOperands } from "../validation/label-selector.ts";
import { checkLabelKeys } from "./label-keys.ts";

function checkNodeLabel(
  { key, operator, values = [] }: NodeSelectorRequirement,
  at: string,
  errors: FieldErrors,
): void {
  if (operator === "Gt" || operator === "Lt") {
    const why = "must be specified single value when `operator` is 'Lt' or 'Gt'";
    if (values.length !== 1) errors.required(`${at}.values`, why);
  } else checkOperands({ operator, values }, at, errors);
  checkFormat(qualifiedNameErrors)(key, `${at}.key`, errors);
}

/**
 * Checks the values of a required term. Only preferred terms may use values that no node can have.
 */
function checkRequiredLabel(one: NodeSelectorRequirement, at: string, errors: FieldErrors): void {
  checkNodeLabel(one, at, errors);
  checkEach(checkFormat(labelValueErrors))(one.values ?? [], `${at}.values`, errors);
}

/** The name is the only field of a node that can be selected. */
function checkNodeField(
  { key, operator, values = [] }: NodeSelectorRequirement,
  at: string,
  errors: FieldErrors,
): void {
  if (operator !== "In" && operator !== "NotIn")
    errors.invalid(`${at}.operator`, operator, "not a valid selector operator");
  else if (values.length !== 1) {
    const why = "must be only one value when `operator` is 'In' or 'NotIn' for node field selector";
    errors.required(`${at}.values`, why);
  }
  if (key !== "metadata.name") errors.invalid(`${at}.key`, key, "not a valid field selector key");
  else checkEach(checkFormat(dnsSubdomainErrors))(values, `${at}.values`, errors);
}

const term = (label: Check<NodeSelectorRequirement>): Check<NodeSelectorTerm> =>
  checkFields<NodeSelectorTerm>({
    matchExpressions: checkEach(label),
    matchFields: checkEach(checkNodeField),
  });

export const checkNodeSelector: Check<NodeSelector> = checkFields<NodeSelector>({
  nodeSelectorTerms: required(
    checkEach(term(checkRequiredLabel)),
    "must have at least one node selector term",
  ),
});

const weight: Check<number> = (value, at, errors) => {
  if (value < 1 || value > 100) errors.invalid(at, value, "must be in the range 1-100");
};

const POD_TERM: Check<PodAffinityTerm> = combineChecks(
  checkFields<PodAffinityTerm>({
    labelSelector: checkLabelSelector,
    namespaceSelector: checkLabelSelector,
  }),
  ({ namespaces = [] }, at, errors) => {
    for (const name of namespaces) checkFormat(dnsLabelErrors)(name, `${at}.namespace`, errors);
  },
  checkLabelKeys,
  ({ topologyKey }, at, errors) => {
    if (!topologyKey) errors.required(`${at}.topologyKey`, "can not be empty");
    checkFormat(qualifiedNameErrors)(topologyKey ?? "", `${at}.topologyKey`, errors);
  },
);

const PODS = checkFields<PodAffinity>({
  requiredDuringSchedulingIgnoredDuringExecution: checkEach(POD_TERM),
  preferredDuringSchedulingIgnoredDuringExecution: checkEach(
    checkFields({ weight, podAffinityTerm: POD_TERM }),
  ),
});

export const checkNodeAffinity: Check<NodeAffinity> = checkFields<NodeAffinity>({
  requiredDuringSchedulingIgnoredDuringExecution: checkNodeSelector,
  preferredDuringSchedulingIgnoredDuringExecution: checkEach(
    checkFields({ weight, preference: term(checkNodeLabel) }),
  ),
});

export const checkAffinity: Check<Affinity> = checkFields<Affinity>({
  nodeAffinity: checkNodeAffinity,
  podAffinity: PODS,
  podAntiAffinity: PODS,
});
