/** Runs the members of `sagong start --store-only` as supervised processes. */
import { checkPorts } from "../layout/check-ports.ts";
import { recordSuccessfulStart } from "../layout/cluster-record.ts";
import { componentsOf } from "../layout/component-commands.ts";
import type { ClusterLayout } from "../layout/layout.ts";
import { waitForStoreReady } from "./readiness.ts";
import type { ClusterDependencies, RunningCluster } from "./running-cluster.ts";
import { StartCrashes } from "./start-crashes.ts";
import { passOnReport } from "./start-reports.ts";
import { storeTitle } from "./store-title.ts";
import { Supervisor } from "./supervisor.ts";

/** Resolves when all members are healthy. On failure, stops them and rejects with `ClusterError`. */
export async function runStoreProcesses(
  layout: ClusterLayout,
  { clock, progress, program, obstacle, signal: stop }: ClusterDependencies,
): Promise<RunningCluster> {
  await checkPorts(layout);
  const { dataDir, members } = layout;
  const crashes = new StartCrashes(layout);
  const report = (message: string): void => {
    progress.say(message);
    passOnReport(dataDir, message);
  };
  const supervisor = new Supervisor({ clock, program, report, obstacle, onCrash: crashes.record });
  const close = (): Promise<void> => supervisor.stop([members.map(({ name }) => name)]);
  try {
    for (const part of componentsOf(layout)) supervisor.start(part);
    const signal = AbortSignal.any([stop, crashes.signal]);
    await progress.step(storeTitle(members.length), () =>
      waitForStoreReady(layout, { clock, signal }),
    );
    recordSuccessfulStart(dataDir, 0);
  } catch (error) {
    await close();
    throw crashes.signal.aborted ? crashes.signal.reason : error;
  }
  const clientUrls = members.map(({ clientUrl }) => clientUrl);
  return { clientUrls, pids: () => supervisor.pids(), close };
}
