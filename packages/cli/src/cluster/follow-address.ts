/**
 * Runs a cluster at the address of the machine's default route. Restarts the cluster if that
 * address is lost.
 */
import type { Clock } from "@sagong/base";
import {
  addClusterAddress,
  awaitAddressChange,
  defaultAddress,
  isAssigned,
  removeClusterAddress,
} from "@sagong/orchestrator/parts";
import type { ForegroundCluster } from "./run-cluster.ts";

export interface RunTiming extends Pick<ForegroundCluster, "awaitRestart"> {
  /** Monotonic time at which this start began. */
  readonly sinceMs: number;
}

/**
 * `runAt` resolves when the cluster has stopped. Its result says whether the cluster must start
 * again.
 */
export async function restartOnAddressChange(
  dataDir: string,
  { clock, startedMs }: { readonly clock: Clock; readonly startedMs: number },
  runAt: (address: string, run: RunTiming) => Promise<boolean>,
): Promise<void> {
  let previous: string | undefined;
  for (let sinceMs = startedMs; ; sinceMs = clock.monotonicMs()) {
    const addresses = { current: defaultAddress() ?? (await addClusterAddress(dataDir)), previous };
    const awaitRestart = (signal: AbortSignal): Promise<string> =>
      awaitAddressChange(addresses, { clock, signal, isAssigned });
    if (!(await runAt(addresses.current, { awaitRestart, sinceMs }))) return;
    await removeClusterAddress(dataDir);
    previous = addresses.current;
  }
}
