/** Keeps the termination messages of one pod's ended containers. Each message is read once. */
import { allContainers, type Stored } from "@sagong/api";
import type { Pod } from "@sagong/api/gen/core-v1";
import { errorText, type Logger } from "@sagong/base";
import type { ContainerState } from "../runtime/model/container-state.ts";
import { isAttempt } from "./pod-observation.ts";
import { terminationMessage } from "./termination-message.ts";

export class TerminationMessages {
  readonly #podDir: string;
  readonly #logger: Logger;
  readonly #messages = new Map<string, string>();

  constructor(podDir: string, logger: Logger) {
    this.#podDir = podDir;
    this.#logger = logger;
  }

  get byContainerId(): ReadonlyMap<string, string> {
    return this.#messages;
  }

  /**
   * Reads the messages of containers that have ended since the last call, and returns those
   * containers. Forgets the messages of removed containers.
   */
  readNew(pod: Stored<Pod>, containers: readonly ContainerState[]): readonly ContainerState[] {
    const ended = containers.filter((one) => one.phase === "exited" && isAttempt(one));
    for (const id of this.#messages.keys()) {
      if (!ended.some((one) => one.id === id)) this.#messages.delete(id);
    }
    const onError = (error: unknown): void =>
      this.#logger.warn("termination message could not be saved", { error: errorText(error) });
    const place = { pod, podDir: this.#podDir, onError };
    const read: ContainerState[] = [];
    for (const state of ended) {
      const container = allContainers(pod).find(({ name }) => name === state.name);
      if (!container || this.#messages.has(state.id)) continue;
      this.#messages.set(state.id, terminationMessage(place, container, state));
      read.push(state);
    }
    return read;
  }
}
