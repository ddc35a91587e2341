/**
 * A node: the agent's real informer, status manager and heartbeat, with simulated pods. Annotations
 * define a pod's behaviour: the time until it is ready, the number of initial crashes, whether it
 * ever becomes ready, and whether it ends by itself. Pods belong to the machine: a new agent finds
 * them, and after a power loss they start again.
 */
import { isApiError, keyOf, PODS, type Resource, type Stored } from "@sagong/api";
import type { Pod } from "@sagong/api/gen/core-v1";
import { randomBelow, silentLogger, type Timer } from "@sagong/base";
import type { ObjectClient } from "@sagong/client";
import { Informer } from "@sagong/client/informer";
import { Heartbeat, type NodeFacts, StatusManager } from "@sagong/node";
import type { World } from "../world/world.ts";
import { EPOCH_MS, SimulatedProcess } from "./simulated-process.ts";
import {
  CRASHES_ANNOTATION,
  FAIL_PERCENT_ANNOTATION,
  READY_MS_ANNOTATION,
  RUN_MS_ANNOTATION,
} from "./workloads/pod-template.ts";

/** A container runs for this long before it crashes, and then waits equally long. */
const CRASH_MS = 1_500;
const STOP_MAX_MS = 2_000;
const FINISH_RETRY_MS = 1_000;
/** The exit code after SIGTERM. */
const STOPPED = 143;

/** The container of one pod on this machine. */
interface Container {
  pod: Stored<Pod>;
  isReady: boolean;
  restarts: number;
  /** Time of the last readiness change, in seconds since the epoch, as text. */
  changedAt: string;
  timer: Timer | undefined;
  isStopping: boolean;
  /** Undefined while the process runs. */
  exitCode: number | undefined;
}

export interface SimulatedNodeOptions {
  readonly world: World;
  readonly name: string;
  readonly index: number;
  readonly connect: (process: SimulatedProcess) => ObjectClient;
}

interface Agent {
  readonly process: SimulatedProcess;
  readonly client: ObjectClient;
  readonly statuses: StatusManager;
}

export class SimulatedNode {
  readonly name: string;
  readonly #options: SimulatedNodeOptions;
  readonly #containers = new Map<string, Container>();
  #agent: Agent | undefined;
  #hasPower = true;
  #isHealed = false;

  constructor(options: SimulatedNodeOptions) {
    this.#options = options;
    this.name = options.name;
    this.start();
  }

  /** Pods with a running process on this machine. */
  get running(): readonly Stored<Pod>[] {
    if (!this.#hasPower) return [];
    const running = [...this.#containers.values()].filter((one) => one.exitCode === undefined);
    return running.map(({ pod }) => pod);
  }

  /** Running pods whose usage an agent can report. */
  get measured(): readonly Pod[] {
    return this.#agent ? this.running : [];
  }

  start(): void {
    if (this.#agent) return;
    this.#hasPower = true;
    const { world, connect } = this.#options;
    const process = new SimulatedProcess(world, this.name);
    const client = connect(process);
    const dependencies = { client, clock: process.clock, logger: silentLogger };
    const agent = { process, client, statuses: new StatusManager(dependencies) };
    this.#agent = agent;
    new Heartbeat(this.#nodeFacts(), dependencies).start();
    const fieldSelector = `spec.nodeName=${this.name}`;
    const informer = new Informer<Pod>(
      { resource: PODS as Resource<Pod>, fieldSelector },
      dependencies,
    );
    informer.onChange((now, before) => {
      if (now) this.#syncPod(agent, now);
      else if (before) this.#drop(before.metadata.uid);
    });
    informer.start();
    void informer.synced().then(() => this.#removeOrphans(informer));
    // Containers that kept running without an agent continue under the new one.
    for (const container of this.#containers.values()) this.#schedule(agent, container);
  }

  /** Kills the agent with kill -9. With `power`, the machine loses power too. */
  kill(power: boolean): void {
    this.#agent?.process.kill();
    this.#agent = undefined;
    for (const container of this.#containers.values()) {
      container.timer?.cancel();
      container.timer = undefined;
      container.isStopping = false;
    }
    if (!power) return;
    this.#hasPower = false;
    for (const one of this.#containers.values())
      if (one.exitCode === undefined) this.#recordCrash(one);
  }

  /**
   * From now on, pods that exit by themselves succeed. Otherwise a job would wait for minutes
   * between attempts after a few failures.
   */
  heal(): void {
    this.#isHealed = true;
  }

  pause(forMs: number): void {
    this.#agent?.process.pause(forMs);
  }

  /** Makes one of the ready pods unready for a while. Returns false if there is none. */
  makePodUnready(forMs: number): boolean {
    const agent = this.#agent;
    const ready = [...this.#containers.values()].filter((one) => one.isReady && !one.timer);
    if (!agent || ready.length === 0) return false;
    const one = ready[randomBelow(agent.process.random, ready.length)];
    if (!one) return false;
    this.#setReady(agent, one, false);
    one.timer = agent.process.gate.after(forMs, () => this.#setReady(agent, one, true));
    return true;
  }

  #syncPod(agent: Agent, pod: Stored<Pod>): void {
    const uid = pod.metadata.uid;
    const known = this.#containers.get(uid);
    const container = known ?? {
      pod,
      isReady: false,
      restarts: 0,
      changedAt: this.#nowText(),
      timer: undefined,
      isStopping: false,
      exitCode: undefined,
    };
    container.pod = pod;
    this.#containers.set(uid, container);
    if (pod.metadata.deletionTimestamp !== undefined) return this.#stop(agent, container);
    if (!known) this.#schedule(agent, container);
    this.#reportPodStatus(agent, container);
  }

  /** Schedules the next step in the container's life. */
  #schedule(agent: Agent, container: Container): void {
    if (container.pod.metadata.deletionTimestamp !== undefined) {
      return this.#stop(agent, container);
    }
    if (container.timer || container.exitCode !== undefined) return;
    if (container.isReady) return this.#scheduleEnd(agent, container);
    const annotations = container.pod.metadata.annotations ?? {};
    const crashes = Number(annotations[CRASHES_ANNOTATION] ?? "0");
    const isDoomed = crashes < 0 || container.restarts < crashes;
    const readyMs = Number(annotations[READY_MS_ANNOTATION] ?? "0");
    container.timer = agent.process.gate.after(isDoomed ? CRASH_MS : readyMs, () => {
      container.timer = undefined;
      if (!isDoomed) return this.#setReady(agent, container, true);
      this.#recordCrash(container);
      this.#reportPodStatus(agent, container);
      // A pod that never becomes ready is restarted with growing delays. One restart is enough
      // here.
      if (crashes >= 0) this.#schedule(agent, container);
    });
  }

  #recordCrash(container: Container): void {
    container.isReady = false;
    container.restarts++;
    container.changedAt = this.#nowText();
  }

  #setReady(agent: Agent, container: Container, isReady: boolean): void {
    container.timer = undefined;
    if (container.isStopping || container.isReady === isReady) return;
    container.isReady = isReady;
    container.changedAt = this.#nowText();
    this.#reportPodStatus(agent, container);
    if (isReady) this.#scheduleEnd(agent, container);
  }

  /** Schedules the end of a pod that ends by itself. */
  #scheduleEnd(agent: Agent, container: Container): void {
    const annotations = container.pod.metadata.annotations ?? {};
    const runMs = annotations[RUN_MS_ANNOTATION];
    if (runMs === undefined || container.timer) return;
    const { gate, random } = agent.process;
    container.timer = gate.after(Number(runMs), () => {
      container.timer = undefined;
      const failPercent = Number(annotations[FAIL_PERCENT_ANNOTATION] ?? "0");
      const isFailing = randomBelow(random, 100) < failPercent;
      container.exitCode = isFailing && !this.#isHealed ? 1 : 0;
      container.isReady = false;
      container.changedAt = this.#nowText();
      this.#reportPodStatus(agent, container);
    });
  }

  /** Stops the container with SIGTERM, and then deletes the pod object. */
  #stop(agent: Agent, container: Container): void {
    if (container.isStopping) return;
    container.isStopping = true;
    container.timer?.cancel();
    const { gate, random } = agent.process;
    container.timer = gate.after(randomBelow(random, STOP_MAX_MS), () => {
      container.isReady = false;
      container.exitCode ??= STOPPED;
      void this.#deletePodObject(agent, container.pod);
    });
  }

  async #deletePodObject(agent: Agent, pod: Stored<Pod>): Promise<void> {
    const uid = pod.metadata.uid;
    agent.statuses.remove(uid);
    try {
      const preconditions = { uid };
      await agent.client.delete(PODS, keyOf(pod), { gracePeriodSeconds: 0, preconditions });
    } catch (error) {
      if (!isApiError(error, "NotFound", "Conflict")) {
        agent.process.gate.after(FINISH_RETRY_MS, () => void this.#deletePodObject(agent, pod));
        return;
      }
    }
    this.#containers.delete(uid);
  }

  #drop(uid: string): void {
    this.#containers.get(uid)?.timer?.cancel();
    this.#containers.delete(uid);
  }

  #removeOrphans(informer: Informer<Pod>): void {
    const known = new Set(informer.list().map(({ metadata }) => metadata.uid));
    for (const uid of this.#containers.keys()) if (!known.has(uid)) this.#drop(uid);
  }

  #reportPodStatus(agent: Agent, { pod, isReady, restarts, changedAt, exitCode }: Container): void {
    if (pod.metadata.deletionTimestamp !== undefined) return;
    const ready = isReady ? "True" : "False";
    const { name = "main", image = "" } = pod.spec?.containers[0] ?? {};
    const state =
      exitCode === undefined
        ? { running: { startedAt: changedAt } }
        : { terminated: { exitCode, startedAt: changedAt, finishedAt: changedAt } };
    agent.statuses.set(pod, {
      phase: exitCode === undefined ? "Running" : exitCode === 0 ? "Succeeded" : "Failed",
      hostIP: `10.1.0.${this.#options.index + 1}`,
      podIP: `10.2.${this.#options.index}.9`,
      startTime: pod.metadata.creationTimestamp,
      conditions: [
        { type: "Ready", status: ready, lastTransitionTime: changedAt },
        { type: "ContainersReady", status: ready, lastTransitionTime: changedAt },
      ],
      containerStatuses: [
        {
          name,
          image,
          imageID: "",
          ready: isReady,
          restartCount: restarts,
          started: exitCode === undefined,
          state,
        },
      ],
    });
  }

  #nowText(): string {
    const wallMs = EPOCH_MS + this.#options.world.nowMs;
    return `${new Date(wallMs).toISOString().slice(0, 19)}Z`;
  }

  #nodeFacts(): NodeFacts {
    const { name, index } = this.#options;
    return {
      name,
      addresses: [`10.1.0.${index + 1}`],
      port: 10_250,
      podCidr: `10.2.${index}.0/24`,
      labels: {},
      cpus: 4,
      memoryBytes: 8 * 2 ** 30,
      ephemeralStorageBytes: 64 * 2 ** 30,
      maxPods: 110,
      system: {
        machineId: name,
        systemUuid: name,
        bootId: name,
        kernelVersion: "0",
        osImage: "simulated",
        operatingSystem: "linux",
        architecture: "amd64",
        runtimeVersion: "simulated://0",
        agentVersion: "0",
      },
    };
  }
}
