import { setImmediate } from "node:timers/promises";
import { seededRandom, silentLogger, VirtualClock } from "@sagong/base";
import { decode, encode } from "dns-packet";
import * as fc from "fast-check";
import { expect, it, vi } from "vitest";
import { RCODE } from "./query.ts";
import { Responder } from "./responder.ts";
import type { Forwarder } from "./upstream/forwarder.ts";
import { ClusterZone } from "./zone/cluster-zone.ts";

const zone = new ClusterZone("cluster.local", {
  service: () => undefined,
  slicesOf: () => [],
  hasService: () => false,
  hasPod: () => false,
  servicesAt: () => [],
  slicesAt: () => [],
});
const peers = {
  isFromUnknownPod: (name: string) => name.includes(".peers."),
  addressesOf: (name: string) => (name.includes(".peers.") ? [] : undefined),
};
const parts = {
  zone,
  peers,
  clock: new VirtualClock(),
  forwarder: undefined,
  random: seededRandom(1),
  logger: silentLogger,
};
const QUERY = encode({
  id: 1,
  flags: 256,
  questions: [{ type: "A", name: "web.default.svc.cluster.local" }],
});

it("Responder answers arbitrary bytes with a valid message or not at all", async () => {
  const responder = new Responder({ ...parts, isReady: () => true });
  const check = async (message: Buffer): Promise<void> => {
    const answer = await responder.answer(message, "udp");
    if (answer === undefined) return;
    expect(answer.length).toBeLessThanOrEqual(65_535);
    expect(decode(answer)).toMatchObject({ type: "response", id: message.readUInt16BE(0) });
  };
  const damaged = fc
    .array(fc.tuple(fc.nat(QUERY.length - 1), fc.nat(255)), { maxLength: 4 })
    .map((changes) => {
      const message = Buffer.from(QUERY);
      for (const [at, byte] of changes) message[at] = byte;
      return message;
    });
  const anything = fc.uint8Array({ maxLength: 80 }).map((bytes) => Buffer.from(bytes));
  await fc.assert(fc.property(fc.oneof(damaged, anything), check), { numRuns: 500 });
});

it("Responder returns SERVFAIL, not NXDOMAIN, until it has synced", async () => {
  const responder = new Responder({ ...parts, isReady: () => false });
  const answer = await responder.answer(QUERY, "udp");
  expect(answer && decode(answer).flags).toBe(256 | 2);
});

it("Responder forwards no query of a stranger", async () => {
  const ask = vi.fn<Forwarder["ask"]>((query) => Promise.resolve(query));
  const forwarder = { ask } as unknown as Forwarder;
  const isStranger = (sender: string): boolean => sender === "203.0.113.9";
  const responder = new Responder({ ...parts, forwarder, isStranger, isReady: () => true });
  const query = encode({ id: 1, questions: [{ type: "A", name: "example.com" }] });
  const answer = await responder.answer(query, "udp", "203.0.113.9");
  expect(answer && (decode(answer).flags ?? 0) & 15).toBe(RCODE.refused);
  expect(ask).not.toHaveBeenCalled();
  await responder.answer(query, "udp", "10.244.0.7");
  expect(ask).toHaveBeenCalledOnce();
});

it("Responder queues a new pod's query even if another client has filled the wait queue", async () => {
  const clock = new VirtualClock();
  const responder = new Responder({ ...parts, clock, isReady: () => true });
  const codes: Record<string, number[]> = { "10.1.0.1": [], "10.1.0.2": [] };
  const ask = async (uid: string, from: string): Promise<void> => {
    const name = `db.${uid}.peers.cluster.local`;
    const query = encode({ id: 1, questions: [{ type: "A", name }] });
    const answer = await responder.answer(query, "udp", from);
    codes[from]?.push((answer?.readUInt16BE(2) ?? 0) & 15);
  };
  const askMany = (length: number, from: string) =>
    Array.from({ length }, (_, at) => ask(`uid-${at}`, from));
  const asked = [askMany(100, "10.1.0.1"), askMany(2, "10.1.0.2"), askMany(1, "10.1.0.1")];
  clock.advance(100);
  await setImmediate();
  // Two queries were evicted from the wait queue, and one was never admitted.
  const failed = Array.from({ length: 3 }, () => RCODE.serverFailure);
  expect(codes).toEqual({ "10.1.0.1": failed, "10.1.0.2": [] });
  clock.advance(2_000);
  await Promise.all(asked.flat());
  expect(codes["10.1.0.2"]).toEqual([RCODE.nameError, RCODE.nameError]);
});
