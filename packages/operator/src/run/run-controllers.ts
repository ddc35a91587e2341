/** Runs controllers in this process, against any Kubernetes cluster. */
import { hostname } from "node:os";
import { MetricsRegistry, seededRandom } from "@sagong/base";
import {
  callerGlobal,
  randomSeed,
  realClock,
  registerProcessMetrics,
  streamLogger,
} from "@sagong/base/real";
import { findKubeconfig, RestConnection, RestObjectClient } from "@sagong/client/rest";
import type { Controller, RunOptions } from "../controller/controller.ts";
import { HEALTH_PORT, WEBHOOK_PORT } from "../manifests/manifests.ts";
import { runWebhooks } from "../webhooks/run-webhooks.ts";
import { hasWebhooks } from "../webhooks/webhook-configurations.ts";
import { recordedRuns } from "./recorded-runs.ts";
import { serveHealth } from "./serve-health.ts";
import { startControllers } from "./start-controllers.ts";

/**
 * Runs several controllers with one connection and shared caches. Resolves when they have stopped. Rejects with
 * `KubeconfigError` if there is no usable kubeconfig.
 */
export async function runControllers(
  controllers: readonly Controller[],
  options: RunOptions = {},
): Promise<void> {
  const recorded = recordedRuns();
  if (recorded) return void recorded.push(...controllers);
  const { kubeconfig, context, namespace, logLevel = "info" } = options;
  const { env } = callerGlobal().process;
  const config = findKubeconfig({ kubeconfig, context, env });
  const clock = realClock();
  const logger = streamLogger({ level: logLevel, clock });
  const metrics = new MetricsRegistry();
  registerProcessMetrics(metrics, clock);
  const client = new RestObjectClient(new RestConnection(config), {
    onWarning: (text) => logger.warn("warning of the API server", { text }),
  });
  const { KUBERNETES_SERVICE_HOST: server, POD_IP: podIp } = env;
  const isInPod = kubeconfig === undefined && server !== undefined;
  const { leaderElection = isInPod, port = isInPod ? HEALTH_PORT : undefined } = options;
  const { host = isInPod ? podIp : "127.0.0.1" } = options;
  let obstacles = (): readonly string[] => ["the webhooks have not started"];
  const health =
    port === undefined ? undefined : await serveHealth({ host, port }, metrics, () => obstacles());
  const webhooks =
    isInPod && hasWebhooks(controllers)
      ? await runWebhooks(
          controllers,
          { namespace: config.namespace, host, port: WEBHOOK_PORT },
          { client, clock, logger },
        )
      : undefined;
  const [first] = controllers;
  const running = startControllers(
    controllers,
    {
      namespace,
      identity: hostname(),
      lease:
        leaderElection && first ? { name: first.name, namespace: config.namespace } : undefined,
    },
    { client, clock, logger, metrics, random: seededRandom(randomSeed()) },
  );
  obstacles = () => running.obstacles();
  try {
    await waitForStop(options.signal);
  } finally {
    await running.close();
    await webhooks?.close();
    await health?.close();
    await client.close();
  }
}

/**
 * Resolves when the signal is aborted. If there is no signal, resolves when the process is asked to
 * exit.
 */
function waitForStop(signal: AbortSignal | undefined): Promise<void> {
  return new Promise((resolve) => {
    if (signal?.aborted) return resolve();
    if (signal) return signal.addEventListener("abort", () => resolve(), { once: true });
    const names = ["SIGTERM", "SIGINT"] as const;
    const stop = (): void => {
      for (const name of names) process.off(name, stop);
      resolve();
    };
    for (const name of names) process.on(name, stop);
  });
}
