/** A channel whose key-value calls and watches stay below a prefix, which the caller never sees. */
import { KeyPrefixer, type WatchRequest, type WatchResponse } from "@sagong/kv/client";
import { KvService, WatchService } from "@sagong/kv/testing";
import type { Channel, DuplexCall } from "@sagong/rpc";

type WatchCall = DuplexCall<WatchRequest, WatchResponse>;
type Conversion = readonly [add: (request: never) => unknown, strip: (response: never) => unknown];

/** Requests must be messages, not encoded bytes. */
export function prefixedChannel(channel: Channel, prefix: Uint8Array): Channel {
  const names = new KeyPrefixer(prefix);
  const { range, put, deleteRange, txn } = KvService.methods;
  const conversions = new Map<unknown, Conversion>([
    [range, [(one) => names.range(one), (one) => names.stripRangeResponse(one)]],
    [put, [(one) => names.put(one), (one) => names.stripPutResponse(one)]],
    [deleteRange, [(one) => names.range(one), (one) => names.stripDeleteResponse(one)]],
    [txn, [(one) => names.txn(one), (one) => names.stripTxnResponse(one)]],
  ]);
  // The casts hold because a method determines the types of its messages.
  return {
    unary: async (method, request, options) => {
      const [add, strip] = conversions.get(method) ?? [];
      if (!add || !strip) return channel.unary(method, request, options);
      const response = await channel.unary(method, add(request as never) as never, options);
      return strip(response as never) as never;
    },
    duplex: (method, options) => {
      const { watch } = WatchService.methods;
      if (!Object.is(method, watch)) return channel.duplex(method, options);
      return prefixedWatch(channel.duplex(watch, options), names) as never;
    },
    serverStream: (...args) => channel.serverStream(...args),
    clientStream: (...args) => channel.clientStream(...args),
    close: () => channel.close(),
  };
}

function prefixedWatch(call: WatchCall, names: KeyPrefixer): WatchCall {
  async function* responses(): AsyncGenerator<WatchResponse> {
    for await (const response of call.responses) {
      yield { ...response, events: response.events.map((event) => names.stripEvent(event)) };
    }
  }
  return {
    send: (request) => {
      const union = "requestUnion" in request ? request.requestUnion : undefined;
      if (union?.kind !== "createRequest") return call.send(request);
      return call.send({ requestUnion: { ...union, value: names.range(union.value) } });
    },
    end: () => call.end(),
    cancel: () => call.cancel(),
    responses: responses(),
  };
}
