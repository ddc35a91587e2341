/** Decides whether a server may use write workers. None starts before a request needs it. */
import { availableParallelism } from "node:os";
import { pluginNames } from "../../admission/admission-settings.js";
import type { StartApiServerOptions } from "../api-server-options.js";
import { WriteWorkers, type WriteWorkersDependencies } from "../workers/write-workers.js";

/** On fewer cores, workers would only compete with the main thread and the store. */
const CORES_MIN = 4;
/** With two workers, the main thread is the busiest one again. */
const DEFAULT_COUNT = 2;
/** Writes per second that take about a quarter of the main thread's time. */
const BUSY_WRITES = 300;

export function openWriteWorkers(
  options: StartApiServerOptions,
  dependencies: WriteWorkersDependencies,
): WriteWorkers | undefined {
  const isForced = options.writeWorkers !== undefined;
  const count = options.writeWorkers ?? (availableParallelism() < CORES_MIN ? 0 : DEFAULT_COUNT);
  if (count === 0) return undefined;
  const reason = findObstacle(options);
  if (reason !== undefined) {
    if (isForced) dependencies.logger.warn("--write-workers has no effect", { reason });
    return undefined;
  }
  const { admission, emulatedVersion, runtimeConfig } = options;
  const { storageForm, storeEndpoints = [], storeTls, transport } = options;
  const store = { storageForm, storeEndpoints, storeTls, transport };
  const settings = { ...store, admission, emulatedVersion, runtimeConfig };
  const busyWrites = isForced ? 0 : BUSY_WRITES;
  return new WriteWorkers({ count, busyWrites, settings }, dependencies);
}

function findObstacle(options: StartApiServerOptions): string | undefined {
  if (options.storeChannels) return "the store runs in this process";
  if (options.encryption) return "objects are encrypted";
  const optional = pluginNames(false).find((name) => options.admission?.enabled?.includes(name));
  return optional && `the admission plug-in ${optional} is enabled`;
}
