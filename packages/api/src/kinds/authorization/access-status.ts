/** The status of an access review, shared by all review kinds. Pure. */
import type { Authorizer, Decision } from "../../access/authorizer.ts";
import type {
  NonResourceAttributes,
  ResourceAttributes,
  SubjectAccessReviewStatus,
} from "../../gen/authorization-v1.ts";
import type { Given } from "../../resource.ts";
import type { AccessAttributes, User } from "../../user.ts";
import type { FieldErrors } from "../../validation/field-errors.ts";

/** The access that a review asks about. Exactly one of the fields must be set. */
export interface ReviewAttributes {
  readonly resourceAttributes?: Given<ResourceAttributes> | undefined;
  readonly nonResourceAttributes?: Given<NonResourceAttributes> | undefined;
}

export async function accessStatus(
  user: User,
  asked: ReviewAttributes,
  authorizer: Authorizer,
): Promise<SubjectAccessReviewStatus> {
  const { verdict, reason }: Decision = await authorizer.decide(user, attributesOf(asked));
  return {
    allowed: verdict === "allow",
    ...(verdict === "deny" ? { denied: true } : {}),
    ...(reason === "" ? {} : { reason }),
  };
}

function attributesOf({
  resourceAttributes,
  nonResourceAttributes,
}: ReviewAttributes): AccessAttributes {
  if (nonResourceAttributes) {
    const { verb = "", path = "" } = nonResourceAttributes;
    return { verb, path, group: "", resource: "" };
  }
  const { resource = "", subresource = "", ...rest } = resourceAttributes ?? {};
  const { verb = "", group = "", version, namespace, name } = rest;
  const part = subresource === "" ? resource : `${resource}/${subresource}`;
  return { verb, group, version, resource: part, namespace, name };
}

/** Validates the access that a review asks about. `spec` may be missing. */
export function checkReviewAttributes(
  spec: ReviewAttributes | undefined,
  errors: FieldErrors,
): void {
  const { resourceAttributes, nonResourceAttributes } = spec ?? {};
  if (resourceAttributes && nonResourceAttributes) {
    const why = "cannot be specified in combination with resourceAttributes";
    errors.invalid("spec.nonResourceAttributes", nonResourceAttributes, why);
  }
  if (!resourceAttributes && !nonResourceAttributes) {
    const why = "exactly one of nonResourceAttributes or resourceAttributes must be specified";
    errors.invalid("spec.resourceAttributes", undefined, why);
  }
}
