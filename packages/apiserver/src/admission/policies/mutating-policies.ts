/**
 * MutatingAdmissionPolicy: changes objects by CEL rules, according to bindings
 * (plugin/policy/mutating/dispatcher.go). Each policy sees the changes of the previous ones.
 */
import { detailsOf, type KubeObject } from "@sagong/api";
import { equalTrees } from "@sagong/api/codec";
import type {
  MutatingAdmissionPolicy,
  MutatingAdmissionPolicyBinding,
} from "@sagong/api/gen/admissionregistration-v1";
import { MUTATING_ADMISSION_POLICY, MUTATING_ADMISSION_POLICY_BINDING } from "@sagong/api/kinds";
import { errorText } from "@sagong/base";
import type { AdmissionPlugin, AdmissionReader, AdmissionRequest } from "../admission.ts";
import { NonRetryableRefusal } from "../final-refusal.ts";
import { finishMutation } from "../matching/mutated-object.ts";
import { Reinvocation } from "../matching/reinvocation.ts";
import { VersionedAttributes } from "../matching/versioned-attributes.ts";
import { findParams } from "./find-params.ts";
import { PolicyCache } from "./policy-cache.ts";
import type { BoundPolicy } from "./policy-list.ts";
import type * as PolicyMutations from "./policy-mutations.ts";
import type { StaticManifests } from "../read-static-manifests.ts";

const NAME = "MutatingAdmissionPolicy";

type BoundMutatingPolicy = BoundPolicy<MutatingAdmissionPolicy, MutatingAdmissionPolicyBinding>;

export function mutatingPolicies(manifests?: StaticManifests): AdmissionPlugin {
  const known = new PolicyCache(
    MUTATING_ADMISSION_POLICY,
    MUTATING_ADMISSION_POLICY_BINDING,
    manifests,
  );
  return {
    name: NAME,
    operations: ["create", "update"],
    subresources: "all",
    admit: (request, reader) => {
      const concerned = known.of(request, reader);
      if (concerned instanceof Promise)
        return concerned.then((bound) => change(bound, request, reader));
      return concerned.length === 0 ? request.object : change(concerned, request, reader);
    },
  };
}

/** The CEL module. Imported when the first policy is used. */
let cel: typeof PolicyMutations | undefined;

export async function loadMutatingPolicyCode(): Promise<typeof PolicyMutations> {
  cel ??= await import("./policy-mutations.ts");
  return cel;
}

/** Cache of compiled policies. A changed policy is a new object, so it is compiled again. */
const MUTATIONS = new WeakMap<MutatingAdmissionPolicy, PolicyMutations.PolicyMutations>();

async function change(
  bound: readonly BoundMutatingPolicy[],
  request: AdmissionRequest,
  reader: AdmissionReader,
): Promise<KubeObject> {
  // The list may turn out to be empty once the policies have been loaded.
  if (bound.length === 0) return request.object;
  cel ??= await loadMutatingPolicyCode();
  const reinvocation = Reinvocation.of(request, NAME);
  let { object } = request;
  for (const { policy, matcher, bindings } of bound) {
    const mutations = MUTATIONS.get(policy) ?? new cel.PolicyMutations(policy, reader.schema);
    MUTATIONS.set(policy, mutations);
    for (const { binding, matcher: own } of bindings) {
      const id = `${policy.metadata.name}/${binding.metadata.name}`;
      const attributes = new VersionedAttributes({ ...request, object }, reader);
      if (!reinvocation.mustRun(id) || !(await matcher.matchAndConvert(attributes))) continue;
      if (own && !(await own.matchAndConvert(attributes))) continue;
      const next = await applyMutations(
        { policy, binding, matcher, mutations },
        attributes,
        reader,
      );
      if (!equalTrees(next, object)) reinvocation.recordChange();
      object = next;
      if (policy.spec?.reinvocationPolicy === "IfNeeded") reinvocation.recordCall(id);
    }
  }
  reinvocation.leave(object);
  return object;
}

interface BindingMutations extends Pick<BoundMutatingPolicy, "matcher" | "policy"> {
  readonly binding: MutatingAdmissionPolicyBinding;
  readonly mutations: PolicyMutations.PolicyMutations;
}

/**
 * Applies the mutations in order, once per parameter. Rejects if a mutation fails, unless the
 * failure policy is Ignore.
 */
async function applyMutations(
  { policy, binding, matcher, mutations }: BindingMutations,
  first: VersionedAttributes,
  reader: AdmissionReader,
): Promise<KubeObject> {
  const { AccessDecisionCache } = cel ?? (await loadMutatingPolicyCode());
  const access = new AccessDecisionCache(reader.authorizer);
  const { kind } = first.request;
  const namespace = kind.namespaced ? await first.namespaceObject() : undefined;
  const view = (await matcher.matchAndConvert(first)) ?? kind;
  let attributes = first;
  try {
    for (const params of await findParams(policy, binding, {
      namespace: first.namespace,
      reader,
    })) {
      const seen = () => ({ attributes, view, access, params, namespace });
      if (!(await access.of(() => mutations.matchesConditions(seen())))) continue;
      for (let i = 0; i < mutations.count; i++) {
        const tree = await access.of(() => mutations.after(i, seen()));
        const object = await finishMutation(attributes.request, { view, tree }, reader);
        attributes = new VersionedAttributes({ ...first.request, object }, reader);
        await attributes.convertTo(view);
      }
    }
    return attributes.request.object;
  } catch (error) {
    if (policy.spec?.failurePolicy === "Ignore") return first.request.object;
    const by = `policy '${policy.metadata.name}' with binding '${binding.metadata.name}'`;
    const message = `${by} denied request: ${errorText(error)}`;
    const details = { ...detailsOf(kind, first.name), causes: [{ message }] };
    throw new NonRetryableRefusal("Invalid", message, details, { code: 403 });
  }
}
