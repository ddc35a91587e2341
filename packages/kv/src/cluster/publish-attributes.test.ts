import { errorText, silentLogger, VirtualClock } from "@sagong/base";
import { describe, expect, it } from "vitest";
import { MemoryBackend } from "../backend/memory-backend.ts";
import type { MemberAttributes } from "../gen/store.ts";
import type { ClusterIdentity } from "./identity.ts";
import { Membership } from "./membership.ts";
import { publishAttributes } from "./publish-attributes.ts";

const identity: ClusterIdentity = {
  clusterId: 1n,
  memberId: 2n,
  members: [
    { id: 2n, name: "a", peerUrls: ["http://h:1"] },
    { id: 3n, name: "b", peerUrls: ["http://h:2"] },
  ],
};
const attributes: MemberAttributes = {
  memberId: 2n,
  name: "a",
  clientUrls: ["http://h:3"],
  peerUrls: [],
};

describe("publishAttributes()", () => {
  it("retries until the attributes are published, and does not publish them twice", async () => {
    const clock = new VirtualClock();
    const membership = new Membership(identity, new MemoryBackend());
    let tries = 0;
    const options = {
      membership,
      attributes,
      clock,
      logger: silentLogger,
      signal: new AbortController().signal,
      propose: async (value: MemberAttributes) => {
        if (++tries < 3) throw new Error("no leader");
        membership.apply(value);
      },
    };
    const published = publishAttributes(options);
    for (let i = 0; i < 4; i++) {
      await new Promise((done) => setImmediate(done));
      clock.advance(500);
    }
    await published;
    expect(tries).toBe(3);
    await publishAttributes(options);
    expect(tries).toBe(3);
  });

  it("ends if a snapshot brings the attributes, and the proposal gets no answer", async () => {
    const clock = new VirtualClock();
    const membership = new Membership(identity, new MemoryBackend());
    const published = publishAttributes({
      membership,
      attributes,
      clock,
      logger: silentLogger,
      signal: new AbortController().signal,
      propose: () => new Promise(() => {}),
    });
    membership.apply(attributes);
    clock.advance(500);
    await expect(published).resolves.toBeUndefined();
  });

  it("ends when the member closes", async () => {
    const closing = new AbortController();
    const published = publishAttributes({
      membership: new Membership(identity, new MemoryBackend()),
      attributes,
      clock: new VirtualClock(),
      logger: silentLogger,
      signal: closing.signal,
      propose: () => Promise.reject(new Error("no leader")),
    }).catch(errorText);
    await new Promise((done) => setImmediate(done));
    closing.abort();
    expect(await published).toBeUndefined();
  });
});
