/**
 * Checks that a rebuilt store has the same state that it served before. Everything readable is read
 * from our store before and after it rebuilds its state, and must be equal. etcd keeps running
 * meanwhile, so the later steps of the program compare the rebuilt store with one that was never
 * rebuilt.
 */
import { KvService, LeaseService } from "@sagong/kv/testing";
import { restoreSnapshot, RunningBackup } from "./backups.ts";
import { expectEqual } from "./difference.ts";
import { replaceMemberBySnapshot } from "./hand-over.ts";
import type { ServerPair } from "./pair.ts";
import {
  afterCompaction,
  type StateReadOptions,
  type ReadableState,
  readState,
} from "./readable-state.ts";
import type { Rebuild } from "./step.ts";

const SIDES = ["rebuilt", "served"] as const;

/**
 * These rebuilds keep the members that a program has added. After any other rebuild, the store has
 * one member.
 */
export const RESTARTS: ReadonlySet<Rebuild> = new Set([
  "restart",
  "kill -9",
  "compaction and restart",
]);

export interface RebuildOptions {
  readonly how: Rebuild;
  /** The part of the state that is comparable with etcd's. */
  readonly shared: StateReadOptions;
  /** The continuous backup that the program has begun. */
  readonly backup: RunningBackup | undefined;
}

/** Throws `Difference`. Both servers must be paused. */
export async function rebuild(
  pair: ServerPair,
  { how, shared, backup }: RebuildOptions,
): Promise<void> {
  const { ours, theirs, store } = pair;
  const isImport = how === "import from etcd";
  const extent: StateReadOptions = isImport ? shared : { events: "all" };
  const served = await readState(isImport ? theirs : ours, extent);
  const rebuilds: Readonly<Record<Rebuild, () => Promise<void>>> = {
    restart: () => store.restart("SIGTERM"),
    "kill -9": () => store.restart("SIGKILL"),
    "compaction and restart": () => store.restart("SIGTERM"),
    "Raft snapshot": () => replaceMemberBySnapshot(pair, { isDamaged: false }),
    refill: () => replaceMemberBySnapshot(pair, { isDamaged: true }),
    "snapshot file": () => restoreSnapshot(pair, ours),
    "continuous backup": async () => await (backup ?? (await RunningBackup.start(pair))).restore(),
    "import from etcd": () => restoreSnapshot(pair, theirs),
  };
  await rebuilds[how]();
  ours.reconnect(store.channel);
  if (isImport) ours.adoptStateOf(theirs);
  if (!RESTARTS.has(how)) await ours.adoptMember();
  if (how === "continuous backup") await completeFromBackup(pair, served);
  expectEqual(await readState(ours, extent), served, SIDES);
}

/**
 * Compacts only our store, at a revision of the program. Throws `Difference` if that changes
 * anything from this revision on. Both servers must be paused.
 */
export async function compactOurs({ ours }: ServerPair, revision: number): Promise<void> {
  const served = await readState(ours, { events: "all" });
  if (revision <= served.compactRevision) return;
  await ours.callAsRoot(KvService.methods.compact, {
    revision: ours.names.serverRevisionOf(revision),
  });
  const compacted = await readState(ours, { events: "all" });
  expectEqual({ ...compacted, hashAt: {} }, afterCompaction(served, revision), [
    "compacted",
    "served",
  ]);
}

/**
 * Repeats compactions, and grants of leases that never had a key. A watch does not report these
 * operations, so a continuous backup has them only from its next snapshot on.
 */
async function completeFromBackup({ ours }: ServerPair, served: ReadableState): Promise<void> {
  const restored = await readState(ours, { revisionsMax: 1, events: "none" });
  if (restored.compactRevision < served.compactRevision) {
    const revision = ours.names.serverRevisionOf(served.compactRevision);
    await ours.callAsRoot(KvService.methods.compact, { revision });
  }
  for (const [name, { grantedTtl, keys }] of Object.entries(served.leases)) {
    if (keys.length > 0 || name in restored.leases) continue;
    const request = ours.names.toServer({ id: BigInt(name), ttl: grantedTtl });
    await ours.callAsRoot(LeaseService.methods.leaseGrant, request);
  }
}
