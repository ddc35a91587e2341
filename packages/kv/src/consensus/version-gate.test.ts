import { VirtualClock } from "@sagong/base";
import { expect, it, vi } from "vitest";
import { checkMemberVersions } from "./version-gate.ts";

it("checkMemberVersions() waits until all members' versions are known, and rejects while any is too old", async () => {
  const clock = new VirtualClock();
  let hasOlderPeers: boolean | undefined;
  const raft = { hasOlderPeers: () => hasOlderPeers };
  const known = vi.fn<() => void>();
  const waiting = checkMemberVersions({ raft, clock }).then(known);
  clock.advance(1_000);
  expect(known).not.toHaveBeenCalled();
  hasOlderPeers = false;
  clock.advance(1_000);
  await waiting;
  hasOlderPeers = true;
  await expect(checkMemberVersions({ raft, clock })).rejects.toThrow("etcdserver: not capable");
});
