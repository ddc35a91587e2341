import { implement, type ServerCall } from "@sagong/rpc";
import { describe, expect, it } from "vitest";
import { StoreError } from "../errors/store-error.ts";
import {
  KvService,
  RangeRequest,
  RangeResponse,
  type WatchRequest,
  WatchService,
} from "../gen/rpc.ts";
import { gateCalls } from "./gate-calls.ts";

function setup() {
  const state = { isOpen: false, served: 0 };
  let settle: { open: () => void; refuse: (error: unknown) => void } | undefined;
  const opened = new Promise<void>((open, refuse) => {
    settle = { open, refuse };
  });
  opened.catch(() => {});
  const gate = {
    get isOpen() {
      return state.isOpen;
    },
    opened,
  };
  const kv = gateCalls(
    implement(KvService, {
      range: () => {
        state.served++;
        return RangeResponse.create();
      },
    }),
    gate,
  );
  const watch = gateCalls(
    implement(WatchService, {
      async *watch() {
        state.served++;
        yield* [];
      },
    }),
    gate,
  );
  const call: ServerCall = { signal: new AbortController().signal, metadata: {}, peer: "test" };
  return {
    state,
    open: () => {
      state.isOpen = true;
      settle?.open();
    },
    refuse: () => settle?.refuse(new StoreError("noLeader")),
    range: async () => {
      const handler = kv.handlers["range"] as (request: unknown, of: ServerCall) => unknown;
      return await handler(RangeRequest.create(), call);
    },
    watch: async () => {
      const handler = watch.handlers["watch"] as (
        requests: AsyncIterable<WatchRequest>,
        of: ServerCall,
      ) => AsyncIterable<unknown>;
      for await (const _event of handler((async function* () {})(), call)) return;
    },
  };
}

describe("gateCalls()", () => {
  it("serves waiting calls when the gate opens, and later calls at once", async () => {
    const { state, open, range, watch } = setup();
    const waiting = [range(), watch()];
    await Promise.resolve();
    expect(state.served).toBe(0);
    open();
    await Promise.all(waiting);
    await range();
    expect(state.served).toBe(3);
  });

  it("rejects waiting calls after a timeout", async () => {
    const { state, refuse, range, watch } = setup();
    refuse();
    await expect(range()).rejects.toThrow("etcdserver: no leader");
    await expect(watch()).rejects.toThrow("etcdserver: no leader");
    expect(state.served).toBe(0);
  });
});
