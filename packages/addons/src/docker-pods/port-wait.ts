/**
 * Waits until a container listens, for pods with the annotation `sagong.dev/wait-for-port`. Unlike a
 * probe, it checks several times per second, and ends with its first success. Owns its timer.
 */
import type { Container, Pod } from "@sagong/api/gen/core-v1";
import { isLoopback } from "@sagong/api/meta";
import { type Clock, errorText, hostAndPort, type Timer } from "@sagong/base";
import type { Listener } from "@sagong/node/for-add-ons";
import {
  type AwaitedPorts,
  OPTIONAL_PORT_WAIT_MS,
  parseWaitForPort,
  WAIT_FOR_PORT,
  waitForPortText,
} from "../annotations/index.ts";
import { readContainerAnnotation } from "./read-annotation.ts";

export interface PortWaitDependencies {
  readonly clock: Clock;
  /** Whether the pod's address accepts a connection at this port. Never rejects. */
  readonly accepts: (port: number) => Promise<boolean>;
  readonly findListeners: () => Promise<readonly Listener[]>;
  readonly onOver: () => void;
  /** Called now and then while the wait lasts. */
  readonly onLate: (message: string) => void;
}

/** The delay between two checks is a tenth of the time waited so far, within these limits. */
const DELAY_MS_MIN = 100;
const DELAY_MS_MAX = 1_000;
const FIRST_REPORT_MS = 5_000;
const REPORT_MS = 60_000;
const SHOWN_PORTS_MAX = 10;

/** Annotations for a new container. Throws `RuntimeError` if the pod's annotation is invalid. */
export function portWaitAnnotations(
  pod: Pod,
  container: Container,
): Readonly<Record<string, string>> {
  const awaited = readContainerAnnotation(pod, container, WAIT_FOR_PORT, parseWaitForPort);
  return awaited ? { [WAIT_FOR_PORT]: waitForPortText(awaited) } : {};
}

export class PortWait {
  readonly #awaited: AwaitedPorts;
  readonly #dependencies: PortWaitDependencies;
  readonly #startedMs: number;
  #reportAtMs = FIRST_REPORT_MS;
  #timer: Timer | undefined;
  #state: "waiting" | "over" | "stopped" = "waiting";

  constructor(awaited: AwaitedPorts, dependencies: PortWaitDependencies) {
    this.#awaited = awaited;
    this.#dependencies = dependencies;
    this.#startedMs = dependencies.clock.monotonicMs();
  }

  get isOver(): boolean {
    return this.#state === "over";
  }

  start(): void {
    void this.#check();
  }

  stop(): void {
    if (this.#state === "waiting") this.#state = "stopped";
    this.#timer?.cancel();
  }

  /** Never rejects: every error is a result. */
  async #check(): Promise<void> {
    const { clock, onOver, onLate } = this.#dependencies;
    const waitedMs = clock.monotonicMs() - this.#startedMs;
    const isReportDue = waitedMs >= this.#reportAtMs;
    const obstacle = await this.#findObstacle(isReportDue).catch(
      (error: unknown) => `its ports cannot be read: ${errorText(error)}`,
    );
    if (this.#state !== "waiting") return;
    if (obstacle === undefined || (this.#awaited.isOptional && waitedMs >= OPTIONAL_PORT_WAIT_MS)) {
      this.#state = "over";
      return onOver();
    }
    if (isReportDue) {
      this.#reportAtMs = waitedMs + REPORT_MS;
      const { ports } = this.#awaited;
      const wanted = ports.length > 0 ? `port ${ports.join(" or ")}` : "a port";
      onLate(`Not ready until it listens on ${wanted} of the pod's address: ${obstacle}`);
    }
    const delayMs = Math.min(Math.max(waitedMs / 10, DELAY_MS_MIN), DELAY_MS_MAX);
    this.#timer = clock.schedule(delayMs, () => void this.#check());
  }

  /** Undefined if the container listens. The text is only complete with `isDetailed`. */
  async #findObstacle(isDetailed: boolean): Promise<string | undefined> {
    const { accepts, findListeners } = this.#dependencies;
    const { ports } = this.#awaited;
    if ((await Promise.all(ports.map(accepts))).includes(true)) return undefined;
    if (ports.length > 0 && !isDetailed) return "";
    const listeners = (await findListeners()).filter(({ protocol }) => protocol === "TCP");
    if (ports.length === 0 && listeners.some(isReachable)) return undefined;
    const places = listeners
      .slice(0, SHOWN_PORTS_MAX)
      .map((one) => hostAndPort(one.address, one.port));
    return places.length > 0 ? `it listens on ${places.join(", ")}` : "no open port was found";
  }
}

/** The kernel's table has IPv6's loopback address in its long form. */
function isReachable({ address }: Listener): boolean {
  return !isLoopback(address) && address !== "0:0:0:0:0:0:0:1";
}
