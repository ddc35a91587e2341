/**
 * Runs the components of a local cluster as child processes: starts them, writes their output to
 * log files, restarts them after a failure (restart-backoff.ts) and stops them in order. A component never
 * outlives the supervisor. The supervisor holds the other end of its standard input, and the
 * component stops when that closes, even if the supervisor was killed.
 */
import { type ChildProcess, spawn } from "node:child_process";
import { mkdirSync } from "node:fs";
import { dirname } from "node:path";
import { type Clock, errorText, heapFlags, joinComponents } from "@sagong/base";
import { requestChildStop } from "@sagong/base/real";
import type { ComponentProcess } from "../layout/component-commands.ts";
import { ALLOCATOR_SETTINGS } from "./allocator-settings.ts";
import { LogFile } from "./log-file.ts";
import { RestartBackoff } from "./restart-backoff.ts";

export interface SupervisorDependencies {
  readonly clock: Clock;
  /** Command of every component: node and the path of the sagong program. */
  readonly program: readonly [string, ...string[]];
  /** Prints one sentence about a component for the user. */
  readonly report: (message: string) => void;
  /** Called when a component has ended by itself and will be restarted. `cause` has its last output. */
  readonly onCrash?: ((part: ComponentProcess, cause: string) => void) | undefined;
  /** The reason why a component that died cannot be restarted now; undefined if it can. */
  readonly obstacle?: ((part: string) => string | undefined) | undefined;
  /**
   * Returns a component's arguments, evaluated at each start. Default: the part's own arguments.
   */
  readonly argsOf?: ((part: ComponentProcess) => readonly string[]) | undefined;
  /** Command prefix of a component, evaluated at each start. */
  readonly entrance?: ((part: string) => readonly string[]) | undefined;
}

/**
 * Maximum time for a component to stop before it is killed. This is long enough for a store member
 * to transfer leadership.
 */
const STOP_LIMIT_MS = 15_000;
/** Amount of a component's last output that is shown when it dies. */
const LAST_OUTPUT_BYTES = 2_048;

interface SupervisedProcess {
  readonly part: ComponentProcess;
  /** The logs of the component and of the components that share its process. */
  readonly logs: readonly [LogFile, ...LogFile[]];
  child: ChildProcess | undefined;
  readonly restarts: RestartBackoff;
  lastOutput: string;
  exited: Promise<void>;
  /**
   * Whether the supervisor is stopping the component on purpose. If so, the component is not
   * restarted.
   */
  isEnding: boolean;
}

export class Supervisor {
  readonly #dependencies: SupervisorDependencies;
  readonly #parts = new Map<string, SupervisedProcess>();
  #stopping = false;

  constructor(dependencies: SupervisorDependencies) {
    this.#dependencies = dependencies;
  }

  start(part: ComponentProcess): void {
    const { report, obstacle } = this.#dependencies;
    const open = ({ logFile }: ComponentProcess): LogFile => {
      mkdirSync(dirname(logFile), { recursive: true });
      return new LogFile(logFile, { say: report });
    };
    const running: SupervisedProcess = {
      part,
      logs: [open(part), ...(part.beside ?? []).map(open)],
      child: undefined,
      restarts: new RestartBackoff({
        ...this.#dependencies,
        name: processLabelOf(part),
        obstacle: () => obstacle?.(part.name),
        start: () => this.#spawn(running),
      }),
      lastOutput: "",
      exited: Promise.resolve(),
      isEnding: false,
    };
    this.#parts.set(part.name, running);
    this.#spawn(running);
  }

  /** Process ids of the running components by name. */
  pids(): ReadonlyMap<string, number> {
    const pids = new Map<string, number>();
    for (const { part, child } of this.#parts.values()) {
      if (child?.pid === undefined || hasEnded(child)) continue;
      for (const { name } of [part, ...(part.beside ?? [])]) pids.set(name, child.pid);
    }
    return pids;
  }

  /** The end of a component's output. */
  lastOutput(name: string): string {
    return this.#parts.get(name)?.lastOutput ?? "";
  }

  /**
   * Stops one group after the other. Components of the same group stop at the same time. Components
   * in no group are killed at the end.
   */
  async stop(groups: readonly (readonly string[])[]): Promise<void> {
    this.#stopping = true;
    for (const running of this.#parts.values()) running.restarts.cancel();
    for (const group of groups) {
      await Promise.all(group.map((name) => this.#stopPart(name)));
    }
    for (const { child, exited } of this.#parts.values()) if (child?.kill("SIGKILL")) await exited;
    await Promise.all(
      [...this.#parts.values()].flatMap(({ logs }) => logs.map((log) => log.close())),
    );
  }

  /**
   * Stops all groups except the last two. Components in the last two groups are no longer restarted
   * if they exit.
   */
  async stopAndDetach(groups: readonly (readonly string[])[]): Promise<void> {
    for (const group of groups.slice(0, -2)) {
      await Promise.all(group.map((name) => this.#end(name, () => this.#stopPart(name))));
    }
    for (const name of groups.slice(-2).flat()) {
      const running = this.#parts.get(name);
      if (running) running.isEnding = true;
    }
  }

  /**
   * Restarts a component with the currently installed program. With `killed`, pods and kernel rules
   * remain for the new process to take over. With `stopped`, the component stops gracefully. The
   * component starts again after `meanwhile` has finished, even if `meanwhile` failed.
   */
  async restart(
    name: string,
    how: "stopped" | "killed",
    meanwhile: () => Promise<void> = () => Promise.resolve(),
  ): Promise<void> {
    const running = this.#parts.get(name);
    if (!running || this.#stopping) return;
    await this.#end(name, async () => {
      if (how === "killed") running.child?.kill("SIGKILL");
      await (how === "killed" ? running.exited : this.#stopPart(name));
    });
    try {
      await meanwhile();
    } finally {
      if (!this.#stopping) {
        running.isEnding = false;
        this.#spawn(running);
      }
    }
  }

  async #end(name: string, stop: () => Promise<void>): Promise<void> {
    const running = this.#parts.get(name);
    if (!running) return;
    running.isEnding = true;
    running.restarts.cancel();
    await stop();
  }

  async #stopPart(name: string): Promise<void> {
    const running = this.#parts.get(name);
    const child = running?.child;
    if (!running || !child || hasEnded(child)) return;
    requestChildStop(child);
    const timer = this.#dependencies.clock.schedule(STOP_LIMIT_MS, () => {
      this.#dependencies.report(`${name} does not stop: killing it`);
      child.kill("SIGKILL");
    });
    await running.exited;
    timer.cancel();
  }

  #spawn(running: SupervisedProcess): void {
    const { part } = running;
    const { program: own, entrance, argsOf = ({ args }) => args } = this.#dependencies;
    const [node, ...words] = own;
    const beside = part.beside ?? [];
    const components = joinComponents([part, ...beside].map(argsOf));
    const heap = heapFlags(part.args, process.versions.node, process.env["NODE_OPTIONS"]);
    const command = [node, ...heap.commandLine, ...(part.nodeFlags ?? []), ...words, ...components];
    const [program = node, ...args] = [...(entrance?.(part.name) ?? []), ...command];
    const child = spawn(program, args, {
      // Each additional component in the process has its own output pipe.
      stdio: ["pipe", "pipe", "pipe", ...beside.map(() => "pipe" as const)],
      // Separate process group: Ctrl-C in the terminal reaches only the supervisor, which stops the
      // components in order.
      detached: true,
      env: { ...ALLOCATOR_SETTINGS, ...process.env, ...part.env, SAGONG_SUPERVISED: "1" },
    });
    child.stdin.on("error", () => {}); // Nothing is written to the pipe. Only its closing matters.
    running.child = child;
    running.restarts.onStarted();
    const [log, ...logsBeside] = running.logs;
    const outputs = [log, log, ...logsBeside];
    for (const [index, stream] of child.stdio.slice(1).entries()) {
      stream?.on("data", (chunk: Buffer) => {
        outputs[index]?.write(chunk);
        running.lastOutput = (running.lastOutput + chunk.toString("utf8")).slice(
          -LAST_OUTPUT_BYTES,
        );
      });
    }
    running.exited = new Promise((resolve) => {
      child.once("error", (error) => {
        this.#dependencies.report(`${part.name} cannot be started: ${errorText(error)}`);
        resolve();
      });
      child.once("exit", (code, signal) => {
        resolve();
        if (this.#stopping || running.isEnding) return;
        this.#handleExit(running, signal === null ? `exit code ${code}` : signal);
      });
    });
  }

  #handleExit({ part, restarts, lastOutput }: SupervisedProcess, how: string): void {
    const { obstacle, onCrash } = this.#dependencies;
    const last = lastMessageOf(lastOutput);
    const ended = `${processLabelOf(part)} ended (${how})`;
    restarts.onExit(ended, last === "" ? "" : `\n  last output: ${last}`);
    if (obstacle?.(part.name) === undefined)
      onCrash?.(part, last === "" ? ended : `${ended}: ${last}`);
  }
}

/** After an uncaught error, the last lines are only the stack and Node's version. */
function lastMessageOf(output: string): string {
  const lines = output.trimEnd().split("\n");
  const last = lines.at(-1) ?? "";
  if (!last.startsWith("Node.js v")) return last;
  return lines.findLast((line) => /^\w*Error\b/.test(line)) ?? last;
}

function hasEnded({ exitCode, signalCode }: ChildProcess): boolean {
  return exitCode !== null || signalCode !== null;
}

/** Names of the components in a process, such as `dns + ingress`. */
function processLabelOf({ name, beside = [] }: ComponentProcess): string {
  return [name, ...beside.map((part) => part.name)].join(" + ");
}
