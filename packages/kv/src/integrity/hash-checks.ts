/**
 * Decides when the members' data is compared (compare-members.ts), and acts on the result. The
 * leader compares at intervals and after compactions. A member compares before it serves its first
 * client, or in the background after its start. Flags enable each of these checks.
 *
 * A difference from the majority is reported through the log, so that the affected member sees it
 * in order with the other entries (repair.ts). If there is no majority, no data is changed, because
 * nobody knows what was acknowledged. A CORRUPT alarm with no member id then stops all writes, as
 * in etcd. The check after a start runs without an operator's request, so it raises the alarm only
 * if all voters have answered. Otherwise it tries again: a silent one may complete a majority.
 */
import { type Clock, errorText, type Logger, sleep, TaskGroup } from "@sagong/base";
import { majorityOf } from "@sagong/raft";
import { idText } from "../cluster/identity.ts";
import type { HashCheckPolicy } from "../config/flags/maintenance.ts";
import type { DamageReport } from "../gen/store.ts";
import type { Comparison } from "./compare-members.ts";

interface HashChecksOptions {
  readonly policy: HashCheckPolicy;
  readonly compare: () => Promise<Comparison>;
  /** Resolves when this member has applied all committed entries. Rejects if there is no leader. */
  readonly upToDate: () => Promise<void>;
  readonly compactRevision: () => number;
  /** Whether this member is the leader and its own data is not known to be damaged. */
  readonly mayJudge: () => boolean;
  readonly report: (report: Partial<DamageReport>) => Promise<unknown>;
  /** Raises a CORRUPT alarm that names no member. */
  readonly alarmAll: () => Promise<unknown>;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly onFatal: (error: unknown) => void;
}

/** Maximum time that a member waits for a majority. After that, it serves clients without a comparison. */
const INITIAL_MS = 10_000;
const RETRY_MS = 200;
/**
 * Delays before the comparison attempts after a start. The first delay lets the member catch up.
 * Later delays grow, because each attempt makes every member read its whole store.
 */
const AFTER_START_MS = [5_000, 10_000, 30_000, 60_000, 300_000, 900_000, 3_600_000];

export class HashChecks {
  readonly #options: HashChecksOptions;
  readonly #abortController = new AbortController();
  readonly #tasks: TaskGroup;

  constructor(options: HashChecksOptions) {
    this.#options = options;
    this.#tasks = new TaskGroup(options.onFatal);
  }

  start(): void {
    const { policy, compactRevision } = this.#options;
    if (policy.intervalMs > 0) this.#runPeriodically(policy.intervalMs, () => true);
    if (policy.compactionMs === 0) return;
    let seen = 0;
    this.#runPeriodically(policy.compactionMs, () => {
      const revision = compactRevision();
      const isNew = revision !== seen;
      seen = revision;
      return isNew;
    });
  }

  /** Compares in the background, until a majority has answered and the verdict is final. */
  checkInBackground(): void {
    const { logger, upToDate } = this.#options;
    this.#tasks.run("check hashes after the start", async () => {
      let why = "no majority has answered";
      for (const pauseMs of AFTER_START_MS) {
        await this.#pause(pauseMs);
        if (this.#abortController.signal.aborted) return;
        try {
          await upToDate();
          const comparison = await this.#checkNow({ needsAllVoters: true });
          if (hasMajority(comparison) && !dependsOnSilentVoter(comparison)) return;
        } catch (error) {
          why = errorText(error);
        }
      }
      logger.warn("members' data not compared", { error: why });
    });
  }

  async close(): Promise<void> {
    this.#abortController.abort(new Error("this member is closed"));
    await this.#tasks.settled();
  }

  /** Resolves when the peers' answers show that this member may serve clients. Never rejects. */
  async runInitialCheck(): Promise<void> {
    const { clock, logger, policy } = this.#options;
    if (!policy.isInitial) return;
    const endMs = clock.monotonicMs() + INITIAL_MS;
    let why = "no majority has answered";
    while (clock.monotonicMs() < endMs && !this.#abortController.signal.aborted) {
      try {
        await this.#options.upToDate();
        if (hasMajority(await this.#checkNow())) return;
      } catch (error) {
        why = errorText(error);
      }
      await this.#pause(RETRY_MS);
    }
    logger.warn("this member serves clients although its data could not be compared", { why });
  }

  #runPeriodically(intervalMs: number, isDue: () => boolean): void {
    this.#tasks.run("check hashes", async () => {
      for (;;) {
        await this.#pause(intervalMs);
        if (this.#abortController.signal.aborted) return;
        if (!this.#options.mayJudge() || !isDue()) continue;
        try {
          await this.#checkNow();
        } catch (error) {
          if (this.#abortController.signal.aborted) return;
          this.#options.logger.warn("members' data not compared", { error: errorText(error) });
        }
      }
    });
  }

  /**
   * Acts only if a second comparison confirms the result. A member may have installed a snapshot
   * while the answers were being collected.
   */
  async #checkNow({ needsAllVoters } = { needsAllVoters: false }): Promise<Comparison> {
    const { logger, compare, report, alarmAll } = this.#options;
    const first = await compare();
    const { answers, revision } = first;
    if (first.verdict.kind === "alike") {
      logger.info("members' data compared", {
        revision,
        members: answers.length,
        of: first.subject,
      });
      return first;
    }
    const second = await compare();
    const { verdict } = second;
    if (verdict.kind === "alike") return second;
    const hashes = second.answers.map(({ memberId, hash }) => `${idText(memberId)}=${hash}`);
    const found = { revision: second.revision, of: second.subject, hashes: hashes.join(",") };
    if (needsAllVoters && dependsOnSilentVoter(second)) {
      logger.error("members' data differ, and a silent member must decide which is right", found);
      return second;
    }
    if (verdict.kind === "undecided") {
      logger.error("members' data differ, and no majority agrees: all writes are stopped", found);
      await alarmAll();
      return second;
    }
    const members = verdict.members.map(idText).join(",");
    logger.error("members' data differ from the majority's", { ...found, members });
    await report({ damaged: verdict.members, repaired: [] });
    return second;
  }

  async #pause(ms: number): Promise<void> {
    // The delay ends early only when the member closes.
    await sleep(this.#options.clock, ms, this.#abortController.signal);
  }
}

function dependsOnSilentVoter({ verdict, answers, voterCount }: Comparison): boolean {
  return verdict.kind === "undecided" && answers.filter((one) => one.isVoter).length < voterCount;
}

function hasMajority({ answers, voterCount }: Comparison): boolean {
  return answers.length >= majorityOf(voterCount);
}
