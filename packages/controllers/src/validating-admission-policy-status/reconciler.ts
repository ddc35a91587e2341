/** Writes type errors in the expressions of ValidatingAdmissionPolicies to their status. */
import { type Stored } from "@sagong/api";
import { type ValidatingAdmissionPolicy } from "@sagong/api/gen/admissionregistration-v1";
import { VALIDATING_ADMISSION_POLICY } from "@sagong/api/kinds";
import { type ControllerContext, ObjectController } from "@sagong/client/controller";
import { findPolicyKinds } from "./find-kinds.ts";

export class PolicyStatusController extends ObjectController<ValidatingAdmissionPolicy> {
  readonly name: string = "validatingadmissionpolicy-status";

  constructor(shared: ControllerContext) {
    const context = shared.as("validatingadmissionpolicy-status-controller");
    super(context, context.informer(VALIDATING_ADMISSION_POLICY));
  }

  protected async reconcileObject(policy: Stored<ValidatingAdmissionPolicy>): Promise<void> {
    const { name, generation, uid } = policy.metadata;
    if (policy.status?.observedGeneration === generation) return;
    // Loaded on demand: these modules take long to load, and few clusters have a policy.
    const [{ typeWarnings }, { loadSchema }] = await Promise.all([
      import("./type-warnings.ts"),
      import("@sagong/api/load-schema"),
    ]);
    const schema = loadSchema();
    const kinds = await findPolicyKinds(policy, { schema, client: this.context.client });
    const found = typeWarnings(policy, kinds, schema);
    const typeChecking = found.length === 0 ? {} : { expressionWarnings: found };
    const patch = { metadata: { uid }, status: { observedGeneration: generation, typeChecking } };
    const options = { type: "merge", subresource: "status" } as const;
    await this.context.client.patch(VALIDATING_ADMISSION_POLICY, { name }, patch, options);
  }
}
