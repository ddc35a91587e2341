import {
  type AgentContext,
  type NodeService,
  serveBackups,
  VolumeBackups,
} from "@sagong/node/for-add-ons";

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
