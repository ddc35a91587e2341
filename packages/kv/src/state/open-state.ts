/**
 * Opens the content of a data directory: the database (which locks the directory), the identity,
 * the state in memory, and raft's log. If there is an error, everything is closed again, and the
 * message explains what to do.
 */
import { type Clock, errorText, type Logger } from "@sagong/base";
import type { LogPosition, LogStorage } from "@sagong/raft";
import { Applier } from "../apply/applier.ts";
import { AuthStore } from "../auth/auth-store.ts";
import { SimpleTokens } from "../auth/simple-tokens.ts";
import { BackendError } from "../backend/backend-error.ts";
import type { StateMedium } from "../backend/state-medium.ts";
import { claimDataDir, readRefusedIdentity } from "../cluster/data-dir.ts";
import type { ClusterIdentity } from "../cluster/identity.ts";
import { Membership } from "../cluster/membership.ts";
import { DataDirError } from "../disk/data-dir-error.ts";
import type { MemberDisk } from "../disk/member-disk.ts";
import { Lessor } from "../lease/lessor.ts";
import type { JobThread } from "../mvcc/job-host.ts";
import { MvccStore } from "../mvcc/mvcc-store.ts";
import { DamagedDatabaseError } from "../mvcc/open-store.ts";
import type { StoreLimits } from "../mvcc/store-limits.ts";
import { WatchableStore } from "../watch/watchable-store.ts";
import { KvStateMachine, type KvStateMachineParts } from "./kv-state-machine.ts";
import { isDamage } from "./load-state.ts";
import { ResettableStateMachine } from "./resettable-state-machine.ts";

export interface OpenState {
  readonly medium: StateMedium;
  readonly store: MvccStore;
  readonly lessor: Lessor;
  readonly auth: AuthStore;
  readonly applier: Applier;
  readonly watchable: WatchableStore;
  readonly membership: Membership;
  readonly machine: KvStateMachine;
  /**
   * The state machine passed to raft. It is either `machine` itself, or a wrapper that holds
   * entries until the state has been restored from peers.
   */
  readonly refillable: ResettableStateMachine;
  /** Closed by the raft node that uses it. */
  readonly log: LogStorage;
  /** Defined if this member once came back without its data. */
  readonly rejoinPoint: LogPosition | undefined;
}

export interface OpenStateDependencies {
  readonly disk: MemberDisk;
  readonly identity: ClusterIdentity;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly onStorageError: (error: unknown) => void;
  readonly onFsync: (seconds: number, bytes: number) => void;
  readonly onWritten?: (seconds: number) => void;
  /** Size of the segments of raft's log. Default: chosen by the log. */
  readonly segmentBytes?: number;
  /** Maximum size of versions in memory. Default: chosen by the store. */
  readonly heldBytesMax?: number;
  /** Does large merges and verifications. Default: the main thread does them. */
  readonly jobThread?: JobThread | undefined;
  /** Replaces other limits of the store. */
  readonly storeLimits?: Partial<StoreLimits> | undefined;
  /** The seed of the tree of watched ranges. Default: 0. */
  readonly randomSeed?: number;
  /** Time after which an unused simple token expires. Default: etcd's. */
  readonly authTokenTtlMs?: number | undefined;
  /**
   * Runs a callback in the next turn of the event loop. Given only for a member that takes part in
   * its group, because its state can be restored from the others.
   */
  readonly defer?: (callback: () => void) => void;
}

/** Starts even with a damaged database if other members have the same data. */
export async function openState(dependencies: OpenStateDependencies): Promise<OpenState> {
  const { disk, identity, logger, defer } = dependencies;
  await disk.prepare();
  try {
    return await open(dependencies, { startsAnew: false });
  } catch (error) {
    // Without a log, there is no record of what this member has acknowledged. bootstrap.ts handles
    // that case.
    const canRefill = defer && identity.members.length > 1 && (await disk.hasLog());
    if (!canRefill || !isDamage(error)) throw error;
    logger.warn("the database is damaged: this member will restore it from other members", {
      error: errorText(error),
    });
    return await open(dependencies, { startsAnew: true });
  }
}

async function open(
  dependencies: OpenStateDependencies,
  { startsAnew }: { readonly startsAnew: boolean },
): Promise<OpenState> {
  const { disk, clock, identity, onFsync, segmentBytes, heldBytesMax, defer } = dependencies;
  const { onStorageError: onError, onWritten, logger, jobThread } = dependencies;
  const medium = await disk.openMedium({
    clock,
    onError,
    startsAnew,
    ...(onWritten ? { onWritten } : {}),
  });
  try {
    const limits = {
      ...dependencies.storeLimits,
      ...(heldBytesMax === undefined ? {} : { heldBytesMax }),
    };
    const store = new MvccStore(medium, limits, clock);
    const lessor = new Lessor();
    const auth = new AuthStore(medium, new SimpleTokens(dependencies.authTokenTtlMs));
    const membership = new Membership(identity, medium);
    const applier = new Applier({ store, lessor, auth, members: membership, backend: medium });
    const watchable = new WatchableStore(store, { clock, seed: dependencies.randomSeed });
    const parts = { medium, store, lessor, auth, applier, watchable, membership, clock };
    const startedMs = clock.monotonicMs();
    const machine = await openMachine({ ...parts, logger, jobThread }, disk);
    const openLogOf = ({ clusterId, memberId, members }: ClusterIdentity): Promise<LogStorage> =>
      disk.openLog({
        clusterId,
        memberId,
        initial: { index: 0, term: 0, confState: { voters: members.map(({ id }) => id) } },
        nowMs: () => clock.monotonicMs(),
        onFsync,
        grantBytes: medium.space?.grantLogBytes.bind(medium.space),
        ...(segmentBytes === undefined ? {} : { segmentBytes }),
      });
    const refused = await readRefusedIdentity(disk, identity);
    if (refused && (await disk.hasLog())) await removeEmptyLog(disk, await openLogOf(refused));
    const isEmpty = machine.appliedIndex === 0 && !(await disk.hasLog());
    const rejoinPoint = await claimDataDir(disk, { identity, isEmpty });
    const log = await openLogOf(identity);
    logger.info("data directory opened", {
      dir: disk.root,
      revision: store.revision,
      keys: store.index.countLive({ start: "", end: undefined }),
      appliedIndex: machine.appliedIndex,
      logEntries: log.stored.entries.length,
      tookMs: Math.round(clock.monotonicMs() - startedMs),
    });
    // The remains of an interrupted restore do not count as a state, either.
    const { snapshot } = log.stored;
    const isEmptied = defer && machine.appliedIndex === 0 && identity.members.length > 1;
    const emptyBefore = startsAnew || (isEmptied && snapshot.index > 0) ? snapshot : undefined;
    const refillable = new ResettableStateMachine({ machine, emptyBefore, defer: defer ?? run });
    return { ...parts, machine, refillable, log, rejoinPoint };
  } catch (error) {
    await medium.close();
    throw error;
  }
}

/**
 * Removes the log of a member that was refused. That member never joined the group, but its log may
 * still record a term. If the operator has since replaced the member, the replacement starts in the
 * same directory.
 */
async function removeEmptyLog(disk: MemberDisk, log: LogStorage): Promise<void> {
  const { snapshot, entries } = log.stored;
  await log.close();
  if (snapshot.index === 0 && entries.length === 0) await disk.removeLog();
}

/** Whether there is no sign that this member has ever taken part. */
export function isNew({ machine, log, rejoinPoint }: OpenState): boolean {
  const { hardState, snapshot, entries } = log.stored;
  const isEmpty = hardState.term === 0 && snapshot.index === 0 && entries.length === 0;
  return isEmpty && machine.appliedIndex === 0 && rejoinPoint === undefined;
}

async function openMachine(parts: KvStateMachineParts, disk: MemberDisk): Promise<KvStateMachine> {
  try {
    return await KvStateMachine.open(parts);
  } catch (error) {
    if (!(error instanceof BackendError) && !(error instanceof DamagedDatabaseError)) throw error;
    throw new DataDirError(
      `Cannot use the data directory ${disk.root}: its database is damaged: ${error.message}; ` +
        `restore this member from its peers or a backup`,
      { cause: error },
    );
  }
}

function run(callback: () => void): void {
  callback();
}
