import { Deferred } from "@sagong/base";
import { describe, expect, it } from "vitest";
import type { Caller } from "../authentication/authenticator.ts";
import { ClientsFixture, TIMEOUT_MS } from "../testing/clients-fixture.ts";
import { Lane } from "./client.ts";
import { SMALL_WRITE_COST } from "./write-cost.ts";

const MIB = 1024 * 1024;
const SMALL = 2_500;
const TICK_MS = 0.25;

interface LogShape {
  readonly mibPerSecond: number;
  readonly roundTripMs?: number;
  /** Writes that arrive during a sync wait for the next one. */
  readonly syncMs?: number;
  /** Whether the writes of one turn are applied together, when the last of them is done. */
  readonly isBatched?: boolean;
}

interface Batch {
  readonly beganMs: number;
  dueMs: number;
}

/** A log that applies writes in their order, in virtual time. */
class Log extends ClientsFixture {
  readonly proposed: { readonly batch: Batch; readonly result: Deferred<void> }[] = [];
  shape: LogShape;
  #freeMs = 0;
  #syncedMs = 0;

  constructor(shape: LogShape) {
    super();
    this.shape = shape;
  }

  write(from: string | Partial<Caller>, cost: number): Deferred<void> {
    const ticket = this.admit(from, cost > SMALL_WRITE_COST ? Lane.largeWrite : Lane.write);
    ticket.bytes = cost;
    ticket.countRequest();
    return this.fairness.writes.run(ticket, cost, () => this.#propose(cost)) as Deferred<void>;
  }

  /** Keeps writes in flight. The result counts their cost. */
  flood(from: (i: number) => string, inFlight: number, cost: number): { applied: number } {
    const total = { applied: 0 };
    const send = (i: number): void =>
      this.write(from(i), cost).consume({
        resolved: () => {
          total.applied += cost;
          send(i);
        },
        rejected: (error) => expect.fail(String(error)),
      });
    for (let i = 0; i < inFlight; i++) send(i);
    return total;
  }

  /** Lets time pass. If `quiet` is set, it writes every 20 ms. Returns its longest wait in the last half. */
  run(ms: number, quiet?: string): number {
    let longestMs = 0;
    for (let passedMs = 0; passedMs < ms; passedMs += TICK_MS) {
      const sentMs = (this.nowMs += TICK_MS);
      while ((this.proposed[0]?.batch.dueMs ?? Infinity) <= sentMs)
        this.proposed.shift()?.result.resolve();
      this.runTurn();
      if (quiet === undefined || passedMs % 20 !== 0) continue;
      const resolved = (): void => {
        if (passedMs > ms / 2) longestMs = Math.max(longestMs, this.nowMs - sentMs);
      };
      this.write(quiet, SMALL).consume({
        resolved,
        rejected: (error) => expect.fail(String(error)),
      });
    }
    return longestMs;
  }

  #propose(cost: number): Deferred<void> {
    const { mibPerSecond, roundTripMs = 0, syncMs = 0, isBatched } = this.shape;
    this.#freeMs = Math.max(this.#freeMs, this.nowMs) + (1_000 * cost) / MIB / mibPerSecond;
    if (this.#freeMs > this.#syncedMs - syncMs) {
      this.#syncedMs = Math.max(this.#syncedMs, this.#freeMs) + syncMs;
    }
    const result = new Deferred<void>();
    const last = this.proposed.at(-1)?.batch;
    const batch =
      isBatched && last?.beganMs === this.nowMs ? last : { beganMs: this.nowMs, dueMs: 0 };
    batch.dueMs = this.#syncedMs + roundTripMs;
    this.proposed.push({ batch, result });
    return result;
  }
}

describe("WriteAdmission", () => {
  it.each([
    { mibPerSecond: 100, roundTripMs: 1 },
    { mibPerSecond: 100, roundTripMs: 150 },
    { mibPerSecond: 50, syncMs: 100 },
    { mibPerSecond: 2, roundTripMs: 60 },
  ])("keeps the log busy for a lone client, and beside a quiet one: %o", (shape) => {
    for (const quiet of [undefined, "b:1"]) {
      const log = new Log(shape);
      const total = log.flood(() => "a:1", 400, 100_000);
      log.run(3_000, quiet);
      const before = total.applied;
      log.run(3_000, quiet);
      expect((total.applied - before) / 3 / MIB).toBeGreaterThan(0.9 * shape.mibPerSecond);
    }
  });

  it.each([
    { quiet: "b:1", roundTripMs: 2 },
    { quiet: "a:1", roundTripMs: 2 },
    { quiet: "b:1", roundTripMs: 60 },
  ])("lets a small write pass 60 MB of large ones: %o", ({ quiet, roundTripMs }) => {
    const log = new Log({ mibPerSecond: 100, roundTripMs });
    const idleMs = log.run(200, quiet);
    log.flood(() => "a:1", 600, 100_000);
    expect(log.run(2_000, quiet)).toBeLessThanOrEqual(3 * idleMs);
  });

  it("narrows the window although the first write of a batch takes as long as the last", () => {
    const log = new Log({ mibPerSecond: 40, roundTripMs: 2, isBatched: true });
    log.run(200, "b:1");
    log.flood(() => "a:1", 1_600, SMALL);
    expect(log.run(2_000, "b:1")).toBeLessThan(10);
  });

  it.each([{ roundTripMs: 150 }, { syncMs: 50 }])(
    "widens the window when the log slows down: %o",
    (slow) => {
      const log = new Log({ mibPerSecond: 20, roundTripMs: 1 });
      const total = log.flood(() => "a:1", 400, 20_000);
      log.run(1_000, "b:1");
      log.shape = { mibPerSecond: 20, ...slow };
      log.run(4_000, "b:1");
      total.applied = 0;
      log.run(2_000, "b:1");
      expect(total.applied / 2 / MIB).toBeGreaterThan(0.9 * 20);
    },
  );

  it("gives a client with many connections the bytes of a client with one", () => {
    const log = new Log({ mibPerSecond: 20, roundTripMs: 1 });
    const many = log.flood((i) => `a:${i}`, 3_000, SMALL);
    const one = log.flood(() => "b:1", 30, MIB / 2);
    log.run(500);
    many.applied = one.applied = 0;
    log.run(2_000);
    expect(many.applied / one.applied).toBeCloseTo(1, 1);
  });

  it("proposes no waiting write after its caller has left", async () => {
    const log = new Log({ mibPerSecond: 100 });
    const caller = new AbortController();
    void log.write("a:1", 8 * MIB);
    const waiting = log.write({ peer: "a:1", signal: caller.signal }, 8 * MIB);
    caller.abort(new Error("cancelled"));
    log.run(81);
    expect(log.proposed).toEqual([]);
    await expect(waiting).rejects.toThrow("cancelled");
  });

  it("ends waiting writes with a timeout if the log applies nothing", async () => {
    const log = new Log({ mibPerSecond: 0.001 });
    const [first, second] = [log.write("a:1", 8 * MIB), log.write("a:1", MIB)];
    log.nowMs += TIMEOUT_MS;
    log.proposed.shift()?.result.reject(new Error("no leader"));
    log.runTurn();
    await expect(first).rejects.toThrow("no leader");
    await expect(second).rejects.toThrow("request timed out");
  });

  it("admits further writes when the earlier ones may be lost", () => {
    const log = new Log({ mibPerSecond: 0.001 });
    for (let i = 0; i < 3; i++) void log.write("a:1", 8 * MIB);
    log.fairness.writes.onNewLeader();
    log.runTurn();
    expect(log.proposed).toHaveLength(2);
    void log.write("b:1", SMALL);
    log.proposed.pop()?.result.resolve();
    log.runTurn();
    expect(log.proposed).toHaveLength(3);
  });

  it("holds the large requests of a connection whose writes queue up, until they have drained", () => {
    const log = new Log({ mibPerSecond: 100 });
    let pauses = 0;
    const pause = (): (() => void) => {
      pauses++;
      return () => void pauses--;
    };
    const caller = { peer: "a:1", connection: { holdLargeRequests: pause } };
    const paused = Array.from({ length: 80 }, () => {
      void log.write(caller, MIB);
      return pauses;
    });
    expect([paused.indexOf(1), pauses]).toEqual([67, 1]);
    log.run(200);
    expect(pauses).toBe(0);
  });
});
