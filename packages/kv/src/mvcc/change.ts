import { EventType, KeyValue } from "../gen/kv.ts";
import type { Event } from "../gen/kv.ts";
import type { VersionLocation } from "./version-log.ts";

/** A change as watchers receive it. */
export interface Change {
  readonly key: string;
  /** An `EventType`. */
  readonly type: number;
  /** The revision of the transaction. */
  readonly revision: number;
  /** The wire form of the pair, as it is stored in the database. */
  readonly bytes: Uint8Array;
  /** Approximate length of `bytes`. It is read for every change, even if nobody needs the bytes. */
  readonly byteLength: number;
  readonly event: Event;
}

/** A change as it was written. Watchers get its bytes. Only tests decode them. */
export class StoredChange implements Change {
  readonly key: string;
  readonly type: number;
  readonly revision: number;
  readonly #source: VersionLocation["source"];
  readonly #position: number;

  constructor(
    key: string,
    { type, revision }: { readonly type: number; readonly revision: number },
    place: VersionLocation,
  ) {
    this.key = key;
    this.type = type;
    this.revision = revision;
    this.#source = place.source;
    this.#position = place.position;
  }

  /** Not kept, because a view takes more heap than the change itself. */
  get bytes(): Uint8Array {
    return this.#source.at(this.#position);
  }

  get byteLength(): number {
    return this.#source.byteLength / this.#source.count;
  }

  get event(): Event {
    return { type: this.type, kv: KeyValue.decode(this.bytes), prevKv: undefined };
  }
}

/** The record of a deletion has version 0. */
export function changeType(version: number): number {
  return version === 0 ? EventType.DELETE : EventType.PUT;
}
