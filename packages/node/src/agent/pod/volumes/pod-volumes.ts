/**
 * Manages one pod's volumes. Creates them before the containers start, and later updates config
 * maps, secrets and similar volumes. If one volume fails, the others are still updated.
 */
import type { Clock } from "@sagong/base";
import type { PodEvent, PodEventSink } from "../pod-event.ts";
import type { PodObservation } from "../pod-observation.ts";
import { prepareVolumes } from "./prepare-volumes.ts";
import { removeSecretVolumes } from "./secret-volume.ts";
import { DeviceError, type VolumeContext, type VolumeError } from "./volume-context.ts";

export interface PodVolumesDependencies {
  readonly clock: Clock;
  readonly event: PodEventSink;
  /** Returns the current state of the pod. */
  readonly context: () => VolumeContext;
}

export class PodVolumes {
  readonly #dependencies: PodVolumesDependencies;
  #state: PodObservation["volumes"] = "pending";
  #preparedAtMs = 0;
  #hasSecrets = true;
  #preparing: Promise<readonly VolumeError[]> | undefined;

  constructor(dependencies: PodVolumesDependencies) {
    this.#dependencies = dependencies;
  }

  /** Once ready, volumes stay ready: their files remain if an update fails. */
  get state(): PodObservation["volumes"] {
    return this.#state;
  }

  /** Time of the last update. */
  get preparedAtMs(): number {
    return this.#preparedAtMs;
  }

  /**
   * Creates or updates all volumes. Resolves with the failures, which are also reported as events.
   * Concurrent calls share one result.
   */
  prepare(): Promise<readonly VolumeError[]> {
    this.#preparing ??= this.#prepare().finally(() => {
      this.#preparing = undefined;
    });
    return this.#preparing;
  }

  /** True until `removeSecrets()` has succeeded. */
  get hasSecrets(): boolean {
    return this.#hasSecrets;
  }

  /** Removes the volumes with secrets. Called when the pod has ended. */
  async removeSecrets(): Promise<void> {
    const { pod, podDir } = this.#dependencies.context();
    await removeSecretVolumes(pod, podDir);
    this.#hasSecrets = false;
  }

  async #prepare(): Promise<readonly VolumeError[]> {
    const { context, event, clock } = this.#dependencies;
    try {
      const failures = await prepareVolumes(context());
      const [first] = failures;
      for (const failure of failures) event({ type: "Warning", ...eventOf(failure) });
      if (!first) this.#state = "ready";
      else if (this.#state !== "ready") this.#state = { message: first.message };
      return failures;
    } finally {
      this.#preparedAtMs = clock.wallMs();
    }
  }
}

function eventOf(failure: VolumeError): Omit<PodEvent, "type"> {
  if (failure instanceof DeviceError) return { reason: failure.reason, message: failure.told };
  const message = `MountVolume.SetUp failed for volume "${failure.volume}" : ${failure.message}`;
  return { reason: "FailedMount", message, details: failure.details };
}
