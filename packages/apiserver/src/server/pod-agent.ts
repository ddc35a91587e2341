/** Finds the node agent and the container for requests about a pod. */
import { allContainers, ApiError, badRequest, type ObjectKey } from "@sagong/api";
import { isSimulatedNode } from "@sagong/api/extensions";
import type { Pod } from "@sagong/api/gen/core-v1";
import { NODE } from "@sagong/api/kinds";
import { type AgentAddress, agentAddress } from "@sagong/client/agent";
import type { Registry } from "../registry/registry.ts";

/**
 * Returns the requested container, or else the pod's only main container. Throws `ApiError`
 * BadRequest.
 */
export function chooseContainer(pod: Pod, key: ObjectKey, name: string | undefined): string {
  const names = allContainers(pod).map(({ name }) => name);
  const [main, ...others] = pod.spec?.containers ?? [];
  const container = name ?? (others.length === 0 ? main?.name : undefined);
  if (container === undefined) {
    throw badRequest(
      `a container name must be specified for pod ${key.name}, choose one of: [${names.join(" ")}]`,
    );
  }
  if (!names.includes(container))
    throw badRequest(`container ${container} is not valid for pod ${key.name}`);
  return container;
}

export async function findAgentAddress(
  registry: Registry,
  nodeName: string,
): Promise<AgentAddress> {
  const node = await registry.get(NODE, { name: nodeName });
  if (isSimulatedNode(node)) {
    throw badRequest(
      `node ${nodeName} is simulated: its pods do not run, so they have no logs, commands, ports or usage`,
    );
  }
  const agent = agentAddress(node);
  if (agent) return agent;
  throw new ApiError("ServiceUnavailable", `node ${nodeName} has no address of an agent`);
}
