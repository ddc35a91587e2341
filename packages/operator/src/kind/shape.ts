/**
 * The syntax in which authors declare a kind's fields, and the TypeScript types derived from it.
 */

/** Types without further rules. `object` accepts any fields. */
interface SimpleTypes {
  readonly string: string;
  readonly integer: number;
  readonly number: number;
  readonly boolean: boolean;
  readonly object: Readonly<Record<string, unknown>>;
  /** For example a port: `80` or `"http"`. */
  readonly "int-or-string": number | string;
}

type TypeName = keyof SimpleTypes;

/** A rule in Kubernetes' Common Expression Language (CEL). `self` is the field's value, `oldSelf` the previous one. */
export interface Rule {
  /** For example `self.min <= self.max`. */
  readonly rule: string;
  readonly message?: string | undefined;
}

interface CommonFieldOptions<T> {
  /**
   * Whether the field may be omitted. A field with a default may be omitted too, but a controller
   * always sees a value for it.
   */
  readonly optional?: boolean | undefined;
  readonly default?: T | undefined;
  readonly description?: string | undefined;
  readonly rules?: readonly Rule[] | undefined;
  /** The field cannot change after the object's creation. */
  readonly immutable?: boolean | undefined;
}

interface TextField extends CommonFieldOptions<string> {
  readonly type: "string";
  readonly enum?: readonly string[] | undefined;
  readonly pattern?: string | undefined;
  readonly format?: string | undefined;
  readonly minLength?: number | undefined;
  readonly maxLength?: number | undefined;
}

interface NumberField extends CommonFieldOptions<number> {
  readonly type: "integer" | "number";
  readonly enum?: readonly number[] | undefined;
  readonly minimum?: number | undefined;
  readonly maximum?: number | undefined;
  readonly multipleOf?: number | undefined;
}

interface OtherField extends CommonFieldOptions<unknown> {
  readonly type: "boolean" | "int-or-string" | "object";
}

interface ListField extends CommonFieldOptions<readonly unknown[]> {
  readonly type: "array";
  readonly items: Field;
  readonly minItems?: number | undefined;
  readonly maxItems?: number | undefined;
  /** Fields that identify an item. Server-side apply then merges lists instead of replacing them. */
  readonly keys?: readonly string[] | undefined;
}

interface ObjectField extends CommonFieldOptions<object> {
  readonly type: "object";
  readonly properties: Shape;
}

interface MapField extends CommonFieldOptions<object> {
  readonly type: "object";
  /** Describes each value in the map. The keys are strings. */
  readonly additionalProperties: Field;
  readonly minProperties?: number | undefined;
  readonly maxProperties?: number | undefined;
}

/** The JSON schema of a field, with the rules of its type. */
export type FieldSchema = TextField | NumberField | ListField | ObjectField | MapField | OtherField;

/**
 * A field declaration: either a JSON schema, or a type name with `?` appended if the field is
 * optional.
 */
export type Field = TypeName | `${TypeName}?` | FieldSchema;

/** Fields of an object by name: `{ title: "string", replicas: { type: "integer", default: 1 } }`. */
export interface Shape {
  readonly [name: string]: Field;
}

/** The TypeScript type of a field's value. */
export type ValueOf<F> = F extends TypeName
  ? SimpleTypes[F]
  : F extends `${infer Name extends TypeName}?`
    ? SimpleTypes[Name]
    : F extends { readonly enum: readonly (infer Choice)[] }
      ? Choice
      : F extends { readonly items: infer Item }
        ? readonly ValueOf<Item>[]
        : F extends { readonly properties: infer Properties }
          ? ObjectOf<Properties>
          : F extends { readonly additionalProperties: infer Value }
            ? Readonly<Record<string, ValueOf<Value>>>
            : F extends { readonly type: infer Name extends TypeName }
              ? SimpleTypes[Name]
              : unknown;

type OptionalNames<S> = {
  [Name in keyof S]: S[Name] extends `${string}?` | { readonly optional: true } ? Name : never;
}[keyof S];

/** The TypeScript type of an object with these fields. */
export type ObjectOf<S> = {
  readonly [Name in Exclude<keyof S, OptionalNames<S>>]: ValueOf<S[Name]>;
} & { readonly [Name in OptionalNames<S>]?: ValueOf<S[Name]> | undefined };
