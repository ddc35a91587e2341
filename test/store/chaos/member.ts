/**
 * One member: a daemon with its own network namespace, disk (a tmpfs of limited size) and
 * surroundings (surroundings.c). Faults kill it, stop it, and start it again with other flags. Its
 * log is a file that contains all starts.
 *
 * M1 the end of every process is judged once. It was requested, or a trouble excuses it
 * (trouble.ts), or it is reported as unexpected.
 * M2 a process that ended because of a trouble that is healed by now is restarted, as a supervisor
 * would do. If the trouble still exists, the process stays down until a fault or the heal starts
 * it.
 * M3 only a disk that has lied since the last repair excuses a damaged database. The member repairs
 * itself, so no client would notice a missing sync.
 */
import { execFileSync } from "node:child_process";
import { once } from "node:events";
import {
  cpSync,
  createWriteStream,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  statfsSync,
  type WriteStream,
} from "node:fs";
import { join } from "node:path";
import type { Random } from "@sagong/base";
import { type Flags, LISTENING, StoreProcess } from "../../support/store-process.ts";
import { retryUntil } from "../../support/until.ts";
import type { ChaosNetwork } from "./network.ts";
import type { MemoryGroup } from "./surroundings/memory-group.ts";
import { losePower, type PowerLoss } from "./surroundings/power-loss.ts";
import { type DiskSpeed, SystemFaultControl } from "./surroundings/surroundings.ts";
import { type Cause, findCausingFault, type InjectedFault } from "./trouble.ts";

/**
 * Timeout until a member is ready. A single member of a cluster is never ready; with a majority it
 * takes seconds.
 */
const READY_LIMIT_MS = 60_000;
/**
 * Timeout for a stop. The member finishes its requests and transfers leadership, which takes
 * seconds.
 */
const STOP_LIMIT_MS = 30_000;
/**
 * Timeout for a pause. The kernel stops all threads immediately, except those inside a system call.
 */
const PAUSE_LIMIT_MS = 10_000;
/** Much more than the data of a run. */
const DISK_SIZE = "256m";
/**
 * Maximum attempts to fill the disk. The member writes at the same time, so the free space may have
 * become smaller.
 */
const FILL_ATTEMPTS_MAX = 20;
/**
 * Maximum attempts to limit the memory. The member's usage grows at the same time, so the limit may
 * already be too small.
 */
const LIMIT_ATTEMPTS_MAX = 20;
const DAMAGE = /the database is damaged.*/;
const REPAIR = "was restored from another member";

export interface ChaosMemberOptions {
  readonly name: string;
  readonly network: ChaosNetwork;
  /** Folder of the run. The member uses a subfolder with its name. */
  readonly folder: string;
  readonly flags: Flags;
  /** The library that `buildFaultLibrary` built. */
  readonly library: string;
  readonly diskSpeed: DiskSpeed | undefined;
  /** Memory cgroup; undefined if the machine does not support it. The member removes it. */
  readonly memory: MemoryGroup | undefined;
  readonly onStart: (member: ChaosMember) => void;
  /** `why` is the reason that excuses the process's exit, or undefined if there is none. */
  readonly onEnd: (member: ChaosMember, how: number | string, why: string | undefined) => void;
  /** Called with the member's report of damage that nothing excuses (M3). */
  readonly onDamage: (member: ChaosMember, report: string) => void;
}

/** A process, from its start until its exit has been classified as expected or unexpected. */
interface RunningProcess {
  readonly process: StoreProcess;
  readonly launchedMs: number;
  /** Signals that were sent to end the process. */
  readonly asked: Set<NodeJS.Signals>;
  /** Number of out-of-memory kills before the start. */
  readonly memoryKills: number;
  /**
   * Whether the member has reported that it serves. Stored here because only the end of its output
   * is kept.
   */
  isReady: boolean;
  /** Whether the member did not stop after it was asked to. */
  isOverdue: boolean;
}

export class ChaosMember {
  readonly name: string;
  readonly endpoint: string;
  readonly surroundings: SystemFaultControl;
  /** Flags for the next start. */
  flags: Flags;
  readonly #options: ChaosMemberOptions;
  readonly #log: WriteStream;
  readonly #disk: string;
  #running: RunningProcess | undefined;
  #output = "";
  #troubles: InjectedFault[] = [];
  #isWiped = false;
  #isClosing = false;
  #liesBeforeRepair = 0;

  constructor(options: ChaosMemberOptions) {
    const { name, network, folder, flags } = options;
    this.#options = options;
    this.name = name;
    this.endpoint = network.clientEndpoint(name);
    this.flags = flags;
    this.#disk = join(folder, name, "disk");
    mkdirSync(this.#disk, { recursive: true });
    execFileSync("mount", ["-t", "tmpfs", "-o", `size=${DISK_SIZE}`, "chaos", this.#disk]);
    const { library } = options;
    this.surroundings = new SystemFaultControl({
      library,
      folder: join(folder, name),
      root: this.#disk,
    });
    this.#log = createWriteStream(join(folder, `${name}.log`));
  }

  get dataDir(): string {
    return join(this.#disk, "data");
  }

  get hasMemoryLimit(): boolean {
    return this.#options.memory !== undefined;
  }

  /** True until the process's exit has been classified as expected or unexpected. */
  get isRunning(): boolean {
    return this.#running !== undefined;
  }

  get isPaused(): boolean {
    return this.#running?.process.isPaused ?? false;
  }

  /** The most memory that the running process has had resident. */
  get peakBytes(): number {
    const status = readFileSync(`/proc/${this.#running?.process.pid}/status`, "utf8");
    return Number(/VmHWM:\s+(\d+) kB/.exec(status)?.[1]) * 1024;
  }

  /** Output since the last start. */
  get output(): string {
    return this.#running?.process.output ?? this.#output;
  }

  /** Starts the process if it is not running. */
  launch(): void {
    if (this.isRunning) return;
    const { network, memory, diskSpeed } = this.#options;
    const state = this.#isWiped ? "existing" : "new";
    const flags = { ...this.flags, "data-dir": this.dataDir, "initial-cluster-state": state };
    const process = new StoreProcess(this.name, this.endpoint, flags, {
      prefix: [
        ...network.launchPrefix(this.name),
        ...(memory?.launchPrefix ?? []),
        ...this.surroundings.prepareLaunch(diskSpeed),
      ],
      onOutput: (text) => {
        this.#log.write(text);
        this.#checkDamage(text);
        // Searches the whole output, because a line may arrive in two parts.
        running.isReady ||= LISTENING.test(process.output);
      },
    });
    const running: RunningProcess = {
      process,
      launchedMs: performance.now(),
      asked: new Set(),
      memoryKills: memory?.kills ?? 0,
      isReady: false,
      isOverdue: false,
    };
    this.#running = running;
    process.spawn();
    this.#options.onStart(this);
    // The first waiter runs first, so `kill()` and `stop()` resolve after the classification.
    void process.exited.then((how) => this.#classifyExit(running, how));
  }

  /**
   * Resolves when the member serves. Rejects if it has ended and stays down, or after a timeout.
   */
  async ready(limitMs: number = READY_LIMIT_MS): Promise<void> {
    const isReady = await retryUntil(`${this.name} is ready or ends`, limitMs, async () => {
      if (!this.isRunning) return false;
      if (this.#running?.isReady === true) return true;
      throw new Error(`${this.name} has said:\n${this.output.slice(-2000)}`);
    });
    if (!isReady) throw new Error(`${this.name} ended:\n${this.output.slice(-2000)}`);
  }

  /** Registers a cause that excuses an exit of the process until the fault is healed. */
  allowExitDuring(cause: Cause): void {
    this.#troubles.push({ cause, healedMs: undefined });
  }

  /**
   * Turns off the injected faults. A process that was affected by a fault may still exit because of
   * it afterwards.
   */
  heal(): void {
    this.surroundings.heal();
    this.#options.memory?.removeLimit();
    rmSync(this.#ballast, { force: true });
    if (this.isPaused) this.resume();
    const healedMs = performance.now();
    for (const trouble of this.#troubles) trouble.healedMs ??= healedMs;
  }

  /** Fills the disk except for some bytes. */
  fillDisk(leftBytes: number): void {
    for (let attempt = 1; ; attempt++) {
      const { bavail, bsize } = statfsSync(this.#disk);
      const bytes = Math.max(bsize, bavail * bsize - leftBytes);
      try {
        execFileSync("fallocate", ["-l", String(bytes), this.#ballast], { stdio: "pipe" });
        return;
      } catch (error) {
        if (attempt === FILL_ATTEMPTS_MAX) throw error;
      }
    }
  }

  /** Limits the memory to the current usage and some more bytes. */
  limitMemory(moreBytes: number): void {
    const { memory } = this.#options;
    if (!memory) throw new Error(`Cannot limit the memory of ${this.name}: it is in no cgroup`);
    for (let attempt = 1; ; attempt++) {
      try {
        return memory.limit(memory.usageBytes + moreBytes);
      } catch (error) {
        if (attempt === LIMIT_ATTEMPTS_MAX) throw error;
      }
    }
  }

  /** Kills the member and removes everything that it had not made durable. */
  async losePower(random: Random): Promise<PowerLoss> {
    await this.kill();
    return losePower(this.dataDir, this.surroundings, random);
  }

  /** Copies the disk's current content. The member must be paused or stopped. */
  saveDisk(): void {
    rmSync(this.#saved, { recursive: true, force: true });
    cpSync(this.dataDir, this.#saved, { recursive: true, preserveTimestamps: true });
  }

  /** Restores the copied content. The member must be stopped. */
  restoreDisk(): void {
    this.wipe();
    cpSync(this.#saved, this.dataDir, { recursive: true, preserveTimestamps: true });
  }

  async kill(): Promise<void> {
    const running = this.#running;
    if (!running) return;
    running.asked.add("SIGKILL");
    await running.process.end("SIGKILL");
  }

  /** Sends SIGTERM, and SIGKILL after a timeout. Only a slow disk excuses the timeout. */
  async stop(): Promise<void> {
    const running = this.#running;
    if (!running) return;
    running.asked.add("SIGTERM");
    const late = setTimeout(() => {
      running.isOverdue = !this.surroundings.isSlow;
      running.asked.add("SIGKILL");
      running.process.signal("SIGKILL");
    }, STOP_LIMIT_MS);
    await running.process.end("SIGTERM");
    clearTimeout(late);
  }

  /** Stops the member. With `keepsData`, its disk's data is copied into the log folder. */
  async close({ keepsData }: { readonly keepsData: boolean }): Promise<void> {
    this.#isClosing = true;
    await this.kill();
    if (keepsData) cpSync(this.dataDir, join(this.#disk, "..", "data"), { recursive: true });
    execFileSync("umount", [this.#disk]);
    this.#options.memory?.remove();
    this.#log.end();
    await once(this.#log, "close");
  }

  /**
   * Deletes the member's data. The member must be stopped. From now on it starts with the flag for
   * an existing cluster, as its own error message advises, and gets its data from the others.
   */
  wipe(): void {
    if (this.isRunning) throw new Error(`Cannot wipe ${this.name}: it runs`);
    rmSync(this.dataDir, { recursive: true });
    this.#isWiped = true;
    this.surroundings.clearJournal();
  }

  pause(): void {
    this.#running?.process.signal("SIGSTOP");
  }

  /** Pauses the member and resolves when all its threads are stopped. */
  async pauseAllThreads(): Promise<void> {
    this.pause();
    const pid = this.#running?.process.pid;
    if (pid === undefined) return;
    await retryUntil(`${this.name} stands still`, PAUSE_LIMIT_MS, async () => {
      const states = readdirSync(`/proc/${pid}/task`).map((thread) => stateOf(pid, thread));
      if (states.some((state) => state !== "T")) throw new Error(`threads are ${states.join()}`);
    });
  }

  resume(): void {
    this.#running?.process.signal("SIGCONT");
  }

  #checkDamage(output: string): void {
    const report = DAMAGE.exec(output)?.[0];
    if (report && this.surroundings.count("lies") === this.#liesBeforeRepair) {
      this.#options.onDamage(this, report);
    }
    if (output.includes(REPAIR)) this.#liesBeforeRepair = this.surroundings.count("lies");
  }

  get #ballast(): string {
    return join(this.#disk, "ballast");
  }

  get #saved(): string {
    return join(this.#disk, "..", "saved");
  }

  #classifyExit(running: RunningProcess, how: number | string): void {
    const { process, launchedMs, asked, isOverdue } = running;
    this.#running = undefined;
    this.#output = process.output;
    const endedMs = performance.now();
    const { output } = process;
    const isOutOfMemory = (this.#options.memory?.kills ?? 0) > running.memoryKills;
    const end = { how, output, launchedMs, endedMs, isOutOfMemory };
    const excuse = findCausingFault(end, this.#troubles);
    const why = isOverdue ? undefined : (requestedExitReason(asked, how) ?? excuse?.cause);
    if (!this.#log.writableEnded) this.#log.write(`--- ended: ${how}\n`);
    this.#options.onEnd(this, isOverdue ? OVERDUE : how, why);
    const isForUs = asked.size === 0 && !this.#isClosing;
    if (isForUs && excuse?.healedMs !== undefined) this.launch();
  }
}

const OVERDUE = `SIGKILL, ${STOP_LIMIT_MS} ms behind a SIGTERM`;

/**
 * Returns the reason for a requested exit. A process dies of SIGTERM if it has not installed its
 * handler yet.
 */
function requestedExitReason(asked: ReadonlySet<string>, how: number | string): string | undefined {
  if (how === "SIGKILL" && asked.has("SIGKILL")) return "killed";
  if ((how === 0 || how === "SIGTERM") && asked.has("SIGTERM")) return "stopped";
  return undefined;
}

/** State of a thread: the letter after the name in parentheses (proc(5)). */
function stateOf(pid: number, thread: string): string {
  const stat = readFileSync(`/proc/${pid}/task/${thread}/stat`, "utf8");
  return stat.charAt(stat.lastIndexOf(")") + 2);
}
