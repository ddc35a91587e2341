/**
 * Conditions of a CustomResourceDefinition: for example, whether its names are accepted and whether
 * it is served.
 */
import type {
  CustomResourceDefinition,
  CustomResourceDefinitionCondition,
} from "../../gen/apiextensions-v1.ts";

export type DefinitionConditionType =
  | "Established"
  | "KubernetesAPIApprovalPolicyConformant"
  | "NamesAccepted"
  | "NonStructuralSchema"
  | "StorageMigrating"
  | "Terminating";

export interface DefinitionCondition extends Pick<
  CustomResourceDefinitionCondition,
  "message" | "reason"
> {
  readonly type: DefinitionConditionType;
  readonly status: "False" | "True" | "Unknown";
}

export function definitionCondition(
  { status }: CustomResourceDefinition,
  type: DefinitionConditionType,
): CustomResourceDefinitionCondition | undefined {
  return status?.conditions?.find((one) => one.type === type);
}

export function isConditionTrue(
  definition: CustomResourceDefinition,
  type: DefinitionConditionType,
): boolean {
  return definitionCondition(definition, type)?.status === "True";
}

/**
 * Replaces conditions of the same types. `lastTransitionTime` changes only if a condition's status
 * changes.
 */
export function withConditions(
  definition: CustomResourceDefinition,
  conditions: readonly DefinitionCondition[],
  nowText: string,
): CustomResourceDefinition {
  const before = definition.status?.conditions ?? [];
  const now = conditions.map((condition) => {
    const known = before.find(({ type }) => type === condition.type);
    const isSame = known?.status === condition.status;
    return { lastTransitionTime: isSame ? known.lastTransitionTime : nowText, ...condition };
  });
  const kept = before.map((one) => now.find(({ type }) => type === one.type) ?? one);
  const added = now.filter(({ type }) => !before.some((one) => one.type === type));
  return { ...definition, status: { ...definition.status, conditions: [...kept, ...added] } };
}
