/**
 * A pod that runs the probe program. The pod exists only in the runtime, and has no API object,
 * events or metrics. Its logs are in the check's own folder.
 */
import { join } from "node:path";
import { type Clock, delay, type Random } from "@sagong/base";
import { removeTreeSync } from "@sagong/base/real";
import { lastLogLines } from "../pod/last-log-lines.ts";
import { newRuntimeId } from "../runtime/container-table.ts";
import { EMPTY_IMAGE } from "../runtime/oci/images/empty-image.ts";
import type { ContainerRuntime } from "../runtime/runtime.ts";
import { nodeMounts } from "./node-mounts.ts";
import { probeCommand, type ProbeAnswer, type ProbeTask } from "./probe-program.ts";

export interface ProbeDependencies {
  readonly runtime: ContainerRuntime;
  readonly clock: Clock;
  readonly random: Random;
  readonly signal: AbortSignal;
}

/** No namespace of a cluster can have this name. */
const NAMESPACE = "sagong.check";
const POLL_MS = 50;

export class ProbePod {
  readonly #sandboxId: string;
  readonly #isOci: boolean;
  readonly #dependencies: ProbeDependencies;

  private constructor(sandboxId: string, isOci: boolean, dependencies: ProbeDependencies) {
    this.#sandboxId = sandboxId;
    this.#isOci = isOci;
    this.#dependencies = dependencies;
  }

  /** Creates the pod's network. `removeProbePods()` removes it. */
  static async open(folder: string, dependencies: ProbeDependencies): Promise<ProbePod> {
    const { runtime, random } = dependencies;
    const isOci = hasOciRuntime(runtime);
    const uid = newRuntimeId(random);
    const id = await runtime.runPodSandbox({
      namespace: NAMESPACE,
      name: "probe",
      uid,
      logDirectory: join(folder, uid),
      // containerd and CRI-O cannot start a pod without downloading an image.
      runtimeHandler: runtime.handlers && (isOci ? "oci" : "process"),
    });
    return new ProbePod(id, isOci, dependencies);
  }

  async address(): Promise<string> {
    const sandboxes = await this.#dependencies.runtime.listPodSandboxes();
    return sandboxes.find(({ id }) => id === this.#sandboxId)?.ip ?? "";
  }

  /**
   * Starts the program and waits for its answer. Rejects with the error message of the runtime or
   * the program.
   */
  async run(task: ProbeTask): Promise<ProbeAnswer> {
    const { runtime, clock, signal } = this.#dependencies;
    signal.throwIfAborted();
    const id = await runtime.createContainer(this.#sandboxId, {
      name: "probe",
      attempt: 0,
      image: "host",
      imageId: this.#isOci ? EMPTY_IMAGE : undefined,
      command: probeCommand(task),
      args: [],
      workingDir: undefined,
      env: [],
      mounts: this.#isOci ? nodeMounts() : [],
      user: undefined,
      logPath: "probe.log",
      annotations: {},
    });
    await runtime.startContainer(id);
    for (;;) {
      const state = (await runtime.listContainers()).find((one) => one.id === id);
      if (!state) throw new Error("the container was removed");
      const output = lastLogLines(state.logPath);
      const [answer] = /^\{.*\}$/m.exec(output) ?? [];
      if (answer !== undefined) return JSON.parse(answer) as ProbeAnswer; // Our program wrote it.
      if (state.phase === "exited") {
        const said = output.trim() || state.message || "no output";
        throw new Error(`it ended with exit code ${state.exitCode}: ${said}`);
      }
      await delay(clock, POLL_MS, signal);
    }
  }
}

/** Whether the runtime runs images by itself, with runc or crun. */
export function hasOciRuntime(runtime: ContainerRuntime): boolean {
  return runtime.handlers?.has("oci") === true;
}

/** Removes all probe pods and their folder, including pods that a killed agent left behind. */
export async function removeProbePods(folder: string, runtime: ContainerRuntime): Promise<void> {
  for (const { id, config } of await runtime.listPodSandboxes()) {
    if (config.namespace !== NAMESPACE) continue;
    await runtime.stopPodSandbox(id);
    await runtime.removePodSandbox(id);
  }
  removeTreeSync(folder);
}
