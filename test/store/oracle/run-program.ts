/**
 * Runs one program on a pair of servers, and compares every answer. After a known bug that may leave
 * the servers with different states, only the program's rebuild still runs: its check does not
 * depend on equal states.
 */
import {
  AuthService,
  type CompactionRequest,
  KvService,
  type TxnRequest,
} from "@sagong/kv/testing";
import { isDeepStrictEqual } from "node:util";
import { RunningBackup } from "./backups.ts";
import { Difference, expectEqual } from "./difference.ts";
import { endsProgram, knownBugOf } from "./known-bugs/known-bugs.ts";
import type { ServerPair } from "./pair.ts";
import { type StateReadOptions, readState } from "./readable-state.ts";
import { compactOurs, rebuild, RESTARTS } from "./rebuild.ts";
import { putsDeletedKey } from "./rewrites.ts";
import type { OracleServer } from "./server.ts";
import {
  answerOf,
  PRESENT_REVISION,
  type Rebuild,
  type RebuildStep,
  type RequestStep,
  type Step,
} from "./step.ts";

/** The part of the state that is compared at the end of each program. */
const AT_THE_END: StateReadOptions = { revisionsMax: 5, events: "none" };
const LOST_PUT =
  "etcd since 3.5 loses a put if it is compacted at a transaction that deletes and puts the key";

export interface Outcome {
  /** Number of requests whose answers were compared. */
  readonly calls: number;
  readonly rebuilds: readonly Rebuild[];
  /** The name of each known bug that the program hit, once per occurrence. */
  readonly knownBugs: readonly string[];
  /** Whether a known bug has ended the program early. */
  readonly isCut: boolean;
  /** The first difference, and the steps that have run up to it. */
  readonly difference?: { readonly text: string; readonly steps: readonly Step[] };
}

export async function runProgram(pair: ServerPair, program: readonly Step[]): Promise<Outcome> {
  const run = new ProgramRun(pair);
  let begun = 0;
  try {
    await run.begin();
    for (const step of program) {
      begun++;
      await run.take(step);
    }
    await run.end();
    return run.outcome;
  } catch (error) {
    if (!(error instanceof Difference)) throw error;
    return { ...run.outcome, difference: { text: error.message, steps: program.slice(0, begun) } };
  } finally {
    await run.close();
  }
}

class ProgramRun {
  readonly #pair: ServerPair;
  readonly #rebuilds: Rebuild[] = [];
  readonly #knownBugs: string[] = [];
  /** Revisions at which etcd must not be compacted (see `rewrites.ts`). */
  readonly #rewrites = new Set<number>();
  #calls = 0;
  #isCut = false;
  #backup: RunningBackup | undefined;

  constructor(pair: ServerPair) {
    this.#pair = pair;
  }

  get outcome(): Outcome {
    return {
      calls: this.#calls,
      rebuilds: this.#rebuilds,
      knownBugs: this.#knownBugs,
      isCut: this.#isCut,
    };
  }

  async begin(): Promise<void> {
    const { ours, theirs } = this.#pair;
    const [own, other] = await this.#onBoth((server) => server.removeEverything());
    const revision = Math.max(own, other);
    await Promise.all([ours.begin(own, revision), theirs.begin(other, revision)]);
  }

  async take(step: Step): Promise<void> {
    const { ours, theirs } = this.#pair;
    const shift = Math.max(0, ours.revision - PRESENT_REVISION);
    for (const { names } of [ours, theirs]) names.shift = shift;
    if (step.kind === "begin-backup") this.#backup = await RunningBackup.start(this.#pair);
    else if (step.kind === "rebuild") await this.#rebuild(step, shift);
    else if (!this.#isCut) await this.#request(step, shift);
  }

  async end(): Promise<void> {
    if (this.#isCut) return;
    await this.#pause();
    await this.#compareStates({ ...this.#shared, ...AT_THE_END });
  }

  async close(): Promise<void> {
    await this.#backup?.stop();
  }

  /**
   * The part of the state in which etcd is the reference. etcd 3.4 drops the deletions of the
   * compacted revision, and its hashes differ from those of later releases if a key is deleted and
   * put.
   */
  get #shared(): StateReadOptions {
    if (this.#pair.minor >= 5) return { events: "all" };
    return { events: "after the compaction", withoutHash: this.#rewrites };
  }

  async #request(step: RequestStep, shift: number): Promise<void> {
    if (step.kind === "call" && step.path === KvService.methods.compact.path) {
      const { revision } = step.request as CompactionRequest;
      if (revision > 0 && this.#rewrites.has(revision + shift)) {
        await this.#pause();
        await compactOurs(this.#pair, revision + shift);
        return await this.#mirrorCompaction(revision + shift);
      }
    }
    const [answer, wanted] = await this.#onBoth((server) => server.run(step));
    this.#calls++;
    this.#compare(step, answer, wanted);
    // One known etcd bug is visible in the roles at once, but causes a refusal only much later.
    if (step.kind === "call" && step.path === AuthService.methods.roleGrantPermission.path) {
      await this.#compareStates({ revisionsMax: 0, events: "none" });
    }
    if (
      step.kind === "call" &&
      step.path === KvService.methods.txn.path &&
      putsDeletedKey(step.request as TxnRequest, wanted)
    ) {
      this.#rewrites.add(this.#pair.theirs.revision);
    }
  }

  async #rebuild({ how, revision: asked }: RebuildStep, shift: number): Promise<void> {
    await this.#pause();
    if (!RESTARTS.has(how)) await this.#onBoth((server) => server.removeOtherMembers());
    await this.#compareStates(this.#shared);
    const revision = Math.min(asked + shift, this.#pair.ours.revision);
    const isCompacted = how === "compaction and restart";
    if (isCompacted) await compactOurs(this.#pair, revision);
    await rebuild(this.#pair, { how, shared: this.#shared, backup: this.#backup });
    this.#rebuilds.push(how);
    if (isCompacted && !this.#isCut) await this.#mirrorCompaction(revision);
  }

  /** Makes etcd equal to our store again after only ours was compacted. */
  async #mirrorCompaction(revision: number): Promise<void> {
    const { theirs } = this.#pair;
    if (this.#rewrites.has(revision)) {
      this.#knownBugs.push(LOST_PUT);
      this.#rewrites.clear();
      await this.#onBoth((server) => server.compactAll());
      return;
    }
    const { compactRevision } = await readState(theirs, { revisionsMax: 0, events: "none" });
    if (revision <= compactRevision) return;
    const request = { revision: theirs.names.serverRevisionOf(revision), physical: true };
    await theirs.callAsRoot(KvService.methods.compact, request);
  }

  async #pause(): Promise<void> {
    const [told, wanted] = await this.#onBoth((server) => server.pause());
    this.#compare(undefined, told, wanted);
    // etcd's hashes can change while it cleans up after a compaction. etcd refuses this second
    // request, but answers only after the clean-up, so sending it waits for the clean-up.
    const again = { revision: 1, physical: true };
    await answerOf(this.#pair.theirs.callAsRoot(KvService.methods.compact, again));
  }

  async #compareStates(extent: StateReadOptions): Promise<void> {
    if (this.#isCut) return;
    const states = await this.#onBoth((server) => readState(server, extent));
    // Each server has generated its own lease ids.
    const hasOwnHashes = this.#pair.ours.names.hasPutDrawnLease;
    const [state, wanted] = hasOwnHashes ? states.map((one) => ({ ...one, hashAt: {} })) : states;
    this.#compare(undefined, state, wanted);
  }

  #compare(step: RequestStep | undefined, ours: unknown, theirs: unknown): void {
    if (this.#isCut || isDeepStrictEqual(ours, theirs)) return;
    const { minor, theirs: original } = this.#pair;
    const { alarms, names } = original;
    const bug = knownBugOf(minor, { step, ours, theirs, alarms, shift: names.shift });
    if (bug === undefined) return expectEqual(ours, theirs, ["ours", "etcd"]);
    this.#knownBugs.push(bug);
    this.#isCut = endsProgram(bug);
  }

  #onBoth<T>(act: (server: OracleServer) => Promise<T>): Promise<[T, T]> {
    return Promise.all([act(this.#pair.ours), act(this.#pair.theirs)]);
  }
}
