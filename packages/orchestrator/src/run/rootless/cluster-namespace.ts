/**
 * The user, network and mount namespaces for a rootless cluster whose pods have their own networks
 * (docs/design/control-loops.md). All components run inside these namespaces. The supervisor stays outside.
 */
import { mkdirSync } from "node:fs";
import { errorText } from "@sagong/base";
import { runTool } from "@sagong/network/nftables";
import { clusterNamespacePrefix, nsenterPrefix, hasRunningComponents } from "@sagong/node/runtime";
import type { ClusterLayout } from "../../layout/layout.ts";
import { ClusterError } from "../../layout/options.ts";
import type { WaitDependencies } from "../../step-dependencies.ts";
import { pollUntil } from "../readiness.ts";
import { NamespaceHolder } from "./namespace-holder.ts";
import { type LocalhostDependencies, SharedLocalhost } from "./shared-localhost.ts";
import { Uplink } from "./uplink.ts";

export type NamespaceDependencies = LocalhostDependencies & WaitDependencies;

export interface ClusterNamespace {
  /** Returns the command prefix of a component. */
  entrance(part: string): readonly string[];
  readonly localhost: Pick<SharedLocalhost, "watchObjects" | "endWatches">;
  /** Rejects if the namespace ends before it is closed. */
  readonly lost: Promise<never>;
  close(): Promise<void>;
}

/** Rejects with `ClusterError` if the namespace cannot be created. */
export async function openClusterNamespace(
  layout: ClusterLayout,
  dependencies: NamespaceDependencies,
): Promise<ClusterNamespace> {
  const { dataDir, logDir, address, nodes } = layout;
  // If the previous supervisor was killed, its components stop by themselves. Their ports are not
  // visible from here.
  await pollUntil(
    "the folder, which components of a killed start use,",
    dependencies,
    async () => !hasRunningComponents(dataDir),
  );
  const holder = await NamespaceHolder.start(clusterNamespacePrefix(dataDir, address)).catch(
    (error: unknown) => Promise.reject(namespaceError(error)),
  );
  const { pid } = holder;
  mkdirSync(logDir, { recursive: true });
  const uplink = new Uplink({ pid, logDir }, dependencies);
  const localhost = new SharedLocalhost(layout, holder, dependencies);
  const close = async (): Promise<void> => {
    await Promise.all([localhost.close(), uplink.close()]);
    await holder.close();
  };
  try {
    const [program = "", ...words] = nsenterPrefix(pid, { hasMounts: false });
    await runTool(program, [...words, "/bin/sh", "-ec", networkScript(layout)]);
    await Promise.all([localhost.open(), uplink.settled()]);
  } catch (error) {
    await close();
    throw namespaceError(error);
  }
  const lost = holder.ended.then((how) => {
    throw new ClusterError(
      `The process that keeps the cluster's network has ended (${how}); start the cluster again`,
    );
  });
  lost.catch(() => undefined); // The holder also ends when the namespace is closed.
  const entrance = (part: string): readonly string[] =>
    nsenterPrefix(pid, { hasMounts: nodes.some(({ name }) => name === part) });
  return { entrance, localhost, lost, close };
}

/**
 * Adds the nodes' address to the namespace, and adds routes so that components can call services.
 * Without a route, the kernel refuses a connection before the packet filter can redirect it.
 * Idempotent.
 */
function networkScript({ address, serviceIps, loadBalancerIps }: ClusterLayout): string {
  const ranges = [serviceIps, loadBalancerIps].flatMap((all) => all.split(","));
  return [
    "ip link set lo up",
    // Use a veth pair: it counts as running, but a single interface without a device does not.
    "ip link show node >/dev/null 2>&1 || ip link add node up type veth peer name node-end",
    "ip link set node-end up",
    `ip address replace ${address}/32 dev node`,
    ...ranges.map(
      (range) => `ip route replace ${range} dev ${range.includes(":") ? "lo" : "node"}`,
    ),
  ].join("\n");
}

function namespaceError(cause: unknown): ClusterError {
  return new ClusterError(`Cannot create the cluster's network namespace: ${errorText(cause)}`);
}
