/**
 * Indexes the containers that a runtime runs itself, by id and by pod. Also holds the listeners for
 * their changes.
 */
import type { Random } from "@sagong/base";
import type { ContainerState } from "./model/container-state.ts";
import type { RemoteProcess } from "./model/container-streams.ts";
import { RuntimeError } from "./runtime.ts";

export class ContainerTable<C extends { readonly state: ContainerState }> {
  /** Commands that run for connected clients, with the id of their container. */
  readonly #commands = new Map<RemoteProcess, string>();
  readonly #containers = new Map<string, C>();
  readonly #listeners = new Set<(sandboxId: string) => void>();

  get all(): readonly C[] {
    return [...this.#containers.values()];
  }

  get running(): readonly C[] {
    return this.all.filter(({ state }) => state.phase === "running");
  }

  find(id: string): C | undefined {
    return this.#containers.get(id);
  }

  /** Throws `RuntimeError` if the container does not exist. */
  get(id: string): C {
    const container = this.#containers.get(id);
    if (!container) throw new RuntimeError("NotFound", `No container "${id}"`);
    return container;
  }

  inSandbox(sandboxId: string): readonly C[] {
    return this.all.filter(({ state }) => state.sandboxId === sandboxId);
  }

  set(id: string, container: C): void {
    this.#containers.set(id, container);
  }

  delete(id: string): void {
    this.#containers.delete(id);
  }

  /** Registers a command, which ends with its container. */
  addCommand(containerId: string, command: RemoteProcess): void {
    this.#commands.set(command, containerId);
    void command.exited.then(() => this.#commands.delete(command));
  }

  closeCommands(): void {
    for (const command of this.#commands.keys()) command.close();
  }

  onChange(listener: (sandboxId: string) => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  /** Ends the commands of containers that no longer run, and calls the listeners. */
  notifyChange(sandboxId: string): void {
    for (const [command, id] of this.#commands)
      if (this.find(id)?.state.phase !== "running") command.close();
    for (const listener of this.#listeners) listener(sandboxId);
  }
}

/** A new id for a container or a sandbox. */
export function newRuntimeId(random: Random): string {
  const words = Array.from({ length: 4 }, () => random.nextUint32());
  return words.map((word) => word.toString(16).padStart(8, "0")).join("");
}
