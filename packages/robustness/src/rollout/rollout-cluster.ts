/**
 * The cluster of one run: the real control plane on simulated processes, its user, the faults, and
 * the checkers, which see every change of the store.
 */
import { controllerAddOns } from "@sagong/addons/controllers";
import type { KubeObject } from "@sagong/api";
import type { Deployment, ReplicaSet } from "@sagong/api/gen/apps-v1";
import type { Pod } from "@sagong/api/gen/core-v1";
import type { PodMetrics } from "@sagong/api/kinds";
import { createLogger, type Logger } from "@sagong/base";
import type { ObjectClient } from "@sagong/client";
import { startControllerManager } from "@sagong/controllers";
import { startScheduler } from "@sagong/scheduler";
import type { SimulatedWorld } from "../world/simulated-world.ts";
import { ApiServers } from "./api-servers.ts";
import { ClusterChecker } from "./cluster-checker.ts";
import { ComponentProgram, type Program, type ProgramOptions } from "./component-program.ts";
import type { FaultAction } from "./fault-plan.ts";
import type { RolloutPlan, RolloutStep } from "./rollout-plan.ts";
import { SimulatedApiClient } from "./simulated-api-client.ts";
import { metricsOf } from "./simulated-metrics.ts";
import { SimulatedNode } from "./simulated-node.ts";
import { SimulatedProcess } from "./simulated-process.ts";
import { SimulatedStore, type StoreChange } from "./simulated-store.ts";
import { SimulatedUser } from "./simulated-user.ts";
import { NetworkState, type RequestObserver } from "./simulated-watch.ts";
import { ViolationLog } from "./violation-log.ts";
import type { UserAction, Workload, WorkloadChecker } from "./workload.ts";

export class RolloutCluster {
  readonly violationLog: ViolationLog;
  readonly faultsByKind: Record<string, number> = {};
  readonly #world: SimulatedWorld;
  readonly #store: SimulatedStore;
  readonly #servers: ApiServers;
  readonly #programs = new Map<string, Program>();
  readonly #nodes: SimulatedNode[] = [];
  readonly #user: SimulatedUser;
  readonly #common: ClusterChecker;
  readonly #checker: WorkloadChecker;
  readonly #observer: RequestObserver;
  #changes = 0;
  #missing: string | undefined;
  #lookedAt: number | undefined;

  constructor(world: SimulatedWorld, plan: RolloutPlan, workload: Workload) {
    this.#world = world;
    this.violationLog = new ViolationLog(world);
    this.#store = new SimulatedStore((change) => this.#onStoreChange(change));
    this.#common = new ClusterChecker(world, this.#store, this.violationLog);
    this.#checker = workload.check({
      world,
      store: this.#store,
      violationLog: this.violationLog,
      askedBy: (verb, key) => this.#common.askedBy(verb, key),
      running: () => this.#nodes.flatMap((node) => node.running),
    });
    this.#observer = {
      onWrite: (...what) => {
        this.#common.onWrite(...what);
        this.#checker.onWrite?.(...what);
      },
      onWatchEvent: (...what) => this.#checker.onWatchEvent?.(...what),
    };
    const { storeDelayMs, servers: count } = plan;
    const metrics = (): readonly PodMetrics[] => {
      const measured = this.#nodes.flatMap((node) => node.measured);
      return metricsOf(this.#store, { measured, nowMs: world.nowMs });
    };
    this.#servers = new ApiServers({ world, store: this.#store, count, storeDelayMs, metrics });
    const process = new SimulatedProcess(world, "user");
    const client = this.#connect(process, new NetworkState());
    const onIgnored = (text: string): void =>
      this.violationLog.recordViolation("rollout-as-asked", text);
    this.#user = new SimulatedUser({ client, process, onIgnored });
    this.#user.begin(plan.begin);
    for (let i = 0; i < plan.nodes; i++) this.#addNode(`node-${i}`, i);
    for (let i = 0; i < plan.managers; i++) {
      this.#addProgram(`controller-manager-${i}`, new NetworkState(plan.watchDelayMs), (parts) =>
        startControllerManager({ identity: parts.name, addOns: controllerAddOns() }, parts),
      );
    }
    for (let i = 0; i < plan.schedulers; i++) {
      this.#addProgram(`scheduler-${i}`, new NetworkState(), (parts) =>
        startScheduler({ identity: parts.name, nextTurn: parts.nextTurn }, parts),
      );
    }
  }

  /** Number of changes of the store. All of them were checked. */
  get changes(): number {
    return this.#changes;
  }

  /**
   * Describes the first thing that is missing from the final state. Recomputed only after the store
   * changes.
   */
  describeMissing(): string | undefined {
    if (!this.#user.isIdle) return "a change is not made yet";
    if (this.#lookedAt !== this.#changes) {
      this.#missing = this.#checker.describeMissing() ?? this.#common.describeOrphan();
    }
    this.#lookedAt = this.#changes;
    return this.#missing;
  }

  take({ atMs: _atMs, ...action }: RolloutStep): void {
    const { kind, ...rest } = action;
    this.faultsByKind[kind] = (this.faultsByKind[kind] ?? 0) + 1;
    this.#world.trace.add({ kind: "fault", text: () => `${kind} ${JSON.stringify(rest)}` });
    if ("request" in action) this.#user.act(action);
    else this.#applyFault(action);
  }

  /** Starts and connects everything, and lets the user make the final changes. */
  heal(settle: readonly UserAction[]): void {
    this.#world.trace.add({ kind: "fault", text: "all is healed" });
    this.#servers.heal();
    for (const node of this.#nodes) node.heal();
    for (const program of this.#programs.values()) {
      program.link.heal();
      program.start();
    }
    for (const action of settle) this.#user.act(action);
  }

  /** Ends all programs. */
  end(): void {
    for (const program of this.#programs.values()) program.kill();
  }

  #onStoreChange(change: StoreChange): void {
    const { key, version, after } = change;
    this.#changes++;
    this.#world.digest.text(key);
    this.#world.digest.number(version);
    if (after) this.#world.digest.text(JSON.stringify(after));
    this.#common.onChange(change);
    this.#checker.onChange(change);
    this.#world.trace.add({ kind: "client", text: () => describeChange(change) });
  }

  #connect(process: SimulatedProcess, state: NetworkState): ObjectClient {
    const [world, servers, observer] = [this.#world, this.#servers, this.#observer];
    return new SimulatedApiClient({ world, process, servers, state, observer });
  }

  /**
   * Creates a program's logger. A logged error means that the program cannot continue, and counts
   * as a violation. Other lines only go to the trace.
   */
  #loggerOf({ name, gate }: SimulatedProcess): Logger {
    const isKeeping = this.#world.trace.isKeeping;
    return createLogger(isKeeping ? "debug" : "error", ({ level, message, fields }) => {
      // A dead process may still log while its running operations finish.
      if (gate.isDead) return;
      const text = (): string => `${level} ${message} ${JSON.stringify(fields)}`;
      this.#world.trace.addWithoutDigest({ kind: "process", who: name, text });
      if (level === "error")
        this.violationLog.recordViolation("rollout-nothing-breaks", `${name}: ${text()}`);
    });
  }

  #addNode(name: string, index: number): void {
    const link = new NetworkState();
    const connect = (process: SimulatedProcess): ObjectClient => this.#connect(process, link);
    const node = new SimulatedNode({ world: this.#world, name, index, connect });
    this.#nodes.push(node);
    this.#programs.set(name, {
      link,
      start: () => node.start(),
      kill: () => node.kill(false),
      stop: () => Promise.resolve(node.kill(false)),
      pause: (forMs) => node.pause(forMs),
    });
  }

  #addProgram(name: string, link: NetworkState, run: ProgramOptions["run"]): void {
    const program = new ComponentProgram({
      world: this.#world,
      name,
      link,
      connect: (process, state) => this.#connect(process, state),
      loggerOf: (process) => this.#loggerOf(process),
      run,
    });
    this.#programs.set(name, program);
    program.start();
  }

  #applyFault(action: FaultAction): void {
    const { nowMs } = this.#world;
    switch (action.kind) {
      case "kill-api-server":
        this.#servers.at(action.server)?.kill();
        return this.#runAfter(action.downMs, () => this.#servers.start(action.server));
      case "stop-api-server":
        void this.#servers.at(action.server)?.stop();
        return this.#runAfter(action.downMs, () => this.#servers.start(action.server));
      case "stale-api-server":
        return this.#servers.delayWatchCache(action.server, nowMs + action.forMs);
      case "compact":
        return this.#store.memory.compact();
      case "power-loss":
        this.#nodes[action.node]?.kill(true);
        return this.#runAfter(action.downMs, () => this.#nodes[action.node]?.start());
      case "unready-pod":
        return void this.#nodes[action.node]?.makePodUnready(action.forMs);
      default:
        return this.#applyProgramFault(action);
    }
  }

  #applyProgramFault(action: Extract<FaultAction, { readonly who: string }>): void {
    const program = this.#programs.get(action.who);
    if (!program) return;
    const { link } = program;
    switch (action.kind) {
      case "stale-informer":
        link.heldUntilMs.set(action.resource, this.#world.nowMs + action.forMs);
        return;
      case "break-watches":
        return link.breakWatches();
      case "slow":
        link.delayMs = 400;
        break;
      case "lose-requests":
        link.loseRequestShare = 0.5;
        break;
      case "lose-answers":
        link.loseAnswerShare = 0.5;
        break;
      case "cut":
        link.isCut = true;
        link.breakWatches();
        break;
      case "kill":
        program.kill();
        return this.#runAfter(action.downMs, () => program.start());
      case "stop":
        // The shutdown may take a while. The program is only started again after the shutdown has
        // finished.
        return void program.stop().then(() => this.#runAfter(action.downMs, () => program.start()));
      case "pause-process":
        return program.pause(action.forMs);
    }
    this.#runAfter(action.forMs, () => link.heal());
  }

  #runAfter(afterMs: number, act: () => void): void {
    this.#world.after(afterMs, act);
  }
}

/** Describes a change of the store in one line, so that people can follow a rollout. */
function describeChange({ key, version, before, after }: StoreChange): string {
  const verb = !before ? "made" : after ? "set" : "gone";
  return `${verb} ${key}@${version}${after ? ` ${describe(key, after)}` : ""}`;
}

/** The key's folder determines the type. */
function describe(key: string, object: KubeObject): string {
  if (key.startsWith("/pods/")) return describePod(object as Pod);
  if (key.startsWith("/replicasets/")) return describeReplicaSet(object as ReplicaSet);
  if (key.startsWith("/deployments/")) return describeDeployment(object as Deployment);
  return "";
}

function describePod({ metadata, spec, status }: Pod): string {
  const ready = status?.conditions?.find(({ type }) => type === "Ready")?.status ?? "-";
  const going = metadata.deletionTimestamp === undefined ? "" : " terminating";
  return `node=${spec?.nodeName ?? "-"} ready=${ready}${going}`;
}

function describeReplicaSet({ metadata, spec, status = { replicas: 0 } }: ReplicaSet): string {
  const { replicas, availableReplicas = 0, observedGeneration = 0 } = status;
  const behind = observedGeneration < (metadata.generation ?? 0) ? " behind" : "";
  const desired = metadata.annotations?.["deployment.kubernetes.io/desired-replicas"];
  return `size=${spec?.replicas} pods=${replicas} available=${availableReplicas}${behind} for=${desired}`;
}

function describeDeployment({ metadata, spec, status = {} }: Deployment): string {
  const { maxSurge, maxUnavailable } = spec?.strategy?.rollingUpdate ?? {};
  const image = spec?.template.spec?.containers[0]?.image;
  const paused = spec?.paused ? " paused" : "";
  const how = `surge=${maxSurge} unavailable=${maxUnavailable}`;
  const { replicas = 0, updatedReplicas = 0, availableReplicas = 0 } = status;
  const counts = `pods=${replicas} updated=${updatedReplicas} available=${availableReplicas}`;
  return `gen=${metadata.generation} ${image} replicas=${spec?.replicas} ${how}${paused} ${counts}`;
}
