import { encodeUtf8 } from "@sagong/base";
import {
  KvService,
  PutRequest,
  WatchCreateRequest,
  type WatchResponse,
  WatchService,
} from "@sagong/kv/testing";
import { implement, Outbox, type Channel } from "@sagong/rpc";
import { describe, expect, it } from "vitest";
import { ProcessGate } from "../world/process-gate.ts";
import { SimulatedWorld } from "../world/simulated-world.ts";
import { Network } from "./network.ts";

const REQUEST = PutRequest.create({ key: encodeUtf8("a") });
const CREATE = WatchCreateRequest.create({ key: encodeUtf8("a") });

/** A server that counts its requests, and has a stream whose length the client chooses. */
class NetworkFixture {
  readonly world: SimulatedWorld = new SimulatedWorld(1);
  readonly network: Network = new Network(this.world);
  readonly gate: ProcessGate = new ProcessGate(this.world);
  readonly channel: Channel;
  readonly streams: Outbox<WatchResponse>[] = [];
  puts = 0;

  constructor() {
    const services = [
      implement(KvService, {
        put: () => {
          this.puts++;
          return { header: undefined, prevKv: undefined };
        },
      }),
      implement(WatchService, {
        watch: () => {
          const outbox = new Outbox<WatchResponse>();
          this.streams.push(outbox);
          return outbox;
        },
      }),
    ];
    this.network.enter("server", this.gate).listen("client", services);
    const { clock } = this.world;
    this.channel = this.network.channel({ client: "c", server: "server", port: "client", clock });
  }

  put(timeoutMs = 60_000): Promise<unknown> {
    const call = this.channel.unary(KvService.methods.put, REQUEST, { timeoutMs });
    call.catch(() => {});
    return call;
  }

  /** Settles when the stream is over. */
  watch(): Promise<void> {
    const { responses } = this.channel.duplex(WatchService.methods.watch);
    const over = (async () => {
      for await (const _response of responses);
    })();
    over.catch(() => {});
    return over;
  }

  run(ms: number): Promise<void> {
    return this.world.runUntil(this.world.nowMs + ms);
  }
}

describe("Network", () => {
  it("holds a call during a partition, and delivers it after healing", async () => {
    const ground = new NetworkFixture();
    ground.network.cut("c", "server");
    const call = ground.put();
    await ground.run(5_000);
    expect(ground.puts).toBe(0);
    ground.network.heal();
    await ground.world.settle(call, 1_000);
    expect(ground.puts).toBe(1);
  });

  it("executes a call even if its response is lost and the client never learns the result", async () => {
    const ground = new NetworkFixture();
    ground.network.cut("server", "c");
    const call = ground.put(2_000);
    await ground.run(3_000);
    expect(ground.puts).toBe(1);
    await expect(call).rejects.toThrow("Deadline exceeded");
  });

  it("drops a connection after a long silence", async () => {
    const ground = new NetworkFixture();
    ground.network.cut("server", "*");
    const call = ground.put();
    await ground.run(14_000);
    const early = await Promise.race([call.catch(() => "ended"), Promise.resolve("open")]);
    expect(early).toBe("open");
    await ground.run(2_000);
    await expect(call).rejects.toThrow("nothing has come for long");
  });

  it("refuses a connection if nothing listens, and does not respond for a powered-off machine", async () => {
    const ground = new NetworkFixture();
    ground.network.detachProcess("server", { hasPower: true });
    const refused = ground.put();
    await ground.run(100);
    await expect(refused).rejects.toThrow("ECONNREFUSED");
    ground.network.detachProcess("server", { hasPower: false });
    const waits = ground.put(1_000);
    await ground.run(2_000);
    await expect(waits).rejects.toThrow("Deadline exceeded");
  });

  it("ends a stream to a machine that lost power, even if its client sends nothing", async () => {
    const ground = new NetworkFixture();
    const over = ground.watch();
    await ground.run(10);
    ground.network.detachProcess("server", { hasPower: false });
    ground.network.enter("server", new ProcessGate(ground.world));
    await ground.run(14_000);
    let isOver = false;
    over.catch(() => {
      isOver = true;
    });
    await ground.run(10);
    expect(isOver).toBe(false);
    await ground.run(2_000);
    await expect(over).rejects.toThrow("nothing has come for long");
  });

  it("breaks connections on both sides, and the next call reconnects", async () => {
    const ground = new NetworkFixture();
    const over = ground.watch();
    await ground.run(10);
    expect(ground.streams[0]?.isClosed).toBe(false);
    ground.network.breakConnections("c", "server");
    await ground.run(10);
    await expect(over).rejects.toThrow("reset");
    expect(ground.streams[0]?.isClosed).toBe(true);
    await ground.world.settle(ground.put(), 100);
  });

  it("blocks a sender until its reader reads", async () => {
    const ground = new NetworkFixture();
    const watch = ground.channel.duplex(WatchService.methods.watch);
    void watch.send({ requestUnion: { kind: "createRequest", value: CREATE } });
    await ground.run(10);
    const [stream] = ground.streams;
    const response = WatchService.methods.watch.response.create();
    for (let i = 0; i < 200; i++) stream?.send([response]);
    await ground.run(100);
    expect(stream?.isBlocked).toBe(true);
    expect(stream?.waitingCount).toBeGreaterThan(100);
    let seen = 0;
    void (async () => {
      for await (const _response of watch.responses) seen++;
    })();
    await ground.run(1_000);
    expect(seen).toBe(200);
    expect(stream?.waitingCount).toBe(0);
  });

  it("delivers messages to a paused process later and in order, and never to a dead process", async () => {
    const ground = new NetworkFixture();
    ground.gate.shut();
    const call = ground.put();
    await ground.run(1_000);
    expect(ground.puts).toBe(0);
    ground.gate.open();
    await ground.world.settle(call, 100);
    ground.gate.kill();
    const lost = ground.put(1_000);
    await ground.run(2_000);
    await expect(lost).rejects.toThrow("Deadline exceeded");
    expect(ground.puts).toBe(1);
  });
});
