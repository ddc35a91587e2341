/**
 * Detects pods that answer on other pods' ports, which can happen if pods share the machine's
 * network. A pod is not ready while another process answers on its port. Events tell both sides how
 * to fix the conflict. Inactive if the runtime gives each pod its own network.
 *
 * Ports are checked when a container starts, a few more times while servers come up, and then
 * periodically. One check covers all pods. The latest result is cached.
 */
import type { Stored } from "@sagong/api";
import type { Pod, Service } from "@sagong/api/gen/core-v1";
import { type Clock, errorText, type Logger, type Timer } from "@sagong/base";
import type { PortOwner } from "../../runtime/model/port-holders.ts";
import type { ContainerRuntime } from "../../runtime/runtime.ts";
import {
  checkPort,
  holderDetails,
  holderText,
  type PortInUse,
  portInUseMessage,
  type PortProblem,
} from "./port-findings.ts";
import { type WatchedPort, watchedPorts } from "./watched-ports.ts";

/** A pod with at least one running container. */
export interface ServingPod {
  readonly pod: Stored<Pod>;
  readonly sandbox: { readonly id: string; readonly ip: string };
  /** Ids of the running containers. */
  readonly containers: readonly string[];
}

export interface PortWatchDependencies {
  readonly clock: Clock;
  readonly logger: Logger;
  readonly runtime: ContainerRuntime;
  readonly pods: () => readonly ServingPod[];
  readonly services: () => readonly Service[];
  readonly event: (
    pod: Pod,
    finding: Pick<PortProblem, "reason" | "message" | "container" | "details">,
  ) => void;
  /** Called when the result of `findConflictingContainers` for the pod has changed. */
  readonly onChange: (uid: string) => void;
}

/**
 * Delays between checks after a start. Most servers listen within a fraction of a second, and slow
 * servers within a few seconds.
 */
const AFTER_START_MS = [250, 1_000, 3_000];
const PERIOD_MS = 10_000;
/** Events expire after an hour. A finding that lasts is therefore reported again. */
const REMINDER_MS = 30 * 60_000;
const NONE: ReadonlySet<string> = new Set();

export class PortWatch {
  readonly #dependencies: PortWatchDependencies;
  /** Findings by pod uid, then by port and protocol. */
  #findings = new Map<string, ReadonlyMap<string, PortProblem>>();
  /** Time of the latest event for each current finding, keyed by pod uid and message. */
  #reportedMs: ReadonlyMap<string, number> = new Map();
  /** Ids of the containers that were running at the last check. */
  #seen: ReadonlySet<string> = new Set();
  /** Delays before the next checks. Once the list is used up, `PERIOD_MS` applies. */
  #delaysMs: readonly number[] = [];
  #checking: Promise<void> = Promise.resolve();
  #next: Promise<void> | undefined;
  #timer: Timer | undefined;
  #closed = false;

  constructor(dependencies: PortWatchDependencies) {
    this.#dependencies = dependencies;
  }

  async close(): Promise<void> {
    this.#closed = true;
    this.#timer?.cancel();
    await this.#checking;
  }

  /** Called when the watched ports may have changed. Checks soon, and repeatedly while servers come up. */
  wake(): void {
    this.#delaysMs = AFTER_START_MS;
    this.#schedule();
  }

  /**
   * Returns the names of the pod's containers on whose ports a foreign process answers. Waits until
   * a check has covered all running containers.
   */
  async findConflictingContainers({ pod, containers }: ServingPod): Promise<ReadonlySet<string>> {
    if (!this.#dependencies.runtime.findPortHolders) return NONE;
    if (watchedPorts(pod, this.#dependencies.services()).length === 0) return NONE;
    if (!containers.every((id) => this.#seen.has(id))) {
      this.#delaysMs = AFTER_START_MS;
      await this.#recheck();
    }
    const found = [...(this.#findings.get(pod.metadata.uid)?.values() ?? [])];
    const conflicts = found.filter(({ kind }) => kind === "conflict");
    return new Set(conflicts.map(({ container }) => container));
  }

  /**
   * Called after a successful probe. Returns a message if a process outside this pod answered. If
   * the probe names a host, only answers from other pods count.
   */
  async describeOtherListener(
    { pod, sandbox }: ServingPod,
    { host, port, isFresh }: { host: string | undefined; port: number; isFresh: boolean },
  ): Promise<string | undefined> {
    const { runtime } = this.#dependencies;
    const address = host === "localhost" ? "127.0.0.1" : (host ?? sandbox.ip);
    const isHere = address === sandbox.ip || address.startsWith("127.");
    if (!runtime.findPortHolders || !isHere) return undefined;
    const { uid } = pod.metadata;
    if (!isFresh) {
      const known = this.#findings.get(uid ?? "")?.get(`${port}/TCP`);
      return host === undefined && known?.kind === "conflict" ? known.message : undefined;
    }
    const place = { sandboxId: sandbox.id, address, port, protocol: "TCP" } as const;
    const [holders = []] = await runtime.findPortHolders([place]);
    const other = holders.find((one) => one.pod?.uid !== uid && (host === undefined || one.pod));
    return other && `${address}:${port} is answered by ${holderText(other, port)}`;
  }

  /** Reports that a container ended because its port was in use. */
  async reportPortInUse(
    { pod, sandbox }: ServingPod,
    { container, inUse }: { readonly container: string; readonly inUse: PortInUse },
  ): Promise<void> {
    const { runtime, services, event } = this.#dependencies;
    if (!runtime.findPortHolders) return;
    const declared = watchedPorts(pod, services()).filter((one) => one.container === container);
    const only = declared.length === 1 ? declared[0]?.port : undefined;
    const port = inUse.port ?? only;
    let holders: readonly PortOwner[] = [];
    if (port !== undefined) {
      const place = { sandboxId: sandbox.id, port, protocol: "TCP" } as const;
      [holders = []] = await runtime.findPortHolders([place]);
    }
    const others = holders.filter((one) => one.pod?.uid !== pod.metadata.uid);
    const isInPod = holders.length > others.length;
    const found = { holders: others, ip: sandbox.ip, isInPod };
    const message = portInUseMessage(container, { ...inUse, port }, found);
    const details = others[0] && port !== undefined ? holderDetails(others[0], port) : undefined;
    event(pod, { reason: "PortConflict", container, message, details });
  }

  /** Waits for a check that starts after this call: a running check may have read the ports earlier. */
  #recheck(): Promise<void> {
    this.#next ??= this.#checking.then(() => {
      this.#next = undefined;
      this.#checking = this.#checkOnce();
      return this.#checking;
    });
    return this.#next;
  }

  async #checkOnce(): Promise<void> {
    if (this.#closed) return;
    this.#timer?.cancel();
    const { logger, pods } = this.#dependencies;
    const serving = pods();
    const before = this.#findings;
    try {
      this.#findings = await this.#findPortProblems(serving);
    } catch (error) {
      logger.warn("ports could not be checked", { error: errorText(error) });
    }
    this.#seen = new Set(serving.flatMap(({ containers }) => containers));
    this.#reportChanges(serving, before);
    this.#schedule();
  }

  #schedule(): void {
    this.#timer?.cancel();
    if (this.#closed) return;
    const [delayMs = PERIOD_MS, ...later] = this.#delaysMs;
    this.#timer = this.#dependencies.clock.schedule(delayMs, () => {
      this.#delaysMs = later;
      void this.#recheck();
    });
  }

  async #findPortProblems(
    pods: readonly ServingPod[],
  ): Promise<Map<string, ReadonlyMap<string, PortProblem>>> {
    const { runtime, services } = this.#dependencies;
    const watched = pods.flatMap((of) =>
      watchedPorts(of.pod, services()).map((port): [ServingPod, WatchedPort] => [of, port]),
    );
    const places = watched.map(([{ sandbox }, { port, protocol }]) => ({
      sandboxId: sandbox.id,
      address: sandbox.ip,
      port,
      protocol,
    }));
    if (places.length === 0) return new Map();
    const holders = (await runtime.findPortHolders?.(places)) ?? [];
    const findings = new Map<string, Map<string, PortProblem>>();
    for (const [i, [{ pod, sandbox }, port]] of watched.entries()) {
      const uid = pod.metadata.uid;
      const finding = checkPort(port, holders[i] ?? [], { uid, ip: sandbox.ip });
      if (!finding) continue;
      findings.getOrInsert(uid, new Map()).set(`${port.port}/${port.protocol}`, finding);
    }
    return findings;
  }

  /**
   * Sends an event for each new finding, and repeats events for lasting findings from time to time.
   * Notifies the workers whose findings have changed.
   */
  #reportChanges(
    pods: readonly ServingPod[],
    before: ReadonlyMap<string, ReadonlyMap<string, PortProblem>>,
  ): void {
    const { clock, event, onChange } = this.#dependencies;
    const nowMs = clock.monotonicMs();
    const toldMs = new Map<string, number>();
    for (const { pod } of pods) {
      const uid = pod.metadata.uid;
      const now = this.#findings.get(uid);
      let hasChanged = (before.get(uid)?.size ?? 0) !== (now?.size ?? 0);
      for (const finding of now?.values() ?? []) {
        const key = `${uid} ${finding.message}`;
        const lastMs = this.#reportedMs.get(key);
        const isDue = lastMs === undefined || nowMs - lastMs >= REMINDER_MS;
        if (isDue) event(pod, finding);
        toldMs.set(key, isDue ? nowMs : lastMs);
        hasChanged ||= lastMs === undefined;
      }
      if (hasChanged) onChange(uid);
    }
    this.#reportedMs = toldMs;
  }
}
