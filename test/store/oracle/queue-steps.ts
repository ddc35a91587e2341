/**
 * Steps for locks and elections. Most names are used by one lease, so that no step waits. Waiting
 * is covered by a separate step that leaves the queue empty.
 */
import { encodeUtf8 } from "@sagong/base";
import { ElectionService, LeaderKey, LockService } from "@sagong/kv/testing";
import * as fc from "fast-check";
import type { Arbitrary } from "fast-check";
import { contestStep, ENDINGS, SERVICES } from "./contest.ts";
import { aRevision } from "./kv-steps.ts";
import { observeStep } from "./observe.ts";
import { callStep, type CallStep } from "./step.ts";

const LEASES = [1n, 2n, 3n] as const;

const aLease = fc.constantFrom(...LEASES);
const aValue = fc.constantFrom("", "1", "2").map(encodeUtf8);
const nameOf = (lease: bigint): Uint8Array => encodeUtf8(`queue${lease}`);
const keyOf = (lease: bigint): Uint8Array => encodeUtf8(`queue${lease}/${lease.toString(16)}`);
/** Mostly a leader key that nobody holds, because the revision is a guess. */
const aLeader = fc
  .tuple(aLease, aRevision)
  .map(([lease, rev]) => LeaderKey.create({ name: nameOf(lease), key: keyOf(lease), rev, lease }));

const election = ElectionService.methods;

export const aQueueStep: Arbitrary<CallStep> = fc.oneof(
  aLease.map((lease) => callStep(LockService.methods.lock, { name: nameOf(lease), lease })),
  aLease.map((lease) => callStep(LockService.methods.unlock, { key: keyOf(lease) })),
  fc
    .tuple(aLease, aValue)
    .map(([lease, value]) => callStep(election.campaign, { name: nameOf(lease), lease, value })),
  fc
    .tuple(aLeader, aValue)
    .map(([leader, value]) => callStep(election.proclaim, { leader, value })),
  aLease.map((lease) => callStep(election.leader, { name: nameOf(lease) })),
  aLeader.map((leader) => callStep(election.resign, { leader })),
  fc.constantFrom(callStep(election.proclaim, {}), callStep(election.resign, {})),
  fc
    .tuple(aLease, fc.array(aValue, { minLength: 1, maxLength: 3 }))
    .map(([lease, values]) => observeStep({ name: nameOf(lease), lease, values })),
  fc
    .record({
      service: fc.constantFrom(...SERVICES),
      first: aLease,
      second: aLease,
      ending: fc.constantFrom(...ENDINGS),
    })
    .map(contestStep),
);
