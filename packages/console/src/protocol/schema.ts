/** Messages about the fields that objects of a type can have. */

/** The path segment for a list item. All other segments are field names. */
export const ITEM = "[]";

export interface FieldQuery {
  /** Type as for kubectl: `deployments.apps`. */
  readonly type: string;
  /** Path to a map or a value: `["spec", "containers", "[]"]`. */
  readonly path: readonly string[];
}

/** Values that a field can have, as YAML. The list is empty if any value of its type is allowed. */
export type AllowedValues = readonly string[];

export interface FieldList {
  readonly fields: readonly FieldHelp[];
  /** Describes the entries of a map with arbitrary keys, such as labels. */
  readonly anyField?: FieldHelp | undefined;
  /** The allowed values of the path itself. */
  readonly values: AllowedValues;
}

export interface FieldHelp {
  /** Empty if the field can have any name. */
  readonly name: string;
  /** Type in Go's notation, as in `sagong explain`: `[]Container`. */
  readonly type: string;
  readonly form: "value" | "map" | "list";
  readonly isRequired: boolean;
  readonly description?: string | undefined;
  readonly values: AllowedValues;
}
