/**
 * 64-bit digests of a member's applied state. The layout of the database is not included, because
 * cleanup runs at its own pace on every member.
 */
import { decodeUtf8 } from "@sagong/base";
import {
  BackendError,
  isDamage,
  lastEntryWithData,
  type OpenState,
  type RunningMember,
} from "@sagong/kv/parts";
import type { ServedState } from "../check/rebuilt-states.ts";
import { Digest } from "../trace/digest.ts";
import type { ReadMeter } from "./read-meter.ts";
import type { AppliedDigest } from "./simulated-member.ts";
import { keysOfLease } from "@sagong/kv/testing";

/**
 * A digest of everything: the served state, all stored versions with their bytes (like HashKV), and
 * the members' attributes. Undefined while a snapshot replaces the state, or a batch is paused.
 */
export function digestFullState(state: OpenState): AppliedDigest | undefined {
  const { store, membership, machine } = state;
  if (!store.phase.is("idle")) return undefined;
  const digest = new Digest();
  const steps = store.hash(0);
  let step = steps.next();
  while (!step.done) step = steps.next();
  digest.addUint32(step.value.hash);
  for (const part of Object.values(digestServedState(state))) digest.text(part);
  for (const { id, name, clientUrls } of membership.list()) {
    digest.text(`${id} ${name} ${clientUrls.join(" ")}`);
  }
  return { index: machine.appliedIndex, digest: digest.value() };
}

/**
 * The in-memory state that the member serves requests from. Undefined while it is being replaced.
 */
export function servedStateOf(
  { state, raft }: RunningMember,
  reads: ReadMeter,
): ServedState | undefined {
  if (!state.store.phase.is("idle") || state.refillable.isHeld) return undefined;
  return {
    // Each restart adds an empty entry. Empty entries are ignored, so that the states before and
    // after a restart have the same index.
    index: lastEntryWithData(raft.inspect().log, state.machine.appliedIndex),
    rebuilds: state.store.phase.generation,
    digests: () => reads.unmetered(() => digestServedState(state)),
  };
}

function digestServedState(state: OpenState): Record<string, string> {
  const inMemory = { leases: digestLeases(state), users: digestUsers(state) };
  try {
    return { keys: digestKeys(state), leasedKeys: digestLeasedKeys(state), ...inMemory };
  } catch (error) {
    // The keys are on disk. During a disk fault, only the other parts are compared.
    if (error instanceof BackendError || isDamage(error)) return inMemory;
    throw error;
  }
}

/**
 * Digests each live key with the location of its value, both through a range read and through a
 * single-key read.
 */
function digestKeys({ store }: OpenState): string {
  const digest = new Digest();
  const all = { start: "", end: undefined };
  digest.number(store.revision);
  digest.number(store.compactRevision);
  digest.number(store.index.countLive(all));
  store.forEachAt(all, store.revision, ({ key, created, version, main, sub }) => {
    const found = store.index.find(key);
    digest.text(key);
    digest.addUint32(found?.main === main && found.sub === sub ? 1 : 0);
    digest.number(created);
    digest.number(version);
    digest.number(main);
    digest.number(sub);
  });
  return digest.value();
}

function digestLeases({ lessor }: OpenState): string {
  const digest = new Digest();
  for (const { id, ttlSeconds } of lessor.all()) digest.text(`${id} ${ttlSeconds}`);
  return digest.value();
}

function digestLeasedKeys({ store, lessor }: OpenState): string {
  const digest = new Digest();
  for (const { id } of lessor.all()) {
    digest.text(`${id}`);
    for (const key of keysOfLease(store, id)) digest.text(key);
  }
  return digest.value();
}

function digestUsers({ auth }: OpenState): string {
  const digest = new Digest();
  digest.text(`${auth.isEnabled} ${auth.revision}`);
  for (const user of auth.userNames()) {
    digest.text(`${user} ${auth.user(user)?.roles.join(" ") ?? ""}`);
  }
  for (const role of auth.roleNames()) {
    for (const { permType, key, rangeEnd } of auth.permissionsOf(role) ?? []) {
      digest.text(`${role} ${permType} ${decodeUtf8(key)} ${decodeUtf8(rangeEnd)}`);
    }
  }
  return digest.value();
}
