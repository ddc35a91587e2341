/**
 * Validates an object against the rules of its kind and its types. Objects from older releases may
 * break newer rules. An update is accepted if it leaves the invalid part unchanged, so such objects
 * can still be labelled, repaired and deleted.
 */
import type { StatusCause } from "../gen/meta-v1.ts";
import type { KindDefinition, KindValidationRules } from "../kinds/kind-definition.ts";
import { storedTypeName } from "../kinds/stored-type.ts";
import type { KubeObject } from "../resource.ts";
import type { Schema } from "../schema/schema.ts";
import { checkTypes } from "../types/built-in-types.ts";
import { FieldErrors } from "../validation/field-errors.ts";
import { validateMeta, validateMetaUpdate } from "../validation/validate-meta.ts";

interface ValidationInput {
  readonly kind: KindDefinition;
  readonly schema: Schema;
  /** The object in its stored form. */
  readonly object: KubeObject;
}

export function validateCreate(validated: ValidationInput): readonly StatusCause[] {
  const { kind, object } = validated;
  const errors = new FieldErrors();
  validateCommonRules(validated, errors);
  kind.rules.create(object, errors);
  return errors.causes;
}

export function validateUpdate(
  validated: ValidationInput & {
    readonly before: KubeObject;
    /** Default: the rules of the kind. */
    readonly rules?: Pick<KindValidationRules<KubeObject>, "update">;
  },
): readonly StatusCause[] {
  const { kind, object, before, rules = kind.rules } = validated;
  const errors = new FieldErrors();
  validateMetaUpdate(object.metadata, before.metadata, errors);
  rules.update(object, before, errors);
  const held = newErrors(validated, before, validateCommonRules);
  return [...errors.causes, ...held];
}

export function validateStatus(
  validated: ValidationInput & {
    readonly before: KubeObject;
    /** Default: the rules of the kind. */
    readonly rules?: Pick<KindValidationRules<KubeObject>, "status">;
  },
): readonly StatusCause[] {
  const { kind, object, before, rules = kind.rules } = validated;
  const errors = new FieldErrors();
  validateMetaUpdate(object.metadata, before.metadata, errors);
  rules.status(object, before, errors);
  return [...newErrors(validated, before, validateMetadata), ...errors.causes];
}

/** The errors that the object did not have before. */
function newErrors(
  now: ValidationInput,
  before: KubeObject,
  validate: (validated: ValidationInput, errors: FieldErrors) => void,
): readonly StatusCause[] {
  const errors = new FieldErrors();
  validate(now, errors);
  if (errors.causes.length === 0) return errors.causes;
  const known = new FieldErrors();
  validate({ ...now, object: before }, known);
  const textOf = ({ field, message }: StatusCause): string => `${field}: ${message}`;
  const texts = new Set(known.causes.map(textOf));
  return errors.causes.filter((cause) => !texts.has(textOf(cause)));
}

function validateCommonRules(validated: ValidationInput, errors: FieldErrors): void {
  const { kind, schema, object } = validated;
  validateMetadata(validated, errors);
  kind.rules.always(object, errors);
  const typeName = storedTypeName(schema, kind);
  if (typeName !== undefined) checkTypes({ schema, typeName, object }, errors);
}

function validateMetadata({ kind, object }: ValidationInput, errors: FieldErrors): void {
  const { namespaced, rules } = kind;
  const { nameForm, anyFinalizer } = rules;
  validateMeta(object.metadata, errors, { namespaced, nameForm, anyFinalizer });
}
