/** Finds out whether pods can have networks, what the firewall does with them, and which ports are in use. */
import type {
  DoctorTarget,
  FirewallFacts,
  MachineFacts,
  PodNetworkFacts,
  PortFacts,
} from "@sagong/insight/doctor";
import { findFirewallBlocks } from "@sagong/node";
import { CNI_BIN_DIRS, findRootlessProblems, whyNoPodNetworks } from "@sagong/node/runtime";
import {
  type ClusterLayout,
  clusterLayout,
  hostNetwork,
  podNetwork,
  privilegedPortCommand,
  recordedNetwork,
  ingressPortWarnings,
  findTakenPorts,
} from "@sagong/orchestrator/parts";

/** Two clusters never share a port if their offsets are different multiples of this step. */
const OFFSET_STEP = 1_000;
const OFFSET_MAX = 30_000;

export function readPodNetworkFacts(machine: MachineFacts): PodNetworkFacts {
  if (!machine.mayMount) return { obstacles: machine.obstacles };
  const cause = whyNoPodNetworks(CNI_BIN_DIRS);
  if (cause === undefined) return { obstacles: [] };
  // Root lacks either programs, which the first obstacle names for any user, or privileges.
  const [first] = findRootlessProblems();
  if (first?.blocks === "networks" && first.packages) return { obstacles: [first] };
  return { obstacles: [{ blocks: "networks", cause, fix: "sagong start --network=host" }] };
}

export async function readFirewallFacts(target: DoctorTarget): Promise<FirewallFacts> {
  const recorded = target.exists ? recordedNetwork(target.dataDir)?.podIps : undefined;
  const ranges = recorded ?? podNetwork(target.portOffset).podIps ?? "";
  return { blocks: await findFirewallBlocks(ranges.split(",")) };
}

export async function readPortFacts(target: DoctorTarget): Promise<PortFacts> {
  const lowPortsFix = target.network === "host" ? privilegedPortCommand() : undefined;
  // A cluster that runs uses its ports itself.
  if (target.process || target.unreadable) return { lowPortsFix };
  const layout = layoutOf(target, target.portOffset);
  const taken = await findTakenPorts(layout);
  const ingress = await ingressPortWarnings(layout);
  const isMovable = taken.length + ingress.length > 0 && target.machine === undefined;
  const freeOffset = isMovable ? await findFreeOffset(target) : undefined;
  return { lowPortsFix, ports: { taken, ingress, freeOffset } };
}

async function findFreeOffset(target: DoctorTarget): Promise<number | undefined> {
  for (let offset = 0; offset <= OFFSET_MAX; offset += OFFSET_STEP) {
    const layout = layoutOf(target, offset);
    const uses = [...(await findTakenPorts(layout)), ...(await ingressPortWarnings(layout))];
    if (uses.length === 0) return offset;
  }
  return undefined;
}

function layoutOf(
  { dataDir, members, nodes, exists }: DoctorTarget,
  portOffset: number,
): ClusterLayout {
  const network = exists ? recordedNetwork(dataDir) : hostNetwork(portOffset);
  return clusterLayout({ dataDir, members, nodes, portOffset, network });
}
