/** Tells the store how far its backup has got, so that an alert and `sagong doctor` notice a late one. */
import { type Clock, errorText, sleep } from "@sagong/base";
import { RpcError, StatusCode } from "@sagong/rpc";
import type { EtcdClient } from "../../client/etcd-client.ts";
import { MonitorService } from "../../gen/monitor.ts";

interface ProgressOptions {
  readonly client: EtcdClient;
  readonly clock: Clock;
  readonly signal: AbortSignal;
  readonly tell: (text: string) => void;
}

const REPORT_MS = 10_000;
const LOOK_MS = 250;

/**
 * Reads the store's revision, waits until the backup has it, and reports that. So a backup that
 * falls behind is late, and that of an idle store is not. `storedRevision` returns the newest
 * revision that a restore would get, or 0. Runs until aborted, and never rejects.
 */
export async function reportProgress(
  { client, clock, signal, tell }: ProgressOptions,
  storedRevision: () => number,
): Promise<void> {
  let told: string | undefined;
  while (!signal.aborted) {
    try {
      const askedMs = clock.monotonicMs();
      const { header } = await client.range({ key: Uint8Array.of(0), countOnly: true }, { signal });
      const revision = header?.revision ?? Infinity;
      while (storedRevision() < revision && !signal.aborted) await sleep(clock, LOOK_MS, signal);
      if (signal.aborted) return;
      const ageMs = Math.ceil(clock.monotonicMs() - askedMs);
      await client.call(MonitorService.methods.reportBackup, { revision, ageMs }, { signal });
      told = undefined;
    } catch (error) {
      if (signal.aborted) return;
      // The reports go on, because Sagong may take over from an etcd.
      const text =
        error instanceof RpcError && error.code === StatusCode.unimplemented
          ? "this store keeps no record of its backup, so its metrics cannot show a late one"
          : `cannot report the backup's progress to the store: ${errorText(error)}`;
      if (text !== told) tell(text);
      told = text;
    }
    await sleep(clock, REPORT_MS, signal);
  }
}
