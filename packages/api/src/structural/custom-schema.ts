/** The schema of one version of a custom resource, compiled once. Prunes, completes and validates objects. */
import type { KubeObject } from "../resource.ts";
import type { TypeFacts } from "../schema/schema.ts";
import type { Steps } from "../steps.ts";
import type { FieldErrors } from "../validation/field-errors.ts";
import { fillDefaults } from "./fill-defaults.ts";
import type { JSONSchemaProps } from "./json-schema-props.ts";
import { schemaRules } from "./load-schema-rules.ts";
import type { ObjectRules } from "./object-rules.ts";
import { prune } from "./prune.ts";
import { type CustomKind, schemaTypes } from "./type-tables.ts";
import { structuralNode } from "./structural-node.ts";

export interface CustomSchema {
  /**
   * Removes fields that the schema does not have. `unknown` lists their paths, for strict
   * validation and warnings.
   */
  prune(object: KubeObject): { readonly object: KubeObject; readonly unknown: readonly string[] };
  fillDefaults(object: KubeObject): KubeObject;
  /**
   * Checks types, formats, ranges, lists, embedded objects and `x-kubernetes-validations`. In an
   * update, `before` is the stored object. Transition rules compare against `before`, and errors
   * that it already had do not block the update. Call `loadSchemaRules()` first. Nothing is checked
   * until the steps are run.
   */
  validate(object: KubeObject, before: KubeObject | undefined, errors: FieldErrors): Steps;
  /** Type tables in the form of `api/schema/schema.ts`, for server-side apply, patches and OpenAPI. */
  readonly types: Readonly<Record<string, TypeFacts>>;
  readonly rootType: string;
}

/** Compiles a schema. `checkCustomSchema()` must have accepted it. */
export function compileCustomSchema(props: JSONSchemaProps, kind: CustomKind): CustomSchema {
  const root = structuralNode(props);
  let rules: ObjectRules | undefined;
  return {
    ...schemaTypes(root, kind),
    prune: (object) => {
      const { value, unknown } = prune(object, root);
      return { object: value as KubeObject, unknown }; // Pruning keeps the metadata.
    },
    fillDefaults: (object) => fillDefaults(object, root) as KubeObject, // Defaults only add fields.
    validate: (object, before, errors) => {
      // Compiled on the first write, because a server never writes most of its kinds.
      rules ??= new (schemaRules().ObjectRules)(root);
      return rules.check(object, before, errors);
    },
  };
}
