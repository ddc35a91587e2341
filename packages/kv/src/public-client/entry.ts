/** A key and its value as programs see them, with text instead of etcd's bytes. */
import { decodeUtf8 } from "@sagong/base";
import type { KeyValue } from "../client/index.ts";
import type { Codec } from "./codec.ts";

/** A key with its value and metadata, at one revision of the store. */
export interface Entry<Value = string> {
  readonly key: string;
  /** The value as text (UTF-8), or as decoded by the client's codec. */
  readonly value: Value;
  /** The stored bytes of the value. */
  readonly bytes: Uint8Array;
  /** Number of writes since the key was created: 1 for a new key. */
  readonly version: number;
  /** Store revision at which the key was created. */
  readonly createRevision: number;
  /** Store revision of the last write to the key. */
  readonly modRevision: number;
  /** Id of the lease that the key is attached to. */
  readonly lease: bigint | undefined;
}

export function entryOf<Value>(pair: KeyValue, codec: Codec<Value>): Entry<Value> {
  const key = decodeUtf8(pair.key);
  let value: Value;
  try {
    value = codec.decode(pair.value);
  } catch (error) {
    if (!(error instanceof SyntaxError)) throw error;
    throw new SyntaxError(`${error.message} (key ${JSON.stringify(key)})`, { cause: error });
  }
  return {
    key,
    value,
    bytes: pair.value,
    version: pair.version,
    createRevision: pair.createRevision,
    modRevision: pair.modRevision,
    lease: pair.lease === 0n ? undefined : pair.lease,
  };
}
