import { IS_LINUX } from "@sagong/base/real";
import {
  missingForImages,
  podsReachServices,
  privilegedPortCommand,
  recordedMembers,
  recordedNetwork,
} from "@sagong/orchestrator/parts";

/**
 * Returns the reason and the fix if pods in the cluster in `dataDir` cannot find services by name.
 * On the machine's network, pods need their own resolv.conf, and DNS needs port 53.
 */
export function serviceDnsProblem(dataDir: string): string | undefined {
  const network = recordedNetwork(dataDir);
  if (recordedMembers(dataDir) === undefined || network?.kind === "pods") return undefined;
  const cause = "they share this machine's network";
  if (!IS_LINUX) return `${cause}, and names need Linux`;
  const hasOwnFiles =
    process.getuid?.() === 0 || missingForImages({ isSingle: false }) === undefined;
  const hasDns = network && podsReachServices(network) && !privilegedPortCommand();
  if (hasOwnFiles && hasDns) return undefined;
  return `${cause}. To give them their own: sagong dev --network=pods --reset, which deletes the cluster's data`;
}
