/**
 * The containers that this agent has created, as the runtime reports them. The runtime's list has
 * few details. The remaining details are requested once per phase, because they do not change
 * within a phase.
 */
import {
  type Container,
  ContainerPhase,
  type ContainerStatus,
  RuntimeService,
} from "@sagong/api/gen/grpc/cri";
import type { ContainerState } from "../model/container-state.ts";
import { type ContainerFacts, FACTS_ANNOTATION } from "./container-config.ts";
import type { CriConnection } from "./cri-connection.ts";
import { valueOf } from "./key-values.ts";
import { agentLabelSelector, UID_LABEL } from "./pod-labels.ts";

export interface KnownContainer {
  readonly state: ContainerState;
  readonly facts: ContainerFacts;
  /** Phase in the CRI. */
  readonly phase: number;
}

/** The result reported for a container if the runtime has lost its exit code. */
const LOST = { exitCode: 137, reason: "ContainerStatusUnknown" } as const;

/** CRI-O reports this value until the container's monitor has written the real exit code. */
const EXIT_CODE_PENDING = -1;

export class ContainerStates {
  readonly #connection: CriConnection;
  readonly #agent: string;
  #known = new Map<string, KnownContainer>();

  constructor(connection: CriConnection, agent: string) {
    this.#connection = connection;
    this.#agent = agent;
  }

  /** Rejects with `RuntimeError`. */
  async list(): Promise<readonly KnownContainer[]> {
    const filter = { labelSelector: agentLabelSelector(this.#agent) };
    const { listContainers } = RuntimeService.methods;
    const { containers } = await this.#connection.call(listContainers, { filter });
    const found = await Promise.all(containers.map((one) => this.#find(one)));
    const there = found.flatMap((one) => one ?? []);
    this.#known = new Map(there.map((one) => [one.state.id, one]));
    return there;
  }

  /** Returns undefined if the container was removed in the meantime. */
  async #find(container: Container): Promise<KnownContainer | undefined> {
    const known = this.#known.get(container.id);
    if (known?.phase === container.state && known.state.exitCode !== EXIT_CODE_PENDING)
      return known;
    const { containerStatus } = RuntimeService.methods;
    const request = { containerId: container.id };
    const answer = await this.#connection.callIfExists(containerStatus, request);
    return answer?.status && knownContainer(container, answer.status);
  }
}

function knownContainer(container: Container, status: ContainerStatus): KnownContainer {
  const { [FACTS_ANNOTATION]: written = "{}", ...annotations } = Object.fromEntries(
    container.annotations.map(({ key, value }) => [key, value]),
  );
  // Written when the container was created.
  const { image = "", stdin = false, tty = false } = JSON.parse(written) as Partial<ContainerFacts>;
  const isLost = status.state === ContainerPhase.CONTAINER_UNKNOWN;
  const phase = PHASES.get(status.state) ?? "exited";
  const end = isLost ? LOST : { exitCode: status.exitCode, reason: status.reason };
  const user = status.user?.linux;
  const state: ContainerState = {
    id: status.id,
    sandboxId: valueOf(container.labels, UID_LABEL) ?? "",
    name: status.metadata?.name ?? "",
    attempt: status.metadata?.attempt ?? 0,
    image,
    imageRef: status.imageRef,
    phase,
    createdAtMs: nanosToMs(status.createdAt) ?? 0,
    startedAtMs: nanosToMs(status.startedAt),
    finishedAtMs: nanosToMs(status.finishedAt),
    ...(phase === "exited" ? end : { exitCode: undefined, reason: undefined }),
    message: status.message || undefined,
    user: user && { uid: user.uid, gid: user.gid, groups: user.supplementalGroups },
    logPath: status.logPath,
    annotations,
  };
  return { state, facts: { image, stdin, tty }, phase: status.state };
}

const PHASES: ReadonlyMap<number, ContainerState["phase"]> = new Map([
  [ContainerPhase.CONTAINER_CREATED, "created"],
  [ContainerPhase.CONTAINER_RUNNING, "running"],
]);

/** Converts nanoseconds. 0 means that the event has not happened. */
function nanosToMs(nanoseconds: number): number | undefined {
  return nanoseconds > 0 ? Math.floor(nanoseconds / 1e6) : undefined;
}
