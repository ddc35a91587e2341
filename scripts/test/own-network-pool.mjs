// @ts-check
/**
 * Gives each worker of vitest its own network. System tests bind fixed ports, so only such workers
 * can run them in parallel. Needs Linux and root.
 */
import { spawnSync } from "node:child_process";
import { fileURLToPath } from "node:url";
import { ForksPoolWorker } from "vitest/node";

const NODE_IN_OWN_NETWORK = fileURLToPath(new URL("own-network.sh", import.meta.url));

export function canIsolateWorkers() {
  const env = { ...process.env, WORKER_NODE: "true" };
  return spawnSync(NODE_IN_OWN_NETWORK, { env, stdio: "ignore" }).status === 0;
}

const POOL_NAME = "own-network";

/** @type {import("vitest/node").PoolRunnerInitializer} */
export const ownNetworkPool = {
  name: POOL_NAME,
  createPoolWorker: (options) =>
    new OwnNetworkWorker({
      ...options,
      env: { ...options.env, WORKER_NODE: process.execPath, WORKER_PARENT: `${process.pid}` },
    }),
};

class OwnNetworkWorker extends ForksPoolWorker {
  /**
   * With another name than its pool's, vitest would start a new worker for each file.
   * @override
   */
  name = POOL_NAME;

  /** @override */
  start() {
    // vitest has no option to set a worker's program. It forks `process.execPath` before its first
    // `await`.
    const { execPath } = process;
    process.execPath = NODE_IN_OWN_NETWORK;
    try {
      return super.start();
    } finally {
      process.execPath = execPath;
    }
  }
}
