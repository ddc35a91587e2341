/**
 * ValidatingAdmissionPolicy: checks writes by CEL rules, according to bindings
 * (plugin/policy/validating/dispatcher.go). Changes nothing. A write without matching policies
 * costs only a lookup in a list.
 */
import { detailsOf, forbidden, type KubeObject, type StatusReason, type Stored } from "@sagong/api";
import type {
  ValidatingAdmissionPolicy,
  ValidatingAdmissionPolicyBinding,
} from "@sagong/api/gen/admissionregistration-v1";
import {
  VALIDATING_ADMISSION_POLICY,
  VALIDATING_ADMISSION_POLICY_BINDING,
} from "@sagong/api/kinds";
import { errorText } from "@sagong/base";
import type { AdmissionPlugin, AdmissionReader, AdmissionRequest } from "../admission.ts";
import type { EvaluationInput } from "../expressions/evaluation.ts";
import { NonRetryableRefusal } from "../final-refusal.ts";
import { VersionedAttributes } from "../matching/versioned-attributes.ts";
import { ConfigurationError, findParams } from "./find-params.ts";
import { PolicyCache } from "./policy-cache.ts";
import type { BoundPolicy } from "./policy-list.ts";
import type * as PolicyVerdicts from "./policy-validator.ts";
import type { Denial, PolicyValidator } from "./policy-validator.ts";
import type { StaticManifests } from "../read-static-manifests.ts";

type BoundValidatingPolicy = BoundPolicy<
  ValidatingAdmissionPolicy,
  ValidatingAdmissionPolicyBinding
>;

export function validatingPolicies(manifests?: StaticManifests): AdmissionPlugin {
  const known = new PolicyCache(
    VALIDATING_ADMISSION_POLICY,
    VALIDATING_ADMISSION_POLICY_BINDING,
    manifests,
  );
  return {
    name: "ValidatingAdmissionPolicy",
    operations: ["connect", "create", "delete", "update"],
    subresources: "all",
    validate: (request, reader) => {
      const concerned = known.of(request, reader);
      if (concerned instanceof Promise)
        return concerned.then((bound) => evaluatePolicies(bound, request, reader));
      return concerned.length === 0 ? undefined : evaluatePolicies(concerned, request, reader);
    },
  };
}

type Cel = typeof PolicyVerdicts;

/** The CEL module. Imported when the first policy is used. */
let cel: Cel | undefined;

export async function loadValidatingPolicyCode(): Promise<Cel> {
  cel ??= await import("./policy-validator.ts");
  return cel;
}

/** Cache of compiled policies. A changed policy is a new object, so it is compiled again. */
const RULES = new WeakMap<ValidatingAdmissionPolicy, PolicyValidator>();

interface PolicyResults {
  /** Denials with the policy and binding that caused them. */
  readonly denied: readonly { readonly by: string; readonly denial: Denial }[];
  readonly audited: readonly object[];
}

async function evaluatePolicies(
  bound: readonly BoundValidatingPolicy[],
  request: AdmissionRequest,
  reader: AdmissionReader,
): Promise<void> {
  // The list may turn out to be empty once the policies have been loaded.
  if (bound.length === 0) return;
  const attributes = new VersionedAttributes(request, reader);
  cel ??= await loadValidatingPolicyCode();
  const access = new cel.AccessDecisionCache(reader.authorizer);
  const namespace = request.kind.namespaced ? await attributes.namespaceObject() : undefined;
  const found: PolicyResults[] = [];
  for (const one of bound)
    found.push(...(await evaluatePolicy(one, { attributes, access, namespace }, { reader, cel })));
  const audited = found.flatMap((one) => one.audited).slice(0, MAX_AUDITED);
  if (audited.length > 0)
    request.context.notes?.annotate(
      "validation.policy.admission.k8s.io/validation_failure",
      JSON.stringify(audited),
    );
  const first = found.flatMap(({ denied }) => denied).at(0);
  if (first) throw refusalOf(request, first);
}

const MAX_AUDITED = 50;

async function evaluatePolicy(
  { policy, matcher, bindings }: BoundValidatingPolicy,
  { attributes, access, namespace }: Omit<EvaluationInput, "params" | "view">,
  { reader, cel: { PolicyValidator } }: { readonly reader: AdmissionReader; readonly cel: Cel },
): Promise<readonly PolicyResults[]> {
  const view = await matcher.matchAndConvert(attributes);
  if (!view) return [];
  const rules = RULES.getOrInsertComputed(policy, () => new PolicyValidator(policy));
  const annotations = new Map<string, Set<string>>();
  const found: PolicyResults[] = [];
  for (const { binding, matcher: own } of bindings) {
    if (own && !(await own.matchAndConvert(attributes))) continue;
    const place = { namespace: attributes.namespace, reader };
    let params: readonly (KubeObject | undefined)[];
    try {
      params = await findParams(policy, binding, place);
    } catch (error) {
      if (!(error instanceof ConfigurationError)) throw error;
      if (policy.spec?.failurePolicy === "Ignore") continue;
      const message = `failed to configure binding: ${errorText(error)}`;
      const denial = { message, reason: "Invalid", index: 0 };
      found.push({ denied: [{ by: nameOf(policy, binding), denial }], audited: [] });
      continue;
    }
    for (const one of params) {
      const seen = { attributes, view, access, params: one, namespace };
      const verdict = await access.of(() => rules.validate(seen));
      found.push(
        ...verdict.denials.map((denial) =>
          applyValidationActions({ policy, binding, denial }, attributes),
        ),
      );
      for (const [key, value] of verdict.annotations)
        annotations.getOrInsertComputed(key, () => new Set()).add(value);
    }
  }
  for (const [key, values] of annotations)
    attributes.request.context.notes?.annotate(
      `${policy.metadata.name}/${key}`,
      [...values].join(", "),
    );
  return found;
}

interface FailedRule {
  readonly policy: Stored<ValidatingAdmissionPolicy>;
  readonly binding: Stored<ValidatingAdmissionPolicyBinding>;
  readonly denial: Denial;
}

/** Applies the binding's actions to a failed validation. */
function applyValidationActions(
  { policy, binding, denial }: FailedRule,
  { request }: VersionedAttributes,
): PolicyResults {
  const { validationActions: actions = [] } = binding.spec ?? {};
  const [policyName, bindingName] = [policy.metadata.name, binding.metadata.name];
  const { message, index } = denial;
  if (actions.includes("Warn"))
    request.context.notes?.warn(
      `Validation failed for ValidatingAdmissionPolicy '${policyName}' with binding '${bindingName}': ${message}`,
    );
  const failure = {
    message,
    policy: policyName,
    binding: bindingName,
    expressionIndex: index,
    validationActions: actions,
  };
  return {
    denied: actions.includes("Deny") ? [{ by: nameOf(policy, binding), denial }] : [],
    audited: actions.includes("Audit") ? [failure] : [],
  };
}

function nameOf(policy: KubeObject, binding: KubeObject): string {
  return `ValidatingAdmissionPolicy '${policy.metadata.name}' with binding '${binding.metadata.name}'`;
}

const CODES: ReadonlyMap<string, number> = new Map([
  ["Forbidden", 403],
  ["Unauthorized", 401],
  ["RequestEntityTooLarge", 413],
]);

function refusalOf(
  { kind, object, key }: AdmissionRequest,
  { by, denial }: PolicyResults["denied"][number],
): NonRetryableRefusal {
  const why = `${by} denied request: ${denial.message}`;
  const { name = "", generateName = "" } = object.metadata;
  const about = { resource: kind, name: (key?.name ?? name) || generateName };
  const details = { ...detailsOf(kind, about.name), causes: [{ message: why }] };
  // The API server has validated the reason.
  const reason = denial.reason as StatusReason;
  const { message } = forbidden(why, about);
  return new NonRetryableRefusal(reason, message, details, { code: CODES.get(reason) ?? 422 });
}
