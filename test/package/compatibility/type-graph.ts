/** The public types of a version, as data that can be stored and compared. */

/** A string is a primitive, a literal, a type of the platform, or `#Name` for an entry of `shapes`. */
export type TypeNode =
  | string
  | { readonly union: readonly TypeNode[] }
  /** An array, a tuple, or a generic type of the platform such as `Promise`. */
  | { readonly generic: string; readonly of: readonly TypeNode[] };

export interface SignatureNode {
  readonly parameters: readonly TypeNode[];
  /** The number of arguments that a call needs. */
  readonly required: number;
  readonly result: TypeNode;
}

/** An object, a function or a class. */
export interface Shape {
  /** The name of an optional member ends with `?`. `[string]` stands for all other names. */
  readonly members?: Readonly<Record<string, TypeNode>>;
  readonly calls?: readonly SignatureNode[];
  readonly constructs?: readonly SignatureNode[];
}

export interface TypeGraph {
  /** Keys such as `sagong/client value connectStore` or `sagong type Cluster`. */
  readonly exports: Readonly<Record<string, TypeNode>>;
  readonly shapes: Readonly<Record<string, Shape>>;
}

/** A type that the compiler computes from the caller's type arguments. It is not compared. */
export const COMPUTED = "computed";
