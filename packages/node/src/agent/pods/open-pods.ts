/** Creates the pods of an agent, with the node's settings and everything that pods refer to. */
import { hostname } from "node:os";
import { NODES } from "@sagong/api";
import type { NodeAgentDependencies, NodeAgentOptions } from "../agent-options.ts";
import { findInaccessibleFolder } from "../folder-access.ts";
import { type NodeFacts, nodeObject, nodeResources, nodeStatus } from "../node-object.ts";
import type { AgentParts } from "../open-parts.ts";
import type { NodeContext } from "../pod/node-context.ts";
import { NO_PRESSURE } from "../pressure/node-pressure.ts";
import type { DriverResources } from "./driver-resources.ts";
import { readStoppedContainers } from "./stopped-containers.ts";
import { HostProcessGate } from "./host-process-gate.ts";
import { keepRemovedRuns } from "./keep-removed-runs.ts";
import { NodePods } from "./node-pods.ts";
import { podReferences } from "./pod-references.ts";

export interface PodsParts extends Omit<NodeAgentDependencies, "metrics"> {
  readonly parts: AgentParts;
  readonly driverResources: DriverResources;
  /** Aborted when the agent closes. */
  readonly signal: AbortSignal;
}

/** Default domain of the kubelet and kubeadm. */
export const CLUSTER_DOMAIN = "cluster.local";

export function openPods(
  facts: NodeFacts,
  options: NodeAgentOptions,
  { parts, driverResources, signal, ...dependencies }: PodsParts,
): NodePods {
  const { nodeName, dataDir, readDockerConfig } = options;
  const { nodes, services, evictions, events, statuses, imageAccess, metrics, probeCounts } = parts;
  const status = nodeStatus(facts, { pressure: NO_PRESSURE, before: [], nowMs: 0 });
  const hostProcesses = new HostProcessGate(options.hostProcesses ?? "allow", {
    ...dependencies,
    signal,
    node: async (call) =>
      nodes.get(nodeName) ?? dependencies.client.get(NODES, { name: nodeName }, { signal: call }),
  });
  return new NodePods(
    { dataDir, context: { ...nodeContext(facts, options), rules: dependencies.addOns?.podRules } },
    {
      ...dependencies,
      runtime: keepRemovedRuns(dependencies.runtime, parts.keptLogs),
      events,
      statuses,
      imageAccess,
      metrics,
      probeCounts,
      hostProcesses,
      devices: driverResources,
      services: () => services.list(),
      sources: (namespace) =>
        podReferences(namespace, {
          ...dependencies,
          ...parts,
          hostProcesses,
          signal,
          readDockerConfig,
        }),
      refusal: (pod) => evictions.refusalOf(pod),
      // Labels and taints come from the API. The agent itself knows the available resources.
      node: () => ({ ...(nodes.get(nodeName) ?? nodeObject(facts)), status }),
      readNode: async () => ({
        ...(await dependencies.client.get(NODES, { name: nodeName })),
        status,
      }),
    },
  );
}

function nodeContext(facts: NodeFacts, options: NodeAgentOptions): NodeContext {
  const { address, dataDir, hostEnv, apiServer, nodeIps = [address] } = options;
  const { clusterDns: servers = [], clusterDomain: domain = CLUSTER_DOMAIN } = options;
  return {
    hostIp: nodeIps[0] ?? address,
    hostIps: nodeIps,
    hostname: hostname(),
    names: { servers, domain },
    allocatable: nodeResources(facts),
    hostEnv,
    apiServer,
    closedFolder: findInaccessibleFolder(dataDir),
    refusesImages: options.refusesImages,
    bootId: facts.system.bootId,
    stoppedContainers: readStoppedContainers(dataDir),
  };
}
