import { realClock } from "@sagong/base/real";
import { describe, expect, it } from "vitest";
import type { Channel } from "../channel.ts";
import { HealthCheckRequest } from "../gen/health.ts";
import { RpcError, StatusCode } from "../status.ts";
import { channelSuite } from "../testing/channel-suite.ts";
import { EchoService } from "../testing/echo-service.ts";
import { createMemoryChannel } from "./memory-channel.ts";
import { createSwitchedChannel } from "./switched-channel.ts";

channelSuite("createSwitchedChannel()", async (services) => {
  const behind = createMemoryChannel(services, { clock: realClock() });
  return { channel: createSwitchedChannel(() => behind), close: () => behind.close() };
});

describe("createSwitchedChannel()", () => {
  it("fails every call type with the given reason while it has no target channel", async () => {
    const reason = new RpcError(StatusCode.unavailable, "it has stopped");
    const channel: Channel = createSwitchedChannel(() => reason);
    const request = HealthCheckRequest.create({ service: "a" });
    const { unary, stream, collect, duplex } = EchoService.methods;
    const expectNoItems = async (items: AsyncIterable<unknown>): Promise<void> => {
      for await (const _item of items) throw new Error("nothing can come");
    };
    async function* requests() {
      yield request;
    }
    await expect(channel.unary(unary, request)).rejects.toBe(reason);
    await expect(channel.clientStream(collect, requests())).rejects.toBe(reason);
    await expect(expectNoItems(channel.serverStream(stream, request))).rejects.toBe(reason);
    const call = channel.duplex(duplex);
    await expect(call.send(request)).rejects.toBe(reason);
    await expect(expectNoItems(call.responses)).rejects.toBe(reason);
  });
});
