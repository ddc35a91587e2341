/**
 * Removes what a killed agent left on the machine: routes, packet filter rules, and running pods
 * with their networks. After a clean stop there is nothing to remove.
 */
import { existsSync } from "node:fs";
import { join, resolve } from "node:path";
import {
  endOrphanedPods,
  type OrphanedPodsDependencies,
  type OrphanedPodsOptions,
} from "../pods/end-orphaned-pods.ts";
import { removeNodeNetwork } from "../network/node-network.ts";
import { CNI_BIN_DIRS } from "../runtime/network/cni-network.ts";

/** Resolves with the number of pods that were running. */
export async function removeNode(
  { dataDir, graceMsMax }: Pick<OrphanedPodsOptions, "dataDir" | "graceMsMax">,
  dependencies: OrphanedPodsDependencies,
): Promise<number> {
  const root = resolve(dataDir);
  if (!existsSync(join(root, "runtime"))) return 0;
  const network = { confDir: join(root, "cni"), binDirs: CNI_BIN_DIRS };
  const count = await endOrphanedPods({ dataDir: root, graceMsMax, network }, dependencies);
  await removeNodeNetwork(root, dependencies.logger);
  return count;
}
