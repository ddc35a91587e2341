import { encodeUtf8 } from "@sagong/base";
import { describe, expect, it } from "vitest";
import { ClientsFixture } from "../testing/clients-fixture.ts";
import { Lane } from "./client.ts";

const namesOf = (rows: readonly (readonly [string, unknown])[]): string[] =>
  rows.map(([name]) => name);

describe("Clients", () => {
  it.each([
    ["/registry/pods/default/web/0", "/registry/pods/default/"],
    ["/registry/minions/node-1", "/registry/minions/"],
    ["session:42", "session:"],
    ["user1234", "user"],
    ["/flat", "/flat"],
    ["x".repeat(1_000), "x".repeat(96)],
  ])("counts the key %s under its prefix", (key, prefix) => {
    const fixture = new ClientsFixture();
    for (const one of [`${prefix}more/`, key, key]) fixture.admit("a:1", Lane.get, encodeUtf8(one));
    expect(namesOf(fixture.fairness.clients.recentLoad(1).prefixes)).toEqual([prefix]);
  });

  it("keeps the heavy names among any number of light ones, in bounded memory", () => {
    const fixture = new ClientsFixture();
    for (let i = 0; i < 5_000; i++) {
      fixture.admit(`host-${i}:1`, Lane.get, encodeUtf8(`${i}/key`));
      if (i % 100 === 0) fixture.admit(`[::1]:${i}`, Lane.get, encodeUtf8("hot/key"));
    }
    const { clients, prefixes } = fixture.fairness.clients.recentLoad(Infinity);
    expect(clients[0]).toMatchObject(["address:[::1]", { requests: 50 }]);
    expect(prefixes[0]).toMatchObject(["hot/", { requests: 50 }]);
    expect(Math.max(clients.length, prefixes.length)).toBeLessThanOrEqual(1_000);
  });

  it("reports the load of the last one or two minutes", () => {
    const fixture = new ClientsFixture();
    const after = (ms: number): string[] => {
      fixture.nowMs += ms;
      return namesOf(fixture.fairness.clients.recentLoad(5).clients);
    };
    fixture.admit("a:1", Lane.get);
    expect([after(61_000), after(61_000)]).toEqual([["address:a"], []]);
    fixture.admit("a:1", Lane.get);
    expect(after(600_000)).toEqual([]);
  });

  it("knows a light client from before a flood, but takes no part of a flood for one", () => {
    const fixture = new ClientsFixture();
    const run = (periods: number, send: (period: number) => void): boolean => {
      for (let period = 0; period < periods; period++) {
        fixture.nowMs += 100;
        send(period);
      }
      return fixture.fairness.clients.hasLightClient;
    };
    const get = (peer: string, count = 1): void => {
      for (let i = 0; i < count; i++) fixture.admit(peer, Lane.get);
    };
    const manyConnections = (): void => {
      for (let port = 0; port < 200; port++) get(`a:${port}`);
    };
    expect(run(6, () => get("a:1"))).toBe(true);
    expect(run(2, () => get("a:1", 200))).toBe(false);
    expect(run(6, manyConnections)).toBe(false);
    const unevenConnections = (period: number): void => {
      for (const port of [0, 1]) get(`a:${port}`, period % 2 === port ? 1 : 200);
    };
    expect(run(10, unevenConnections)).toBe(false);
  });

  it("counts a client as light although each of its rare gets is slow", () => {
    const fixture = new ClientsFixture();
    for (let i = 0; i < 60; i++) {
      fixture.nowMs += 10;
      fixture.admit("a:1", Lane.get).measure(() => (fixture.nowMs += 0.2));
    }
    expect(fixture.fairness.clients.hasLightClient).toBe(true);
  });

  it("forgets an idle connection, unless it still holds an answer", () => {
    const fixture = new ClientsFixture();
    const [idle, holding] = [fixture.admit("a:1", Lane.get), fixture.admit("a:2", Lane.get)];
    void holding.connection.longAnswers.take(1);
    for (let i = 0; i < 2; i++) {
      fixture.nowMs += 1_000;
      fixture.admit("b:1", Lane.get);
    }
    expect([...idle.client.connections.keys()]).toEqual(["a:2"]);
  });
});
