/**
 * Checks an object against all rules of its schema, in Kubernetes' order
 * (pkg/registry/customresource/strategy.go).
 */
import type { KubeObject } from "../resource.ts";
import type { Steps } from "../steps.ts";
import { FieldErrors } from "../validation/field-errors.ts";
import { checkEmbeddedObjects } from "./embedded-objects.ts";
import type { StructuralNode } from "./structural-node.ts";
import { checkUniqueItems } from "./unique-items.ts";
import { ValidationRules } from "./cel-validation-rules.ts";
import { checkValue, ValueRules } from "./value-rules.ts";

export class ObjectRules {
  readonly #root: StructuralNode;
  readonly #values: ValueRules;
  readonly #rules: ValidationRules;

  constructor(root: StructuralNode) {
    this.#root = root;
    this.#values = new ValueRules(root.props);
    this.#rules = new ValidationRules(root);
  }

  *check(object: KubeObject, before: KubeObject | undefined, errors: FieldErrors): Steps {
    const was = before && { value: before };
    for (const error of checkValue(object, this.#values, { path: "", before: was }).errors)
      error.addTo(errors);
    yield;
    checkEmbeddedObjects(object, this.#root, { path: "", errors });
    yield* checkLists(object, before, { root: this.#root, errors });
    if (this.#rules.isEmpty) return;
    if (errors.causes.some(({ reason = "" }) => BLOCKING.has(reason)))
      errors.invalid("<nil>", null, UNCHECKED);
    else yield* this.#rules.checkInSteps({ now: object, before }, errors);
  }
}

/** Errors of these types cause the validation rules to be skipped. */
const BLOCKING: ReadonlySet<string> = new Set([
  "FieldValueNotSupported",
  "FieldValueRequired",
  "FieldValueTooLong",
  "FieldValueTooMany",
  "FieldValueTypeInvalid",
]);
const UNCHECKED =
  "some validation rules were not checked because the object was invalid; correct the existing errors to complete validation";

/** Checks lists for duplicates. An update is not checked if the stored object already has duplicates. */
function* checkLists(
  object: KubeObject,
  before: KubeObject | undefined,
  { root, errors }: { readonly root: StructuralNode; readonly errors: FieldErrors },
): Steps {
  const known = new FieldErrors();
  if (before) checkUniqueItems(before, root, { path: "", errors: known });
  yield;
  if (known.causes.length === 0) checkUniqueItems(object, root, { path: "", errors });
  yield;
}
