/** Everything that drivers provide for pods: mounted volumes and devices. */
import type { Stored } from "@sagong/api";
import type { Pod } from "@sagong/api/gen/core-v1";
import { type Clock, errorText, type Logger, sleep } from "@sagong/base";
import type { NodeDevices } from "../devices/node-devices.ts";
import type { PodDevices } from "../pod/node-context.ts";
import type { NodeStorage } from "../storage/node-storage.ts";

export interface DriverResourcesDependencies {
  readonly clock: Clock;
  readonly logger: Logger;
  readonly storage: NodeStorage;
  readonly devices: NodeDevices;
}

/** Delay before a driver that did not respond is called again. */
const RETRY_MS = 10_000;

export class DriverResources implements PodDevices {
  readonly #dependencies: DriverResourcesDependencies;

  constructor(dependencies: DriverResourcesDependencies) {
    this.#dependencies = dependencies;
  }

  holdsResourcesOf(pod: Pod): boolean {
    const { storage, devices } = this.#dependencies;
    return devices.holdsResourcesOf(pod) || storage.csi.holdsResourcesOf(pod);
  }

  async release(podUid: string): Promise<void> {
    const { storage, devices } = this.#dependencies;
    await storage.csi.release(podUid);
    await devices.release(podUid);
  }

  /**
   * Releases the resources of pods that ended and were removed while no agent ran. Retries until
   * `signal` is aborted, because drivers may start later than the agent.
   */
  async releaseOthers(pods: () => readonly Stored<Pod>[], signal: AbortSignal): Promise<void> {
    const { storage, devices, clock, logger } = this.#dependencies;
    for (;;) {
      const uids = new Set(pods().map(({ metadata }) => metadata.uid));
      try {
        await Promise.all([storage.csi.releaseOthers(uids), devices.releaseOthers(uids)]);
        return;
      } catch (error) {
        if (signal.aborted) return;
        logger.warn("devices were not released", { error: errorText(error) });
      }
      await sleep(clock, RETRY_MS, signal);
      if (signal.aborted) return;
    }
  }
}
