import { VirtualClock } from "@sagong/base";
import { expect, it, vi } from "vitest";
import { versionGate } from "./version-gate.js";

it("versionGate() waits for all members' versions, and rejects while any member is older", async () => {
  const clock = new VirtualClock();
  let hasOlderPeers: boolean | undefined;
  const raft = { hasOlderPeers: () => hasOlderPeers };
  const known = vi.fn<() => void>();
  const waiting = versionGate({ raft, clock }).then(known);
  clock.advance(1_000);
  expect(known).not.toHaveBeenCalled();
  hasOlderPeers = false;
  clock.advance(1_000);
  await waiting;
  hasOlderPeers = true;
  await expect(versionGate({ raft, clock })).rejects.toThrow("etcdserver: not capable");
});
