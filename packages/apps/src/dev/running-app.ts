/**
 * Reports on a running app: which services are ready, their addresses, why a service is not ready,
 * and the logs of all services. All reports are based on one watch of the pods.
 */
import { isDeepStrictEqual } from "node:util";
import { isStopRequested, resumptionOf, serviceState } from "@sagong/addons/annotations";
import type { Pod } from "@sagong/api/gen/core-v1";
import { delay, errorText, hostAndPort } from "@sagong/base";
import { type Activity, errStyleOf, withActivity } from "@sagong/base/terminal";
import { createStabilityCheck, ObjectError, waitUntilReady } from "@sagong/client/objects";
import { LogFollower, type Session } from "@sagong/client/session";
import type { App } from "../project/project-apps.ts";
import { judgeReadiness } from "../readiness/judge-readiness.ts";
import { type PodProblem, podReadinessProblem } from "../readiness/pod-problem.ts";
import { verdictText } from "../readiness/verdict-text.ts";
import type { Verdict } from "../readiness/verdict.ts";
import type { AppLog } from "./app-log.ts";
import { takenPortText } from "./check-free-ports.ts";
import { explainApp } from "./explain-app.ts";
import { type GrantedPort, portAddresses } from "./port-addresses.ts";
import type { PortWishes } from "./port-wishes.ts";
import { PublishedPorts } from "./published-ports.ts";
import { ReportedFailures } from "./shown-causes.ts";
import { followPods } from "./verbs/project-pods.ts";

export interface RunningAppOptions {
  /** Prints a sentence for the user. */
  readonly say: (sentence: string) => void;
  /** Undefined: no logs are shown. */
  readonly log: AppLog | undefined;
  /** Services whose logs are shown. Empty: all. */
  readonly shown: readonly string[];
}

export interface AppWaitOptions {
  readonly timeoutMs: number;
  readonly signal: AbortSignal;
  /** Default: all. */
  readonly services?: readonly string[] | undefined;
  /** Whether an unhealthy service is a failure, even if no other service waits for it. */
  readonly isStrict: boolean;
  /** Whether the first failure ends the wait for the other services. */
  readonly endsAtFailure: boolean;
}

const POLL_MS = 20;

export class RunningApp {
  readonly #session: Session;
  readonly #options: RunningAppOptions;
  readonly #ports: PublishedPorts;
  readonly #logs: LogFollower;
  /** Problems that have been explained and still exist, by service. */
  readonly #explained = new Map<
    string,
    { readonly trouble: PodProblem | "timeout"; readonly end: Promise<void> }
  >();
  readonly #causes = new ReportedFailures();
  /** The last report on each service, with the service's version. */
  readonly #reported = new Map<string, string>();
  /** Published ports by workload. */
  readonly #granted = new Map<string, readonly GrantedPort[]>();
  #apps: readonly App[] = [];
  #wishes: PortWishes = new Map();
  #pods: readonly Pod[] = [];
  /** The time at which each pod appeared, by uid. */
  #appearedAtMs: ReadonlyMap<string, number> = new Map();

  constructor(session: Session, options: RunningAppOptions) {
    this.#session = session;
    this.#options = options;
    this.#ports = new PublishedPorts(session, options.say);
    const { log, say, shown } = options;
    this.#logs = new LogFollower(session, {
      signal: session.signal,
      isWanted: (pod) => {
        const app = log && this.#appOf(pod);
        // The log of a stopped container belongs to an earlier command.
        if (!app?.isCurrent(pod) && isStopRequested(pod)) return false;
        if (!app || resumptionOf(pod)) return false;
        return shown.length === 0 || shown.includes(app.name) || shown.includes(app.service);
      },
      show: ({ pod, namespace }, line) => log?.show(this.#nameOf(namespace, pod), line),
      onError: (error) => say(`Cannot read a log: ${errorText(error)}`),
    });
  }

  /** Follows pods and logs until the session's signal is aborted. */
  async followPodsAndLogs(): Promise<void> {
    const { clock } = this.#session;
    for await (const pods of followPods(this.#session)) {
      this.#pods = pods;
      const [known, nowMs] = [this.#appearedAtMs, clock.monotonicMs()];
      this.#appearedAtMs = new Map(
        this.#pods.map(({ metadata: { uid = "" } }) => [uid, known.get(uid) ?? nowMs]),
      );
      this.#updateAll();
    }
  }

  /** Sets the workloads that were deployed, and their ports. */
  async setApps(apps: readonly App[], wishes: PortWishes): Promise<void> {
    [this.#apps, this.#wishes] = [apps, wishes];
    this.#explained.clear();
    this.#options.log?.add(apps.map(({ service }) => service));
    this.#updateAll();
    await this.#ports.setRequestedPorts(wishes);
  }

  /** Makes the next wait print a line for these services again. Default: all. */
  resetReportedServices(services?: readonly string[]): void {
    for (const { name, service } of this.#apps)
      if (services?.includes(service) ?? true) this.#reported.delete(name);
  }

  /** Forgets which failures were explained, so that a new reader sees the explanations too. */
  resetExplainedFailures(): void {
    this.#causes.clear();
  }

  /** Waits for the services, and prints a line for each. Resolves with the number of failures. */
  wait(wait: AppWaitOptions): Promise<number> {
    const isCompose = this.#apps.some((app) => app.isCompose);
    return withActivity(this.#session.io, "Waiting for the app", (update) =>
      isCompose ? this.#waitForServices(wait, update) : this.#waitForWorkloads(wait),
    );
  }

  readyPods(name: string): readonly Pod[] {
    return this.#ports.runningPods(name);
  }

  /** Texts such as `localhost:8080->80`, by service. */
  publishedPorts(): Readonly<Record<string, readonly string[]>> {
    const textOf = ({ address = "localhost", number, port, udp }: GrantedPort): string =>
      `${hostAndPort(address, number)}->${port}${udp ? "/udp" : ""}`;
    return Object.fromEntries(
      this.#apps.map(({ name, service }) => [service, (this.#granted.get(name) ?? []).map(textOf)]),
    );
  }

  /** One sentence for each port of these Compose services that another program has. Default: all. */
  describeTakenPorts(services?: readonly string[]): readonly string[] {
    return this.#apps
      .filter(({ isCompose, service }) => isCompose && (services?.includes(service) ?? true))
      .flatMap(({ name, service }) =>
        this.#ports.takenPorts(name).map((port) => takenPortText(service, port)),
      );
  }

  close(): Promise<void> {
    return this.#ports.close();
  }

  /** The services of a compose file are judged by their containers, as Compose does. */
  async #waitForServices(wait: AppWaitOptions, showOpen: Activity["update"]): Promise<number> {
    const { services, timeoutMs, signal, isStrict, endsAtFailure } = wait;
    const { clock } = this.#session;
    const sinceMs = clock.monotonicMs();
    const hasSettled = createStabilityCheck(clock, (uid) => this.#appearedAtMs.get(uid));
    for (;;) {
      const waitedMs = clock.monotonicMs() - sinceMs;
      const all = this.#apps.flatMap((app) => this.#currentPods(app));
      const apps = this.#apps.filter(({ service }) => services?.includes(service) ?? true);
      const seen = apps.map((app) => {
        const pods = this.#currentPods(app);
        const policy = { kind: "compose", all, isStrict, waitedMs } as const;
        return { app, pods, verdict: judgeReadiness({ ...app, pods, hasSettled }, policy) };
      });
      for (const { app, verdict } of seen)
        if (verdict.kind !== "waiting") await this.#report(app, verdict, signal);
      const failures = seen.filter(({ verdict }) => verdict.kind === "failed").length;
      const open = seen.filter(({ verdict }) => verdict.kind === "waiting");
      showOpen(open.map(({ app }) => app.service).join(", "));
      if (open.length === 0 || (failures > 0 && endsAtFailure)) return failures;
      if (waitedMs >= timeoutMs) {
        for (const { app, pods } of open) {
          const state = pods[0] && serviceState(pods[0], all);
          const cause = { kind: "timeout", ms: timeoutMs, state } as const;
          await this.#report(app, { kind: "failed", cause }, signal);
          await (this.#explained.get(app.name)?.end ?? this.#printExplanation(app, "timeout"));
        }
        return failures + open.length;
      }
      await delay(clock, POLL_MS, signal);
    }
  }

  async #waitForWorkloads({
    timeoutMs,
    signal: outer,
    endsAtFailure,
  }: AppWaitOptions): Promise<number> {
    const failed = new AbortController();
    const signal = AbortSignal.any([outer, failed.signal]);
    const results = await Promise.all(
      this.#apps.map(async (app) => {
        try {
          await waitUntilReady(this.#session, app, { timeoutMs, signal });
          const kind = app.resource.resource === "jobs" ? "done" : "up";
          this.#update(app);
          await this.#report(app, { kind: "ready", cause: { kind } }, outer);
          return true;
        } catch (error) {
          if (failed.signal.aborted && !outer.aborted) return false;
          if (signal.aborted || !(error instanceof ObjectError)) throw error;
          await (this.#explained.get(app.name)?.end ?? this.#printExplanation(app, "timeout"));
          if (endsAtFailure) failed.abort(error);
          return false;
        }
      }),
    );
    return results.filter((isUp) => !isUp).length;
  }

  /** Publishes the ports of a workload that runs. Resolves with their addresses. */
  async #publish({ name }: App): Promise<readonly string[]> {
    const wishes = this.readyPods(name).length > 0 ? (this.#wishes.get(name) ?? []) : [];
    const granted: GrantedPort[] = [];
    for (const wish of wishes)
      granted.push({ ...wish, number: await this.#ports.publish(name, wish) });
    this.#granted.set(name, granted);
    return portAddresses(granted);
  }

  /**
   * Prints a service's state once per version of the service. For a failure, prints the cause
   * first. Rejects if `signal` has ended the wait, because the next wait reports the new state.
   */
  async #report(app: App, verdict: Verdict, signal: AbortSignal): Promise<void> {
    const { kind, cause } = verdict;
    if (kind === "failed") await this.#explained.get(app.name)?.end;
    const addresses = await this.#publish(app);
    signal.throwIfAborted();
    const { uid, generation } = app.object.metadata;
    // Other details may change with every health check.
    const state = [cause.kind, "exitCode" in cause && cause.exitCode];
    const version = [uid, generation, ...state, ...addresses].join(" ");
    if (this.#reported.get(app.name) === version) return;
    this.#reported.set(app.name, version);
    const { bad, good, command, strong } = errStyleOf(this.#session.io);
    const text = `${strong(app.service)} ${(kind === "failed" ? bad : good)(verdictText(verdict))}`;
    this.#options.say([text, ...addresses.map(command)].join("  "));
  }

  #updateAll(): void {
    this.#logs.update(this.#pods);
    for (const app of this.#apps) this.#update(app);
  }

  #update(app: App): void {
    const pods = this.#currentPods(app);
    this.#ports.setPods(app.name, pods);
    const [trouble] = pods.flatMap((pod) => podReadinessProblem(pod) ?? []);
    if (trouble && !isDeepStrictEqual(this.#explained.get(app.name)?.trouble, trouble))
      void this.#printExplanation(app, trouble);
  }

  #currentPods(app: App): readonly Pod[] {
    return this.#pods.filter((pod) => app.hasPod(pod) && app.isCurrent(pod));
  }

  /** Prints the answer of `sagong why`. */
  #printExplanation(app: App, trouble: PodProblem | "timeout"): Promise<void> {
    const { say } = this.#options;
    const around = { apps: this.#apps, pods: this.#pods };
    const end = explainApp(this.#session, app, around).then(
      (found) => (found && this.#causes.add(app, found.answer) ? say(found.text) : undefined),
      (error: unknown) => {
        if (!this.#session.signal.aborted)
          say(`Cannot explain ${app.service}: ${errorText(error)}`);
      },
    );
    this.#explained.set(app.name, { trouble, end });
    return end;
  }

  #appOf(pod: Pod): App | undefined {
    return this.#apps.find((app) => app.hasPod(pod));
  }

  #nameOf(namespace: string, name: string): string {
    const pod = this.#pods.find(
      ({ metadata }) => metadata.name === name && metadata.namespace === namespace,
    );
    return (pod && this.#appOf(pod)?.service) ?? name;
  }
}
