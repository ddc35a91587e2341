/**
 * Reports on a running app: which services are ready, their addresses, why a service is not ready,
 * and the logs of all services. All reports are based on one watch of the pods.
 */
import { type KubeObject, PODS } from "@sagong/api";
import type { Pod, PodTemplateSpec } from "@sagong/api/gen/core-v1";
import { delay, errorText } from "@sagong/base";
import { followObjects, ObjectError, waitUntilReady } from "@sagong/client/objects";
import { Inquiry } from "@sagong/insight/inquiry";
import { LogFollower } from "../objects/logs/log-follower.js";
import { withScheduler } from "../objects/session/scheduler-settings.js";
import type { Session } from "../objects/session/session.js";
import { explanationText } from "../objects/why/explanation-text.js";
import type { AppLog } from "./app-log.js";
import { withComposeFields } from "./compose-fields.js";
import type { App } from "./deploy.js";
import { podTrouble } from "./pod-trouble.js";
import { type GrantedPort, portAddresses } from "./port-addresses.js";
import type { PortWishes } from "./port-wishes.js";
import { type PortWish, PublishedPorts } from "./published-ports.js";

export interface RunningAppOptions {
  /** Prints a sentence for the user. */
  readonly say: (sentence: string) => void;
  readonly log: AppLog;
  /** Services whose logs are shown. Empty: all. */
  readonly shown: readonly string[];
  /** Whether the app comes from a compose file. */
  readonly isCompose: boolean;
}

const POLL_MS = 50;
/** Maximum time for containers to end. Their own limit is usually ten seconds. */
const END_LIMIT_MS = 60_000;

export class RunningApp {
  readonly #session: Session;
  readonly #options: RunningAppOptions;
  readonly #ports: PublishedPorts;
  readonly #logs: LogFollower;
  /** Problems that were explained and still exist, by service. */
  readonly #explained = new Map<string, string>();
  /** Versions of the services that were reported as ready. */
  readonly #ready = new Map<string, string>();
  #apps: readonly App[] = [];
  #pods: readonly Pod[] = [];

  constructor(session: Session, options: RunningAppOptions) {
    this.#session = session;
    this.#options = options;
    this.#ports = new PublishedPorts(session, options.say);
    const { log, say, shown } = options;
    this.#logs = new LogFollower(session, {
      signal: session.signal,
      isWanted: (pod) => {
        const name = this.#appOf(pod)?.name;
        return name !== undefined && (shown.length === 0 || shown.includes(name));
      },
      show: ({ pod, namespace }, line) => log.show(this.#nameOf(namespace, pod), line),
      onError: (error) => say(`Cannot read a log: ${errorText(error)}`),
    });
  }

  /** Follows pods and logs until the session's signal is aborted. */
  async follow(): Promise<void> {
    const { signal } = this.#session;
    for await (const found of followObjects(this.#session, PODS, { signal })) {
      this.#pods = [...found.values()] as readonly Pod[]; // The resource determines the type.
      this.#updateAll();
    }
  }

  /**
   * Waits until all apps are ready, and prints a line for each. Resolves with the number of those
   * that are not ready after the timeout.
   */
  async ready(
    apps: readonly App[],
    ports: PortWishes,
    { timeoutMs, signal }: { readonly timeoutMs: number; readonly signal: AbortSignal },
  ): Promise<number> {
    this.#apps = apps;
    this.#explained.clear();
    this.#options.log.add(apps.map(({ name }) => name));
    this.#updateAll();
    await this.#ports.setWishes(ports);
    const results = await Promise.all(
      apps.map(async (app) => {
        try {
          await waitUntilReady(this.#session, app, { timeoutMs, signal });
          await this.#announceReady(app, ports.get(app.name) ?? []);
          return true;
        } catch (error) {
          if (signal.aborted || !(error instanceof ObjectError)) throw error;
          if (!this.#explained.has(app.name)) await this.#explain(app);
          return false;
        }
      }),
    );
    return results.filter((isReady) => !isReady).length;
  }

  readyPods(name: string): readonly Pod[] {
    return this.#ports.runningPods(name);
  }

  /** Resolves when no container runs any more. */
  async ended(): Promise<void> {
    const { clock } = this.#session;
    const untilMs = clock.monotonicMs() + END_LIMIT_MS;
    while (this.#pods.some((pod) => this.#appOf(pod)) && clock.monotonicMs() < untilMs)
      await delay(clock, POLL_MS);
  }

  close(): Promise<void> {
    return this.#ports.close();
  }

  async #announceReady(app: App, wishes: readonly PortWish[]): Promise<void> {
    this.#update(app);
    const { uid, generation } = app.object.metadata;
    const version = `${uid} ${generation}`;
    if (this.#ready.get(app.name) === version) return;
    this.#ready.set(app.name, version);
    const granted: GrantedPort[] = [];
    for (const wish of wishes)
      granted.push({ ...wish, number: await this.#ports.publish(app.name, wish) });
    const addresses = portAddresses(granted);
    const state = app.resource.resource === "jobs" ? "is done" : "is ready";
    this.#options.say([`${app.name} ${state}`, ...addresses].join("  "));
  }

  #updateAll(): void {
    this.#logs.update(this.#pods);
    for (const app of this.#apps) this.#update(app);
  }

  #update(app: App): void {
    const pods = this.#pods.filter(
      (pod) => app.hasPod(pod) && pod.metadata.deletionTimestamp === undefined,
    );
    this.#ports.setPods(app.name, pods);
    const [trouble] = pods.flatMap((pod) => podTrouble(pod) ?? []);
    if (trouble === undefined || this.#explained.get(app.name) === trouble) return;
    this.#explained.set(app.name, trouble);
    void this.#explain(app);
  }

  /** Prints the answer of `sagong why`. */
  async #explain({ resource, namespace, name, object }: App): Promise<void> {
    const { say, isCompose } = this.#options;
    try {
      const inquiry = new Inquiry(withScheduler(this.#session, {}));
      const { answer } = await inquiry.why(resource, { namespace, name });
      if (answer.isWell) return;
      const view = { nodes: false, env: this.#session.io.env };
      const text = explanationText(answer, view).trimEnd();
      const service = { name, hasEntrypoint: hasCommand(object) };
      say(isCompose ? withComposeFields(text, service) : text);
    } catch (error) {
      if (!this.#session.signal.aborted) say(`Cannot explain ${name}: ${errorText(error)}`);
    }
  }

  #appOf(pod: Pod): App | undefined {
    return this.#apps.find((app) => app.hasPod(pod));
  }

  #nameOf(namespace: string, name: string): string {
    const pod = this.#pods.find(
      ({ metadata }) => metadata.name === name && metadata.namespace === namespace,
    );
    return (pod && this.#appOf(pod)?.name) ?? name;
  }
}

/** Whether the first container of a workload overrides the command of its image. */
function hasCommand(workload: KubeObject): boolean {
  const { spec } = workload as { spec?: { template?: PodTemplateSpec } }; // Only workloads have a template.
  return spec?.template?.spec?.containers[0]?.command !== undefined;
}
