import { describe, expect, it } from "vitest";
import type { Caller } from "../authentication/authenticator.ts";
import { ClientsFixture } from "../testing/clients-fixture.ts";
import { Lane } from "./client.ts";

/** Each request takes `ms` of virtual time, and records its name when it runs. */
function setUp() {
  const fixture = new ClientsFixture();
  const ran: string[] = [];
  const send = (name: string, from: string | Partial<Caller>, lane: Lane, ms: number) =>
    fixture.fairness.turns.run(fixture.admit(from, lane), () => {
      fixture.nowMs += ms;
      ran.push(name);
    });
  const nextTurn = (): string[] => {
    ran.length = 0;
    fixture.runTurn();
    return [...ran];
  };
  return { fixture, ran, send, nextTurn };
}

describe("Turns", () => {
  it("runs requests at once until the budget is spent, and the rest in later turns", () => {
    const { ran, send, nextTurn } = setUp();
    for (let i = 0; i < 40; i++) void send("range", "a:1", Lane.range, 1);
    expect([ran.length, nextTurn().length, nextTurn().length]).toEqual([16, 16, 8]);
    expect(send("get", "a:1", Lane.get, 0)).toBeUndefined();
  });

  it("lets gets and renewals pass the ranges of their own connection", () => {
    const { send, nextTurn } = setUp();
    for (let i = 0; i < 1_000; i++) void send("range", "a:1", Lane.range, 1);
    nextTurn();
    void send("get", "a:1", Lane.get, 0.01);
    void send("renewal", "a:1", Lane.renewal, 0.01);
    expect(nextTurn().slice(0, 2)).toEqual(["get", "renewal"]);
  });

  it("gives a user with many connections and addresses the time of a user with one", () => {
    const { send, nextTurn } = setUp();
    const user = (commonName: string, peer: string) => ({
      peer,
      peerIdentity: { commonName, organizations: [] },
    });
    for (let i = 0; i < 500; i++) {
      void send("many", user("many", `host-${i % 50}:${i}`), Lane.range, 1);
      void send("one", user("one", "host-1:0"), Lane.range, 0.25);
    }
    const served = [1, 2, 3, 4, 5].flatMap(nextTurn);
    const count = (name: string): number => served.filter((one) => one === name).length;
    expect(count("one") / count("many")).toBeCloseTo(4, 0);
  });

  it("shortens the turns while a light client is beside a heavy one, but not for single calls", () => {
    const { fixture, send, nextTurn } = setUp();
    /** Returns the number of the flood's requests in the last turn. */
    const flood = (periods: number, hasGets: boolean): number => {
      for (let period = 0; period < periods; period++) {
        for (let i = 0; i < 200; i++) void send("range", "a:1", Lane.range, 0.25);
        if (hasGets) void send("get", "b:1", Lane.get, 0);
        nextTurn();
        fixture.nowMs += 100;
      }
      return nextTurn().length;
    };
    flood(2, true);
    expect([flood(3, false), flood(5, true), flood(12, false)]).toEqual([62, 4, 62]);
  });

  it("runs the gets of a connection in groups, in their order", () => {
    const { send, nextTurn } = setUp();
    void send("range", "a:1", Lane.range, 100);
    const names = Array.from({ length: 40 }, (_, i) => i);
    for (const i of names)
      for (const port of [1, 2]) void send(`${port}/${i}`, `a:${port}`, Lane.get, 0);
    const expected = [names.slice(0, 32), names.slice(32)].flatMap((group) =>
      [1, 2].flatMap((port) => group.map((i) => `${port}/${i}`)),
    );
    expect(nextTurn()).toEqual(expected);
  });

  it("skips a request whose caller has left", async () => {
    const { send, nextTurn } = setUp();
    void send("range", "a:1", Lane.range, 100);
    const caller = new AbortController();
    const waiting = send("get", { peer: "a:1", signal: caller.signal }, Lane.get, 0);
    caller.abort(new Error("cancelled"));
    expect(nextTurn()).toEqual([]);
    await expect(waiting).rejects.toThrow("cancelled");
  });

  it("refuses only the flow whose client has too much waiting", () => {
    const { send, nextTurn } = setUp();
    const large = { peer: "a:1", encodedRequest: new Uint8Array(1024 * 1024) };
    for (let i = 0; i <= 128; i++) void send("range", large, Lane.range, 100);
    expect(() => send("range", large, Lane.range, 100)).toThrow("too many requests");
    void send("renewal", "a:1", Lane.renewal, 0);
    void send("other", { ...large, peer: "b:1" }, Lane.range, 0);
    expect([nextTurn(), nextTurn()].flat()).toEqual(expect.arrayContaining(["renewal", "other"]));
  });
});
