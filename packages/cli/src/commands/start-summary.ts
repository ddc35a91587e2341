/** The text that `sagong start` prints when the cluster is ready: its addresses, and hints for this machine. */
import { basename } from "node:path";
import { SIMULATED } from "@sagong/api/extensions";
import { browserPortOf, formatCount } from "@sagong/base";
import { IS_WINDOWS } from "@sagong/base/real";
import {
  type Io,
  PLAIN,
  rewriteCommandHints,
  sourceCommand,
  type Style,
} from "@sagong/base/terminal";
import { findRunc, hasRootlessCgroups, whyOciUnavailable } from "@sagong/node/runtime";
import {
  addressOnMachine,
  type ClusterLayout,
  findUnroutedRanges,
  HOST,
  missingForImages,
  OWN_ADDRESS,
  PODS_NEED_WSL,
} from "@sagong/orchestrator/parts";

export interface StartSummary {
  readonly seconds: number;
  readonly isSingle: boolean;
  /** Address of the web console. Undefined if the output is no terminal. */
  readonly address: string | undefined;
  /** Lines that say what works and how to add the rest. Empty if everything works. */
  readonly missing: readonly string[];
}

const HOW_TO_STOP = "Ctrl-C stops everything; the same command starts it again with all its data.";

export function startSummary(
  layout: ClusterLayout,
  { seconds, isSingle, address, missing }: StartSummary,
  { env, style = PLAIN }: Pick<Io, "env" | "style">,
): string {
  const { command, dim, good, strong } = style;
  const endpoints = layout.members.map(({ clientUrl }) => clientUrl).join(",");
  return `
${strong(good("The cluster is ready"))} after ${seconds.toFixed(1)} s.

  ${dim("store")}        ${endpoints}
  ${dim("API server")}   ${layout.apiUrl}
  ${dim("DNS")}          ${addressOnMachine(layout)}:${layout.dnsPort}
  ${dim("ingress")}      http://${HOST}:${browserPortOf(layout.ingressPorts.http)}, https://${HOST}:${layout.ingressPorts.https}${layout.publicHosts ? "; public at ports 80 and 443" : ""}
  ${dim("services")}     ${servicesText(layout)}
  ${dim("containers")}   ${containersText(layout, isSingle)}${simulatedNodesText(layout, style)}${joinHint(layout, style)}
  ${dim("KUBECONFIG")}   ${layout.kubeconfig}
  ${dim("logs")}         ${layout.logDir}${address === undefined ? "" : `\n  ${dim("web console")}  ${command(address)}`}
${missing.length === 0 ? "" : `\n${rewriteCommandHints(missing.join("\n"), env)}\n`}
${strong("Try:")}
  ${command(sourceCommand(layout.dataDir))}
  ${command("etcdctl put greeting hello && etcdctl get greeting")}
  ${command("kubectl get nodes")}
  ${command(rewriteCommandHints("sagong get namespaces", env))}

To open the web console${address === undefined ? "" : " in a second browser"}:
  ${command(rewriteCommandHints("sagong console", env))}

${HOW_TO_STOP}
`;
}

/** The summary of `--store-only`. */
export function storeSummary(
  { members, logDir, dataDir }: ClusterLayout,
  seconds: number,
  { env, style = PLAIN }: Pick<Io, "env" | "style">,
): string {
  const { command, dim, good, strong } = style;
  return `
${strong(good("The store is ready"))} after ${seconds.toFixed(1)} s. Every program on this machine can use it.

  ${dim("endpoints")}  ${members.map(({ clientUrl }) => clientUrl).join(",")}
  ${dim("logs")}       ${logDir}

${strong("Try:")}
  ${command(sourceCommand(dataDir))}
  ${command(rewriteCommandHints("sagong kv put greeting hello", env))}

${HOW_TO_STOP}
`;
}

/** Describes where services are reachable, and by which proxy. */
function servicesText(layout: ClusterLayout): string {
  const { proxyMode, serviceIps } = layout;
  if (proxyMode === "none") return "do not answer (--proxy-mode none)";
  if (layout.isInNamespace)
    return `${serviceIps} for pods; node ports and host ports on localhost (${proxyMode} proxy)`;
  return `${serviceIps}, node ports on localhost (${proxyMode} proxy)${missingRoutesHint(layout)}`;
}

/**
 * Returns a hint if programs on this machine have no route to services. Pods always have a route.
 */
function missingRoutesHint({
  podIps,
  proxyMode,
  serviceIps,
  loadBalancerIps,
}: ClusterLayout): string {
  if (podIps === undefined || proxyMode !== "nftables") return "";
  const unrouted = findUnroutedRanges(
    [serviceIps, loadBalancerIps].flatMap((all) => all.split(",")),
  );
  if (unrouted.length === 0) return "";
  const commands = unrouted.map((range) => `\n                 ip route add ${range} dev lo`);
  return `\n               This machine has no route to some; its own programs reach them after${commands.join("")}`;
}

function containersText(layout: ClusterLayout, isSingle: boolean): string {
  if (IS_WINDOWS) return `none; ${PODS_NEED_WSL}`;
  const { kind, endpoint, hostProcesses } = layout.containerRuntime;
  if (kind === "process") return "processes of this machine";
  if (layout.refusesImages || (kind !== "cri" && missingForImages({ isSingle }) !== undefined))
    return "none from images; see below";
  if (kind === "cri") return `from their images, by ${endpoint ?? "containerd"}`;
  const hasLimits = whyOciUnavailable() === undefined || hasRootlessCgroups();
  return `${hostProcesses === "never" ? "only " : ""}from their images, by ${basename(findRunc() ?? "runc")}${hasLimits ? "" : ", without limits of CPU and memory"}`;
}

function simulatedNodesText({ simulatedNodes, nodes }: ClusterLayout, { dim }: Style): string {
  if (!simulatedNodes?.count) return "";
  const which = nodes.length === 0 ? "" : ` that tolerate the taint ${SIMULATED}`;
  return `\n  ${dim("simulated")}    ${formatCount(simulatedNodes.count, "node")}; pods${which} become ready there without running`;
}

/** Describes how other machines can become nodes. */
function joinHint(
  { podIps, address, isInNamespace }: ClusterLayout,
  { command, dim }: Style,
): string {
  if (podIps === undefined || isInNamespace) return "";
  if (address === OWN_ADDRESS)
    return `\n  ${dim("more nodes")}   none; to let other machines join, start with --advertise-address`;
  return `\n  ${dim("more nodes")}   from machines that reach ${address}: ${command("sagong token create --print-join-command")}`;
}
