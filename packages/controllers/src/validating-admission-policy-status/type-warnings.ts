/**
 * Checks the types in a policy's expressions against the kinds that the policy applies to. Errors
 * are only warnings, because objects of any version may arrive (k8s.io/apiserver,
 * plugin/policy/validating/typechecking.go). Pure, but slow to load, because it needs CEL.
 */
import { apiVersionOf } from "@sagong/api";
import {
  compile,
  compileVariables,
  schemaTypes,
  structType,
  createWriteEnvironment,
} from "@sagong/api/cel";
import type {
  ExpressionWarning,
  ValidatingAdmissionPolicy,
} from "@sagong/api/gen/admissionregistration-v1";
import type { ResourceFacts, Schema } from "@sagong/api/schema";

const MAX_KINDS = 10;

export function typeWarnings(
  { spec = {} }: ValidatingAdmissionPolicy,
  schema: Schema,
): readonly ExpressionWarning[] {
  const kinds = kindsOf(spec.matchConstraints, schema);
  const types = schemaTypes(schema);
  const hasParams = spec.paramKind !== undefined;
  const environments = kinds.map((kind) => {
    const object = structType(schema.typeNameOf(kind) ?? "");
    const base = createWriteEnvironment({ hasParams, object, types });
    return { kind, environment: compileVariables(base, spec.variables ?? []).environment };
  });
  return (spec.validations ?? []).flatMap((validation, i) =>
    (["expression", "messageExpression"] as const).flatMap((field) => {
      const text = validation[field];
      const errors = environments.flatMap(({ kind, environment }) => {
        const compiled = text ? compile(text, environment) : undefined;
        if (!compiled || !("error" in compiled)) return [];
        return `${apiVersionOf(kind)}, Kind=${kind.kind}: ${compiled.error}\n`;
      });
      const fieldRef = `spec.validations[${i}].${field}`;
      return errors.length === 0 ? [] : { fieldRef, warning: errors.join("\n") };
    }),
  );
}

/** The kinds that the policy's rules name exactly, without wildcards. */
function kindsOf(
  match: NonNullable<ValidatingAdmissionPolicy["spec"]>["matchConstraints"],
  schema: Schema,
): readonly ResourceFacts[] {
  const isNamed = (names: readonly string[] = [], name: string): boolean =>
    names.includes(name) && !names.includes("*");
  const { resourceRules = [] } = match ?? {};
  const found = schema.facts.resources.filter(
    ({ group, version, resource, subresource }) =>
      subresource === undefined &&
      resourceRules.some(
        ({ apiGroups, apiVersions, resources = [] }) =>
          isNamed(apiGroups, group) &&
          isNamed(apiVersions, version) &&
          resources.includes(resource),
      ),
  );
  return found.slice(0, MAX_KINDS);
}
