/** Decides whether a server may use write workers. None starts before a request needs it. */
import { pluginNames } from "../../admission/admission-settings.js";
import type { StartApiServerOptions } from "../api-server-options.js";
import { WriteWorkers, type WriteWorkersDependencies } from "../workers/write-workers.js";

export function openWriteWorkers(
  options: StartApiServerOptions,
  dependencies: WriteWorkersDependencies,
): WriteWorkers | undefined {
  const { writeWorkers: count = 0 } = options;
  if (count === 0) return undefined;
  const reason = findObstacle(options);
  if (reason !== undefined) {
    dependencies.logger.warn("--write-workers has no effect", { reason });
    return undefined;
  }
  const { admission, emulatedVersion, runtimeConfig } = options;
  const { storageForm, storeEndpoints = [], storeTls, transport } = options;
  const store = { storageForm, storeEndpoints, storeTls, transport };
  const settings = { ...store, admission, emulatedVersion, runtimeConfig };
  return new WriteWorkers({ count, settings }, dependencies);
}

function findObstacle(options: StartApiServerOptions): string | undefined {
  if (options.storeChannels) return "the store runs in this process";
  if (options.encryption) return "objects are encrypted";
  const optional = pluginNames(false).find((name) => options.admission?.enabled?.includes(name));
  return optional && `the admission plug-in ${optional} is enabled`;
}
