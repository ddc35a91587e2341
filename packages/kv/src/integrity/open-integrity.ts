/**
 * Wires up the components that keep a member's data consistent with its peers: comparison and
 * repair.
 */
import type { Clock, Logger, Random } from "@sagong/base";
import type { RaftNode } from "@sagong/raft";
import type { ServiceImplementation } from "@sagong/rpc";
import type { PeerChannels } from "../cluster/peer-channels.ts";
import type { HashCheckPolicy } from "../config/flags/maintenance.ts";
import type { StoreConfig } from "../config/store-config.ts";
import type { AppliedWaiters } from "../consensus/applied-waiters.ts";
import type { LinearizableReads } from "../consensus/linearizable-reads.ts";
import type { RequestProposer } from "../consensus/request-proposer.ts";
import type { MemberDisk } from "../disk/member-disk.ts";
import { StoreError } from "../errors/store-error.ts";
import {
  AlarmAction,
  AlarmType,
  type HashKVRequest,
  type HashKVResponse,
  type SnapshotResponse,
} from "../gen/rpc.ts";
import { DamageReport, type ServedChecksums } from "../gen/store.ts";
import type { Gate } from "../rpc/gate-calls.ts";
import type { OpenState } from "../state/open-state.ts";
import type { StepDriver } from "../state/step-driver.ts";
import { compareMembers } from "./compare-members.ts";
import { HashChecks } from "./hash-checks.ts";
import { createPeerStateService } from "./peer-state-service.ts";
import { Repair } from "./repair.ts";
import { computeServedChecksums } from "./served-checksums.ts";

interface IntegrityDependencies {
  readonly config: Pick<StoreConfig, "corruptCheck" | "comparesAfterStart">;
  readonly memberId: bigint;
  readonly state: OpenState;
  readonly raft: RaftNode;
  readonly channels: PeerChannels;
  readonly reads: LinearizableReads;
  readonly applied: AppliedWaiters;
  readonly hashState: (request: HashKVRequest) => Promise<HashKVResponse>;
  readonly snapshot: (signal: AbortSignal) => AsyncIterable<SnapshotResponse>;
  readonly disk: Pick<MemberDisk, "saveReplaced">;
  readonly log: RequestProposer;
  readonly clock: Clock;
  readonly random: Random;
  readonly driver: StepDriver;
  readonly logger: Logger;
  readonly onFatal: (error: unknown) => void;
}

export interface Integrity {
  /** The service to register on the peer port. */
  readonly service: ServiceImplementation;
  /** Delays clients until the first comparison has ended. Undefined if there is no such comparison. */
  readonly gate: Gate | undefined;
  start(): void;
  /** Called after each batch of entries. */
  onApplied(): void;
  close(): Promise<void>;
}

const NO_CHECKS: HashCheckPolicy = { isInitial: false, intervalMs: 0, compactionMs: 0 };

export function openIntegrity(around: IntegrityDependencies): Integrity {
  const { config, state, raft, reads, memberId, log } = around;
  const { refillable, store, applier } = state;
  const isDamaged = (): boolean => refillable.isHeld;
  const report = (found: Partial<DamageReport>): Promise<unknown> =>
    log.proposeOwn("damage", DamageReport.create(found));
  const saveState = async (signal: AbortSignal): Promise<string | undefined> => {
    const { revision } = store;
    if (revision <= 1) return undefined;
    const checkRoom = async (): Promise<void> => state.medium.space?.checkRepair(store.log.bytes);
    const messages = around.snapshot(signal);
    return await around.disk.saveReplaced?.({ revision, checkRoom, messages });
  };
  const { declarations } = applier;
  const repair = new Repair({ ...around, ...state, report, saveState, declarations });
  const policy = config.corruptCheck ?? NO_CHECKS;
  const upToDate = (): Promise<void> => reads.wait();
  const servedAt = async (comparisonId: number): Promise<ServedChecksums> =>
    await around.driver.run(computeServedChecksums(comparisonId, applier.served, store));
  const members = { ...around, ...state, upToDate, servedAt, report };
  const checks = new HashChecks({
    ...around,
    policy,
    report,
    upToDate,
    compare: () => compareMembers(members),
    compactRevision: () => store.compactRevision,
    mayJudge: () => raft.status().role === "leader" && !isDamaged(),
    alarmAll: () =>
      log.proposeOwn("alarm", {
        action: AlarmAction.ACTIVATE,
        memberId: 0n,
        alarm: AlarmType.CORRUPT,
      }),
  });
  const gate = policy.isInitial ? new StartGate() : undefined;
  return {
    service: createPeerStateService({ ...around, machine: refillable, isDamaged, servedAt }),
    gate,
    start: () => {
      repair.start();
      checks.start();
      // Without peers, there is no other data to compare with.
      const isAlone = state.membership.list().every(({ id }) => id === memberId);
      if (isAlone) gate?.open();
      else if (gate) void checks.runInitialCheck().then(() => gate.open());
      else if (config.comparesAfterStart && store.revision > 1) checks.checkInBackground();
    },
    onApplied: () => repair.onApplied(),
    close: async () => {
      gate?.refuse(new StoreError("stopped"));
      await checks.close();
      await repair.close();
    },
  };
}

class StartGate implements Gate {
  readonly #opened = Promise.withResolvers<void>();
  readonly opened: Promise<void> = this.#opened.promise;
  isOpen = false;

  constructor() {
    this.opened.catch(() => {}); // There may be no client that waits for this promise.
  }

  open(): void {
    this.isOpen = true;
    this.#opened.resolve();
  }

  refuse(error: unknown): void {
    this.#opened.reject(error);
  }
}
