import { seededRandom, silentLogger, VirtualClock } from "@sagong/base";
import { decode, encode } from "dns-packet";
import fc from "fast-check";
import { expect, it } from "vitest";
import { Responder } from "./responder.js";
import { ClusterZone } from "./zone/cluster-zone.js";
import { PeerNames } from "./zone/peer-names.js";

const zone = new ClusterZone("cluster.local", {
  service: () => undefined,
  slicesOf: () => [],
  hasService: () => false,
  hasPod: () => false,
  servicesAt: () => [],
  slicesAt: () => [],
});
const peers = new PeerNames(
  zone.name,
  { withUid: () => undefined, at: () => undefined, named: () => [] },
  { service: () => undefined },
);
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
  await fc.assert(fc.asyncProperty(fc.oneof(damaged, anything), check), { numRuns: 500 });
});

it("Responder returns SERVFAIL, not NXDOMAIN, until it has synced", async () => {
  const responder = new Responder({ ...parts, isReady: () => false });
  const answer = await responder.answer(QUERY, "udp");
  expect(answer && decode(answer).flags).toBe(256 | 2);
});
