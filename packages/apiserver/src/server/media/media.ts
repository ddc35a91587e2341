/**
 * Responses in one media type, composed of parts. An object is encoded once for all clients
 * (`CachedObject`), and the bytes are used in single responses, lists and watch events.
 */
import type { ObjectType } from "@sagong/api/codec";

export type Tree = Readonly<Record<string, unknown>>;

/** Chunks of bytes that are sent in this order. */
export type Parts = readonly Uint8Array[];

/** An empty part that lets other requests run before the next part. */
export const TURN: Uint8Array = new Uint8Array(0);

export interface ListParts {
  readonly type: ObjectType;
  /** All fields except `kind`, `apiVersion` and `items`. */
  readonly head: Tree;
  /** Name of the list field: `items`, or `rows` for a Table. */
  readonly itemsName: string;
  /** Returns the encoded items. Called again for each use. */
  readonly items: () => Iterable<Uint8Array>;
  /** Kind and apiVersion of the items. Undefined for most lists, whose items omit them. */
  readonly itemType?: ObjectType | undefined;
}

export interface Media {
  readonly contentType: string;
  /** Format of the bytes from `body()`. Media with the same `bodyName` can share these bytes. */
  readonly bodyName: "json" | "protobuf";
  /** Encodes a value without its kind and apiVersion. */
  body(type: ObjectType, value: Tree): Uint8Array;
  /** Adds kind and apiVersion to an encoded value. */
  object(type: ObjectType, body: Uint8Array): Iterable<Uint8Array>;
  /** Encodes a list in parts of about one item each, which are created on demand. */
  list(list: ListParts): Iterable<Uint8Array>;
}

/** A media type that also supports watches. */
export interface StreamMedia extends Media {
  readonly streamContentType: string;
  event(type: string, object: Iterable<Uint8Array>): Parts;
}
