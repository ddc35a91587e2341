import { encodeUtf8 } from "@sagong/base";
import { realClock } from "@sagong/base/real";
import {
  type CallOptions,
  type Channel,
  createMemoryChannel,
  RpcError,
  StatusCode,
} from "@sagong/rpc";
import { expect, it } from "vitest";
import {
  AuthService,
  KvService,
  RangeRequest,
  RangeResponse,
  WatchResponse,
  WatchService,
} from "../gen/rpc.ts";
import { UserChannel } from "./user-channel.ts";

const USER = { name: "alice", password: "wonder" };

/** A mock store that issues the tokens `t1`, `t2`, …. Only the latest one is valid. */
function mockStore({ isOn = true } = {}) {
  const tokens: (string | undefined)[] = [];
  let logins = 0;
  const channel = createMemoryChannel([], { clock: realClock() });
  const unary = async (
    method: { readonly path: string },
    _request: unknown,
    options: CallOptions = {},
  ): Promise<unknown> => {
    if (method.path === AuthService.methods.authenticate.path) {
      if (!isOn) {
        const text = "etcdserver: authentication is not enabled";
        throw new RpcError(StatusCode.failedPrecondition, text);
      }
      return { header: undefined, token: `t${++logins}` };
    }
    const token = options.metadata?.["token"];
    tokens.push(token);
    if (isOn && token !== `t${logins}`) {
      throw new RpcError(StatusCode.unauthenticated, "etcdserver: invalid auth token");
    }
    return RangeResponse.create();
  };
  return {
    channel: Object.assign(channel, { unary }) as Channel,
    tokens,
    expire: () => void logins++,
  };
}

const get = (channel: Channel): Promise<RangeResponse> =>
  channel.unary(KvService.methods.range, RangeRequest.create({ key: encodeUtf8("a") }));

it("logs in on the first call, and again when its token is no longer valid", async () => {
  const { channel, tokens, expire } = mockStore();
  const alice = new UserChannel(channel, USER);
  await Promise.all([get(alice), get(alice)]);
  expire();
  await get(alice);
  expect(tokens).toEqual(["t1", "t1", "t1", "t3"]);
});

it("sends no token if auth is disabled", async () => {
  const { channel, tokens } = mockStore({ isOn: false });
  await get(new UserChannel(channel, USER));
  expect(tokens).toEqual([undefined]);
});

it("reopens a watch whose token has expired, although etcd 3.4 reports 'permission denied'", async () => {
  const { channel, expire } = mockStore();
  const tokens: (string | undefined)[] = [];
  const duplex = (_method: unknown, { metadata }: CallOptions) => {
    tokens.push(metadata?.["token"]);
    const cancelReason = "etcdserver: permission denied";
    const refusal = WatchResponse.create({ created: true, canceled: true, cancelReason });
    const responses = (async function* () {
      yield refusal;
    })();
    return { send: async () => {}, end: () => {}, cancel: () => {}, responses };
  };
  const alice = new UserChannel(Object.assign(channel, { duplex }) as Channel, USER);
  await get(alice);
  expire();
  const watch = async () => {
    const { responses } = alice.duplex(WatchService.methods.watch);
    return (await responses[Symbol.asyncIterator]().next()).value;
  };
  await expect(watch()).rejects.toMatchObject({ code: StatusCode.unavailable });
  expect(await watch()).toMatchObject({ canceled: true }); // With a new token it is one.
  expect(tokens).toEqual(["t1", "t3"]);
});
