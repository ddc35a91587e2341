/**
 * Ports, folders and names for one control plane machine. The components are the same as in a
 * single-machine cluster. Pure.
 */
import { join } from "node:path";
import { hostAndPort } from "@sagong/base";
import { type ClusterLayout, clusterLayout } from "./layout.ts";
import { CLIENT_PORT, PEER_PORT, STORE_METRICS_PORT } from "./ports.ts";
import type { MachineRecord } from "./machine-record.ts";
import type { NetworkRecord } from "./network.ts";

export function machineLayout(
  dataDir: string,
  { machine, network }: { readonly machine: MachineRecord; readonly network: NetworkRecord },
): ClusterLayout {
  const { name, address, controlPlaneEndpoint, certSans = [] } = machine;
  const hasBackups = machine.backups !== undefined && machine.backups.everyMs > 0;
  const layout = clusterLayout({
    dataDir,
    members: 1,
    nodes: 1,
    portOffset: 0,
    network,
    advertiseAddress: address,
    apiServerArgs: machine.apiServerArgs,
  });
  return {
    ...layout,
    machine: name,
    // Prometheus may run on another machine.
    metricsHost: address.includes(":") ? "::" : "0.0.0.0",
    certSans:
      controlPlaneEndpoint === undefined
        ? certSans
        : [...new Set([hostOfUrl(`https://${controlPlaneEndpoint}`), ...certSans])],
    controlPlaneEndpoint,
    metricsFile: hasBackups ? join(dataDir, "metrics.prom") : undefined,
    hasRun: machine.storeEndpoints.length > 0,
    members: layout.members.map((member) => ({
      ...member,
      peerUrl: peerUrlOf(address),
      outer: {
        name,
        clientUrl: urlOf(address, CLIENT_PORT),
        metricsUrl: urlOf(address, STORE_METRICS_PORT).replace("https:", "http:"),
      },
    })),
    initialCluster: machine.initialCluster,
    nodes: layout.nodes.map((node) => ({ ...node, name, dataDir: join(dataDir, "node") })),
  };
}

export function peerUrlOf(address: string): string {
  return urlOf(address, PEER_PORT);
}

/** URL of this machine's own API server. `apiUrl` leads to any API server that works. */
export function localApiServerUrl({ address, apiPort }: ClusterLayout): string {
  return urlOf(address, apiPort);
}

/** Returns the URL at which other machines join. Uses the load balancer if there is one. */
export function joinServerOf(layout: ClusterLayout): string {
  const { controlPlaneEndpoint } = layout;
  return controlPlaneEndpoint === undefined
    ? localApiServerUrl(layout)
    : `https://${controlPlaneEndpoint}`;
}

/** Host of a URL, without the brackets of an IPv6 address. */
export function hostOfUrl(url: string): string {
  return new URL(url).hostname.replace(/^\[|\]$/g, "");
}

export function urlOf(address: string, port: number): string {
  return `https://${hostAndPort(address, port)}`;
}
