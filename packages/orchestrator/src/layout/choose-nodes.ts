import { IS_WINDOWS } from "@sagong/base/real";
import { ClusterError, type ClusterOptions } from "./options.ts";

/** Pods need a shell, signals and process groups. */
export const PODS_NEED_WSL = "real pods need Linux, which `wsl --install` adds to Windows";

/**
 * Completes the nodes of a cluster, which has one by default. Windows has only simulated nodes, so
 * the function throws `ClusterError` for real ones there.
 */
export function chooseNodes(
  nodes: number | undefined,
  simulatedNodes: ClusterOptions["simulatedNodes"],
  isWindows: boolean = IS_WINDOWS,
): Pick<ClusterOptions, "nodes" | "simulatedNodes"> {
  if (!isWindows || nodes === 0) return { nodes: nodes ?? 1, simulatedNodes };
  if (nodes === undefined) return { nodes: 0, simulatedNodes: simulatedNodes ?? { count: 1 } };
  throw new ClusterError(`--nodes ${nodes}: expected 0 and --simulated-nodes; ${PODS_NEED_WSL}`);
}
