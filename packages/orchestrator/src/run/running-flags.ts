import {
  isNetworkChosen,
  readRecord,
  recordedMembers,
  recordedNetwork,
  recordedSimulatedNodes,
  readNodeCount,
} from "../layout/cluster-record.ts";
import { clusterProcess } from "../layout/data-dir-lock.ts";
import { lastPortOffset } from "../layout/environment-file.ts";

/** Values by flag, for example `--port-offset`. */
export type ClusterFlags = Readonly<Record<string, string>>;

/**
 * Returns a sentence that lists the given flags that the running cluster lacks. Undefined if the
 * cluster has all of them.
 */
export function ignoredFlagsWarning(dataDir: string, given: ClusterFlags): string | undefined {
  const running = runningFlags(dataDir);
  const ignored = Object.entries(given).filter(([flag, value]) => running[flag] !== value);
  if (ignored.length === 0) return undefined;
  const texts = ignored.map(([flag, value]) => {
    const wanted = value === "true" ? flag : `${flag} ${value}`;
    const known = running[flag];
    return known === undefined || known === "false" ? wanted : `${wanted} (it has ${known})`;
  });
  return `The cluster already runs, so these flags have no effect: ${texts.join(", ")}. To use them, stop it first with \`sagong stop\`.`;
}

/** The flags of the running cluster. The folder has the values that it keeps between starts. */
function runningFlags(dataDir: string): ClusterFlags {
  const recorded = {
    "--members": recordedMembers(dataDir),
    "--network": isNetworkChosen(readRecord(dataDir)) ? recordedNetwork(dataDir)?.kind : undefined,
    "--nodes": readNodeCount(dataDir),
    "--port-offset": lastPortOffset(dataDir),
    "--simulated-nodes": recordedSimulatedNodes(dataDir)?.count,
  };
  const known = Object.entries(recorded).filter(([, value]) => value !== undefined);
  return {
    ...clusterProcess(dataDir)?.flags,
    ...Object.fromEntries(known.map(([flag, value]) => [flag, String(value)])),
  };
}
