import { VirtualClock } from "@sagong/base";
import { describe, expect, it } from "vitest";
import { TimeoutMonitor, type WatchedConnection } from "./connection-timeouts.ts";

const TIMES = { setupMs: 30, silenceMs: 1_000, answerMs: 20, headMs: 10, stallMs: 60 };

function createWatchedConnection() {
  const clock = new VirtualClock();
  const log: string[] = [];
  const connection: WatchedConnection & { isSetUp: boolean } = {
    isSetUp: true,
    ping: () => log.push("ping"),
    refuseSetup: () => log.push("refuse"),
    cut: () => log.push("cut"),
  };
  const watch = new TimeoutMonitor(connection, { clock, times: TIMES });
  watch.start();
  return { clock, log, connection, watch };
}

describe("TimeoutMonitor", () => {
  it("disconnects a client that does not acknowledge our SETTINGS in time", () => {
    const { clock, log, connection } = createWatchedConnection();
    connection.isSetUp = false;
    clock.advance(29);
    expect(log).toEqual([]);
    clock.advance(1);
    expect(log).toEqual(["refuse"]);
  });

  it("pings a silent client, and disconnects it if it does not reply", () => {
    const { clock, log } = createWatchedConnection();
    clock.advance(30 + 999);
    expect(log).toEqual([]);
    clock.advance(1);
    expect(log).toEqual(["ping"]);
    clock.advance(20);
    expect(log).toEqual(["ping", "cut"]);
  });

  it("treats any received bytes as a sign of life", () => {
    const { clock, log, watch } = createWatchedConnection();
    clock.advance(30 + 500);
    watch.onDataReceived(false);
    clock.advance(500);
    expect(log).toEqual([]);
    clock.advance(1_000);
    expect(log).toEqual(["ping"]);
    watch.onDataReceived(false);
    clock.advance(20 + 999);
    expect(log).toEqual(["ping"]);
    clock.advance(1);
    expect(log).toEqual(["ping", "ping"]);
  });

  it("disconnects a client that never finishes a header section, even if it is active", () => {
    const { clock, log, watch } = createWatchedConnection();
    watch.onDataReceived(true);
    clock.advance(9);
    watch.onDataReceived(true);
    clock.advance(1);
    expect(log).toEqual(["cut"]);
  });

  it("accepts a header section that ends in time", () => {
    const { clock, log, watch } = createWatchedConnection();
    watch.onDataReceived(true);
    clock.advance(9);
    watch.onDataReceived(false);
    clock.advance(100);
    expect(log).toEqual([]);
  });

  it("disconnects a client that stops reading, but keeps a client that reads slowly", () => {
    const { clock, log, watch } = createWatchedConnection();
    watch.onStalled();
    clock.advance(59);
    watch.onProgress();
    watch.onStalled();
    clock.advance(59);
    expect(log).toEqual([]);
    clock.advance(1);
    expect(log).toEqual(["cut"]);
  });

  it("does nothing after stop()", () => {
    const { clock, log, watch } = createWatchedConnection();
    watch.onDataReceived(true);
    watch.onStalled();
    watch.stop();
    watch.onDataReceived(true);
    watch.onStalled();
    clock.advance(10_000);
    expect(log).toEqual([]);
    expect(clock.nextAtMs()).toBeUndefined();
  });
});
