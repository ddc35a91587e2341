import type { AgentContext, NodeService } from "@sagong/node/for-add-ons";
import { serveBackups } from "./serve-backups.ts";
import { VolumeBackups } from "./volume-backups.ts";

/** Saves and restores the node's local volumes. */
export function openBackups(agent: AgentContext): NodeService {
  const backups = new VolumeBackups(agent, { ...agent, onDumpLoaded: agent.wakePod });
  backups.removeLeftovers();
  return {
    serve: async (request, response) => {
      // Monitoring tools have the right to GET.
      if (request.method !== "POST") return void response.writeHead(404).end("expected POST");
      await serveBackups(request, response, { backups, clock: agent.clock });
    },
    onPodChange: (pod) => backups.onPodChange(pod),
    renderMetrics: () => backups.renderMetrics(),
    close: () => backups.close(),
  };
}
