/**
 * Loads the state of a member from its database. The stored index is used if it matches the blocks
 * and can be read. Otherwise it is built again, which also verifies every version.
 */
import { type Clock, errorText, type Logger, sleep } from "@sagong/base";
import type { AuthStore } from "../auth/auth-store.ts";
import { isCorruptionError } from "../backend/open-folder.ts";
import type { KeyBounds, StateMedium } from "../backend/state-medium.ts";
import type { Membership } from "../cluster/membership.ts";
import type { AppliedMark } from "../gen/store.ts";
import type { Lessor } from "../lease/lessor.ts";
import { SPACE_BLOCK } from "../mvcc/backend.ts";
import { DiskReads } from "../mvcc/disk-reads.ts";
import { IndexBuilder, PREPARED_SPACES } from "../mvcc/index-builder.ts";
import type { JobThread } from "../mvcc/job-host.ts";
import {
  DamagedDatabaseError,
  EMPTY_REVISION,
  END_OF_SMALL_PAIRS,
  StoreLoader,
} from "../mvcc/open-store.ts";
import { scrub } from "../mvcc/scrub.ts";
import type { Steps, Wait } from "../mvcc/steps.ts";
import type { StoreLimits } from "../mvcc/store-limits.ts";
import { StoredData } from "../mvcc/stored-data.ts";

interface LoadOptions {
  readonly medium: StateMedium;
  /** These three must be empty. They receive their content. */
  readonly lessor: Lessor;
  readonly auth: AuthStore;
  readonly membership: Membership;
  readonly limits: StoreLimits;
  /** A start verifies only a small store. A snapshot is verified in full, before it is installed. */
  readonly verifies: "if small" | "always" | "never";
  readonly jobThread?: JobThread | undefined;
  readonly clock: Clock;
  readonly logger?: Logger | undefined;
}

export interface LoadedState {
  readonly mark: AppliedMark;
  readonly data: StoredData;
  /** Whether all blocks and pages have been read and verified. */
  readonly isVerified: boolean;
}

type OpenIndex = Omit<LoadedState, "mark">;

const PROGRESS_MS = 2_000;
/** The builder waits for the disk if this much data has not been written yet. */
const BACKLOG_BYTES_MAX = 32 * 1024 * 1024;
/** A verification gives other work a turn after this many bytes. */
const VERIFIED_BYTES_A_TURN = 4 * 1024 * 1024;

/** Rejects with `DamagedDatabaseError` or `BackendError`. */
export async function loadState(options: LoadOptions): Promise<LoadedState> {
  const { medium, lessor, auth, membership, limits } = options;
  const loader = new StoreLoader(medium, lessor, limits);
  for await (const pairs of medium.scan({ lt: END_OF_SMALL_PAIRS })) {
    loader.load(pairs);
    membership.load(pairs);
    auth.load(pairs);
  }
  const { mark } = loader;
  if (mark.authCheck !== auth.check) {
    throw new DamagedDatabaseError("its users and roles are not those of its applied mark");
  }
  const { data, isVerified } =
    (await openIndex(loader, options)) ?? (await buildIndex(loader, options));
  loader.finish();
  return { mark, data, isVerified };
}

/** Whether the error means that stored data is wrong, and not that the disk has refused a call. */
export function isDamage(error: unknown): boolean {
  for (let cause = error; cause instanceof Error; cause = cause.cause) {
    if (cause instanceof DamagedDatabaseError) return true;
  }
  return isCorruptionError(error);
}

async function openIndex(
  loader: StoreLoader,
  { medium, limits, verifies, jobThread, clock, logger }: LoadOptions,
): Promise<OpenIndex | undefined> {
  try {
    // A member that installs a snapshot must go on answering its peers.
    const data = await awaitSteps(loader.openIndex(new DiskReads(limits, clock, medium)), clock);
    if (!data) return undefined;
    const isSmall = data.log.bytes < limits.verifiedAtStartBytes;
    const isVerified = verifies === "if small" ? isSmall : verifies === "always";
    if (isVerified) await verifyAll(data, clock, isSmall ? undefined : jobThread);
    return { data, isVerified };
  } catch (error) {
    if (!isDamage(error)) throw error;
    logger?.warn("the index cannot be used: checking all data", { error: errorText(error) });
    return undefined;
  }
}

function verifyAll(data: StoredData, clock: Clock, thread?: JobThread): Promise<void> {
  const steps = scrub(data, { lastRevision: Infinity, stepBytes: VERIFIED_BYTES_A_TURN, thread });
  return awaitSteps(steps, clock);
}

async function awaitSteps<Result>(steps: Steps<Result, Wait>, clock: Clock): Promise<Result> {
  for (;;) {
    const { done, value } = steps.next();
    if (done) return value;
    await (typeof value === "number" ? sleep(clock, 0) : value);
  }
}

async function buildIndex(loader: StoreLoader, options: LoadOptions): Promise<OpenIndex> {
  const { medium, limits, clock } = options;
  const { revision } = loader.mark;
  if (await isUnused(loader, medium)) {
    return { data: new StoredData(medium, limits), isVerified: true };
  }
  const logger = revision > EMPTY_REVISION ? options.logger : undefined;
  logger?.info("building the index from the stored versions", { revision });
  const startedMs = clock.monotonicMs();
  const builder = new IndexBuilder(medium, loader, limits);
  for (const space of PREPARED_SPACES) {
    for await (const pairs of medium.scan(boundsOf(space))) {
      builder.prepare(pairs);
      if (medium.backlogBytes > BACKLOG_BYTES_MAX) await medium.flush();
    }
  }
  await medium.flush();
  let reportedMs = startedMs;
  for await (const pairs of medium.scan(boundsOf(SPACE_BLOCK))) {
    builder.addBlocks(pairs);
    if (medium.backlogBytes > BACKLOG_BYTES_MAX) await medium.flush();
    if (clock.monotonicMs() - reportedMs < PROGRESS_MS) continue;
    reportedMs = clock.monotonicMs();
    logger?.info("still building the index", { atRevision: builder.revision, revision });
  }
  const data = builder.finish();
  await medium.flush();
  logger?.info("index built", { tookMs: Math.round(clock.monotonicMs() - startedMs) });
  return { data, isVerified: true };
}

/** Whether the database has never held a version. It then needs no write before its first entry. */
async function isUnused({ mark, blocksSum }: StoreLoader, medium: StateMedium): Promise<boolean> {
  if (mark.revision > EMPTY_REVISION || blocksSum) return false;
  if (medium.indexFiles.list().length > 0) return false;
  for await (const pairs of medium.scan({ gte: END_OF_SMALL_PAIRS })) {
    if (pairs.length > 0) return false;
  }
  return true;
}

function boundsOf(space: number): KeyBounds {
  return { gte: Uint8Array.of(space), lt: Uint8Array.of(space + 1) };
}
