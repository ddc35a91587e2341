/** Starts the agent's server, and connects it with the parts that answer its requests. */
import { join } from "node:path";
import type { Pod } from "@sagong/api/gen/core-v1";
import type { NodeAgentDependencies, NodeAgentOptions } from "../agent-options.ts";
import type { AgentParts } from "../open-parts.ts";
import type { PodCheck } from "../pod-check/pod-check.ts";
import { findPodListeners } from "../stats/pod-listeners.ts";
import { DriverRelay } from "../storage/csi/driver-relay.ts";
import { AgentAccess } from "./agent-access.ts";
import { AgentServer } from "./agent-server.ts";
import { findContainerLog, findRunLog } from "./container-logs.ts";
import { listRunningPods } from "./list-running-pods.ts";
import { serveLogFolder } from "./serve-log-folder.ts";
import { StreamServer } from "./streams/stream-server.ts";

export interface ServerParts extends NodeAgentDependencies {
  readonly parts: AgentParts;
  readonly podCheck: PodCheck;
  /** Returns the pods that are on this node now, the newest last. */
  readonly pods: () => readonly Pod[];
}

export function openServer(
  { nodeName, dataDir, address: host, port, tls, flags }: NodeAgentOptions,
  { parts, pods, podCheck, ...dependencies }: ServerParts,
): Promise<AgentServer> {
  const { clock, logger, runtime } = dependencies;
  const { stats, metrics, evictions, storage, addedServices, probeCounts } = parts;
  const added = [...addedServices.values()];
  const pathsForNodes = added.flatMap((one) => one.pathForNodes ?? []);
  return AgentServer.listen(
    { host, port, tls, flags },
    {
      clock,
      logger,
      access: new AgentAccess(nodeName, dependencies, pathsForNodes),
      drivers: new DriverRelay(storage.drivers),
      addedServices,
      pods,
      runningPods: () => listRunningPods(runtime),
      podCheck,
      serveLogs: (request, response) => serveLogFolder(request, response, join(dataDir, "logs")),
      stats: () => stats.summary(),
      pastUsage: (query) => stats.pastUsage(query),
      configuration: () => evictions.configuration,
      metrics: async () =>
        metrics.render({
          containers: await runtime.listContainers(),
          sandboxes: await runtime.listPodSandboxes(),
          pods: (await stats.summary()).pods,
        }) + added.map((one) => one.renderMetrics?.() ?? "").join(""),
      cadvisorMetrics: () => stats.renderCadvisorMetrics(),
      probeMetrics: () => probeCounts.render(),
      findListeners: (request) => findPodListeners(request, { runtime, pods }),
      findLog: (request) => findContainerLog(request, { runtime, pods }),
      findRunLog: (run) => findRunLog(run, { runtime, kept: parts.keptLogs }),
      streams: new StreamServer({
        clock,
        logger,
        runtime,
        pods,
        rules: dependencies.addOns?.podRules,
      }),
    },
  );
}
