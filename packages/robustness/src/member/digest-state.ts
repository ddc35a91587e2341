/**
 * 64-bit digests of a member's applied state. The layout of the database is not included, because
 * cleanup runs at its own pace on every member.
 */
import { decodeUtf8 } from "@sagong/base";
import { lastEntryWithData, type OpenState, type RunningMember } from "@sagong/kv/parts";
import type { ServedState } from "../check/rebuilt-states.js";
import { Digest } from "../trace/digest.js";
import type { AppliedDigest } from "./simulated-member.js";

/**
 * A digest of everything: the served state, all stored versions with their bytes (like HashKV), and
 * the members' attributes. Undefined while a snapshot replaces the state, because nothing can be
 * read.
 */
export function digestFullState(state: OpenState): AppliedDigest | undefined {
  const { store, membership, machine } = state;
  if (machine.replacement) return undefined;
  const digest = new Digest();
  const steps = store.hash(0);
  let step = steps.next();
  while (!step.done) step = steps.next();
  digest.addUint32(step.value.hash);
  digest.number(store.index.size);
  for (const part of Object.values(digestServedState(state))) digest.text(part);
  for (const { id, name, clientUrls } of membership.list()) {
    digest.text(`${id} ${name} ${clientUrls.join(" ")}`);
  }
  return { index: machine.appliedIndex, digest: digest.value() };
}

/**
 * The in-memory state that the member serves requests from. Undefined while it is being replaced.
 */
export function servedStateOf({ state, raft }: RunningMember): ServedState | undefined {
  if (state.machine.replacement || state.refillable.isHeld) return undefined;
  return {
    // Each restart adds an empty entry. Empty entries are ignored, so that the states before and
    // after a restart have the same index.
    index: lastEntryWithData(raft.inspect().log, state.machine.appliedIndex),
    rebuilds: state.store.loads,
    digests: () => digestServedState(state),
  };
}

/** Reads nothing from the disk, so it also works during disk faults. */
function digestServedState(state: OpenState): Record<string, string> {
  return { keys: digestKeys(state), leases: digestLeases(state), users: digestUsers(state) };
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
  store.index.forEach(all, (key, history) => {
    if (history.isDeleted) return;
    digest.text(key);
    digest.addUint32(store.index.get(key) === history ? 1 : 0);
    digest.number(history.created);
    digest.number(history.version);
    digest.number(history.modified);
    digest.number(history.subAt(history.count - 1));
  });
  return digest.value();
}

function digestLeases({ lessor }: OpenState): string {
  const digest = new Digest();
  for (const { id, ttlSeconds, keys } of lessor.all()) {
    digest.text(`${id} ${ttlSeconds}`);
    for (const key of [...keys].toSorted()) digest.text(key);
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
