/**
 * The machine of a simulated member: the parts that outlive its processes (disk, clock, the node in
 * the network), and the process that may run on it.
 */
import { errorText, type Random, randomBelow, type Timer } from "@sagong/base";
import { deriveIdentity, type StoreLimits } from "@sagong/kv/parts";
import { randomLimits } from "@sagong/kv/testing";
import type { IdleFollowerLimits, LogStorage, RaftStatus, RaftView } from "@sagong/raft";
import type { Channel } from "@sagong/rpc";
import type { ServedState } from "../check/rebuilt-states.ts";
import type { SimulatedDisk } from "../disk/simulated-disk.ts";
import type { Network } from "../network/network.ts";
import type { SimulatedWorld } from "../world/simulated-world.ts";
import { digestFullState, servedStateOf } from "./digest-state.ts";
import { MemberClock } from "./member-clock.ts";
import { memberConfig } from "./member-config.ts";
import { MemberProcess } from "./member-process.ts";
import type { ReadMeter } from "./read-meter.ts";
import type { AppliedDigest, Loss, MemberFlags, SimulatedMember } from "./simulated-member.ts";

export interface MachineOptions {
  readonly name: string;
  /** The names of all members, including this one. */
  readonly names: readonly string[];
  readonly world: SimulatedWorld;
  readonly network: Network;
  readonly disk: SimulatedDisk;
  readonly flags: MemberFlags;
  readonly storeLimits?: Partial<StoreLimits> | undefined;
  readonly segmentBytes: number;
  readonly hasDefaultDelays?: boolean;
  readonly aroundLog?: (log: LogStorage) => LogStorage;
}

/** Grace period between SIGTERM and killing the member. */
const STOP_MS = 10_000;
/**
 * Upper bound for the in-memory value cache. The cache size varies from less than one block to more
 * than most runs write. Values outside the cache are read from the database.
 */
const HELD_BYTES_MAX = 256 * 1024;
/** Maximum uptime of a machine when a run begins: one day. */
const UPTIME_MS_MAX = 86_400_000;

/**
 * Half of the processes delay appends to followers wherever that is allowed, and report that no
 * client uses them. Otherwise this feature would hardly be tested: simulated leaders are not busy
 * enough, and almost all members have clients.
 */
function randomIdleFollowerLimits(chance: Random): IdleFollowerLimits | undefined {
  if (randomBelow(chance, 2) === 0) return undefined;
  const heldMs = 5 + randomBelow(chance, 45);
  return {
    appendsATick: 0,
    heldMs,
    heldEntriesMax: 1 + randomBelow(chance, 64),
    heldBytesMax: 65_536,
  };
}

export class Machine implements SimulatedMember {
  readonly name: string;
  /** The id of the current member. It changes if the member is removed and added again. */
  nodeId: bigint;
  readonly disk: SimulatedDisk;
  readonly clock: MemberClock;
  flags: MemberFlags;
  readonly ownFlags: MemberFlags;
  /** The flags of the latest start. */
  runningFlags: MemberFlags;
  initialClusterState: "new" | "existing" = "new";
  readonly #options: MachineOptions;
  readonly #onEnding = new Set<() => void>();
  readonly #onEnded = new Set<() => void>();
  #process: MemberProcess | undefined;
  #started: Promise<void> | undefined;
  #refuseStart: ((error: unknown) => void) | undefined;
  #failure: unknown;
  #resume: { readonly atMs: number; readonly timer: Timer } | undefined;
  #isLogBlocked = false;
  /** Whether the process waits because nobody reads its log. */
  #isInLogWrite = false;

  constructor(options: MachineOptions) {
    const { world, name, names, flags } = options;
    this.#options = options;
    this.name = name;
    this.flags = flags;
    this.ownFlags = flags;
    this.runningFlags = flags;
    this.disk = options.disk;
    const uptimeMs = (world.chance(`uptime ${name}`).nextUint32() / 2 ** 32) * UPTIME_MS_MAX;
    this.clock = new MemberClock(world, Math.floor(uptimeMs));
    this.nodeId = deriveIdentity(memberConfig(name, names, flags)).memberId;
  }

  get isRunning(): boolean {
    return this.#process !== undefined;
  }

  get isPaused(): boolean {
    return this.#process?.gate.isShut ?? false;
  }

  /** Whether clients can reach the member's services. */
  get isServing(): boolean {
    return this.#process?.composed !== undefined && !this.isPaused;
  }

  /** Whether the member has started, is not stopping, and has got back any data that it had lost. */
  get takesPart(): boolean {
    const composed = this.#process?.composed;
    if (!composed || this.#process?.isClosing || composed.bootstrap?.isOpen === false) return false;
    return !composed.raft.inspect().isRejoining;
  }

  get waitsForSlowJob(): boolean {
    return this.#process?.waitsForSlowJob ?? false;
  }

  /** Whether the member is between two slices of a long request. */
  get isApplying(): boolean {
    return this.#process?.composed?.state.store.phase.is("applying") ?? false;
  }

  get failure(): unknown {
    return this.#failure;
  }

  /** Calls the listener just before the process ends, while its state can still be seen. */
  onEnding(listener: () => void): void {
    this.#onEnding.add(listener);
  }

  /** Calls the listener when the process has ended, for any reason. */
  onEnded(listener: () => void): void {
    this.#onEnded.add(listener);
  }

  start(): Promise<void> {
    if (this.#started) return this.#started;
    const { name, names, world } = this.#options;
    const { initialClusterState } = this;
    const config = { ...memberConfig(name, names, this.flags), initialClusterState };
    const process = new MemberProcess({
      ...this.#options,
      config,
      onIdentity: ({ memberId }) => {
        this.nodeId = memberId;
      },
      clock: this.clock,
      randomSeed: world.chance(`member ${name}`).nextUint32(),
      heldBytesMax: randomBelow(world.chance(`held by ${name}`), HELD_BYTES_MAX),
      storeLimits: {
        ...randomLimits(world.chance(`limits of ${name}`)),
        // Without conditions a blocking read takes no time, so only 0 makes the member read ahead.
        blockedMsMax: randomBelow(world.chance(`reads of ${name}`), 4) === 0 ? 1 : 0,
        ...this.#options.storeLimits,
      },
      idleFollowers: this.#options.hasDefaultDelays
        ? undefined
        : randomIdleFollowerLimits(world.chance(`sparing of ${name}`)),
      // The local network of most runs is too fast for early commits.
      earlyCommitWrites: randomBelow(world.chance(`commits of ${name}`), 2) === 0 ? 0 : undefined,
      aroundLog: this.#options.aroundLog,
      onLogLine: () => this.#pauseIfLogBlocked(process),
    });
    this.#process = process;
    this.runningFlags = this.flags;
    this.#failure = undefined;
    this.#trace("starts", { phase: "begin" });
    this.#started = new Promise((resolve, reject) => {
      this.#refuseStart = reject;
      process
        .start(() => void this.#fail(process))
        .then(
          () => {
            this.#trace("serves");
            resolve();
          },
          (error: unknown) => this.#onStartFailed(process, error),
        );
    });
    this.#started.catch(() => {}); // `failure` reports the error, too.
    return this.#started;
  }

  kill(loss: Loss): void {
    const wasRunning = this.isRunning;
    this.#end({ hasPower: loss === "process" });
    this.disk.crash(loss);
    if (wasRunning) this.#notifyEnded(loss === "process" ? "killed" : "without power");
  }

  async stop(): Promise<void> {
    const process = this.#process;
    if (!process) return;
    this.#trace("is asked to end");
    await new Promise<void>((resolve) => {
      const timer = this.#options.world.after(STOP_MS, () => {
        if (this.#process === process) this.kill("process");
        resolve();
      });
      process.gate.enter(() => {
        process.close().then(
          () => {
            timer.cancel();
            this.#endGracefully(process);
            resolve();
          },
          (error: unknown) => {
            timer.cancel();
            this.#failure = error;
            this.kill("process");
            resolve();
          },
        );
      });
    });
  }

  pause(ms: number): void {
    const process = this.#process;
    const { world } = this.#options;
    const atMs = world.nowMs + ms;
    if (!process || (this.#resume && this.#resume.atMs >= atMs)) return;
    this.#resume?.timer.cancel();
    if (!process.gate.isShut) this.#trace("paused");
    process.gate.shut();
    const timer = world.after(ms, () => {
      this.#resume = undefined;
      this.#continueProcess(process);
    });
    this.#resume = { atMs, timer };
  }

  get isLogBlocked(): boolean {
    return this.#isLogBlocked;
  }

  set isLogBlocked(isBlocked: boolean) {
    this.#isLogBlocked = isBlocked;
    if (isBlocked || !this.#isInLogWrite) return;
    this.#isInLogWrite = false;
    if (this.#process) this.#continueProcess(this.#process);
  }

  /**
   * On Linux, writes to a pipe are blocking, and stop the event loop. In the simulation this begins
   * at the end of the event.
   */
  #pauseIfLogBlocked(process: MemberProcess): void {
    if (!this.#isLogBlocked || this.#isInLogWrite || this.#process !== process) return;
    this.#isInLogWrite = true;
    this.#trace("waits for the reader of its log");
    process.gate.shut();
  }

  /** Lets the process continue, unless it is stopped for another reason. */
  #continueProcess(process: MemberProcess): void {
    if (this.#resume || this.#isInLogWrite) return;
    this.#trace("goes on");
    process.gate.open();
  }

  channel(client: string): Channel {
    const { network, world } = this.#options;
    return network.channel({ client, server: this.name, port: "client", clock: world.clock });
  }

  raftStatus(): RaftStatus | undefined {
    return this.#process?.composed?.raft.status();
  }

  raftView(): RaftView | undefined {
    return this.#process?.composed?.raft.inspect();
  }

  /** Changes whenever the process may have done something; undefined if there is no process. */
  get steps(): number | undefined {
    return this.#process?.gate.entered;
  }

  /** The highest cost of one event in the current process. */
  get longestWorkMs(): number {
    return this.#process?.gate.longestWorkMs ?? 0;
  }

  appliedDigest(): AppliedDigest | undefined {
    const state = this.#process?.composed?.state;
    return state && this.reads?.unmetered(() => digestFullState(state));
  }

  get reads(): ReadMeter | undefined {
    return this.#process?.reads;
  }

  /** The size of all versions that the member stores. */
  get storedBytes(): number {
    return this.#process?.composed?.state.store.log.bytes ?? 0;
  }

  /** The most that the member's caches may hold. */
  get cacheBytes(): number {
    const limits = this.#process?.composed?.state.store.limits;
    if (!limits) return 0;
    const { heldBytesMax, indexCacheBytes, directoryCacheBytes, fetchedBytesMax } = limits;
    return heldBytesMax + indexCacheBytes + directoryCacheBytes + fetchedBytesMax;
  }

  /** Undefined if the member is not running, has failed, or has no intact state. */
  servedState(): ServedState | undefined {
    const process = this.#process;
    // A fatal error can interrupt the application of an entry.
    if (!process?.composed || process.fatal) return undefined;
    return servedStateOf(process.composed, process.reads);
  }

  /** Behaves like the daemon after a fatal error: closes everything that it can, and exits. */
  async #fail(process: MemberProcess): Promise<void> {
    if (this.#process !== process) return;
    this.#failure = process.fatal?.error;
    this.#trace(`stops itself: ${errorText(this.#failure)}`);
    // During startup, `start` rejects instead, with the same result.
    if (!process.composed) return;
    this.#options.world.after(STOP_MS, () => {
      if (this.#process === process) this.kill("process");
    });
    try {
      await process.close();
    } finally {
      if (this.#process === process) this.kill("process");
    }
  }

  #onStartFailed(process: MemberProcess, error: unknown): void {
    if (this.#process !== process) return;
    this.#failure = error;
    this.#end({ hasPower: true }, error);
    this.disk.crash("process");
    this.#notifyEnded(`refuses to start: ${errorText(error)}`);
  }

  #endGracefully(process: MemberProcess): void {
    if (this.#process !== process) return;
    this.#end({ hasPower: true });
    this.disk.unmount();
    this.#notifyEnded("ended");
  }

  #end(power: { readonly hasPower: boolean }, why: unknown = new Error("it was killed")): void {
    for (const listener of this.#onEnding) listener();
    this.#process?.gate.kill();
    this.#process = undefined;
    this.#resume?.timer.cancel();
    this.#resume = undefined;
    this.#isInLogWrite = false;
    this.#started = undefined;
    this.#refuseStart?.(why); // Has no effect if the member already serves.
    this.#refuseStart = undefined;
    this.#options.network.detachProcess(this.name, power);
  }

  #notifyEnded(text: string): void {
    this.#trace(text, { phase: "end" });
    for (const listener of this.#onEnded) listener();
  }

  /**
   * Adds a trace event. The event's phase refers to the process, which begins when it is started.
   */
  #trace(text: string, rest: { readonly phase?: "begin" | "end" } = {}): void {
    this.#options.world.trace.add({ kind: "process", who: this.name, text, ...rest });
  }
}
