/** One watch stream to a member, without a client's retries. It keeps all responses in their order. */
import { encodeUtf8, prefixEnd } from "@sagong/base";
import { EventType, WatchCreateRequest, type WatchResponse } from "@sagong/kv/client";
import { WatchProgressRequest, type WatchRequest, WatchService } from "@sagong/kv/testing";
import type { DuplexCall } from "@sagong/rpc";
import type { Machine } from "../../src/member/machine.ts";

export class WatchStream {
  readonly responses: WatchResponse[] = [];
  /** The error that has ended the stream. */
  failure: unknown;
  readonly #call: DuplexCall<WatchRequest, WatchResponse>;

  /** Responses stay in flight until `read()` is called. */
  constructor(member: Machine) {
    this.#call = member.channel("watcher").duplex(WatchService.methods.watch);
  }

  read(): this {
    const collect = async (): Promise<void> => {
      for await (const response of this.#call.responses) this.responses.push(response);
    };
    collect().catch((error: unknown) => (this.failure = error));
    return this;
  }

  /** Watches all keys that begin with "key". Watches get the ids 0, 1, 2 and so on. */
  watch(options: Partial<WatchCreateRequest> = {}): Promise<void> {
    const key = encodeUtf8("key");
    const value = WatchCreateRequest.create({ key, rangeEnd: prefixEnd(key), ...options });
    return this.#call.send({ requestUnion: { kind: "createRequest", value } });
  }

  requestProgress(): Promise<void> {
    const value = WatchProgressRequest.create();
    return this.#call.send({ requestUnion: { kind: "progressRequest", value } });
  }

  /** The events of one watch, such as "put 7" and "delete 8". */
  events(id = 0): readonly string[] {
    return this.responses
      .filter(({ watchId }) => watchId === id)
      .flatMap(({ events }) => events)
      .map(({ type, kv }) => `${type === EventType.DELETE ? "delete" : "put"} ${kv?.modRevision}`);
  }

  /** The revisions of the progress notifications. */
  get progress(): readonly number[] {
    return this.responses.filter(isProgress).map(({ header }) => header?.revision ?? 0);
  }
}

export function isProgress({ events, created, canceled }: WatchResponse): boolean {
  return events.length === 0 && !created && !canceled;
}

/** The events that writes with these revisions cause. */
export function putEvents(revisions: readonly number[]): readonly string[] {
  return revisions.map((revision) => `put ${revision}`);
}
