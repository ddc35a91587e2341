/**
 * Runs one control plane machine, with the same components as a single-machine cluster. In
 * addition, a load balancer forwards requests to any working API server, and `MachineTasks` reacts
 * to requests from the cluster.
 */
import { join } from "node:path";
import { delay, seededRandom, untilAborted } from "@sagong/base";
import { logStalls, randomSeed, streamLogger } from "@sagong/base/real";
import { exitOnRestart, isRestart, RESTART_VARIABLE } from "@sagong/base/terminal";
import { certificateSerials, type ClusterPki, revokeCertificates } from "@sagong/client/pki";
import { ApiBalancer, startServerDiscovery, readServers } from "@sagong/network/balancer";
import { saveBackup } from "../backup/save-backup.ts";
import { startBackups } from "../backup/scheduled-backups.ts";
import { startControlPlaneFirewall } from "../firewall/control-plane-firewall.ts";
import { readMachineRecord, recordMachine } from "../layout/cluster-record.ts";
import { type ClusterLayout, HOST } from "../layout/layout.ts";
import { localApiServerUrl } from "../layout/machine-layout.ts";
import { connectAsAdmin } from "../layout/write-kubeconfigs.ts";
import { LogFile } from "../run/log-file.ts";
import { runProcesses } from "../run/run-processes.ts";
import type {
  ClusterDependencies,
  BackgroundService,
  RunningCluster,
  ComponentControls,
} from "../run/running-cluster.ts";
import { waitUntil } from "./control-plane-admin.ts";
import { removeOtherMachines } from "./forget-machines.ts";
import { MachineTasks } from "./machine-tasks.ts";
import { watchQuorum } from "./majority-watch.ts";
import type { OpenedMachine } from "./open-machine.ts";
import { restartComponents } from "./restart-parts.ts";
import { announceRestart, endRestart } from "./restart-mark.ts";

/**
 * Maximum wait for the cluster's first answer. This is long enough to notice that one machine is
 * off. The wait is limited because all other machines may be off.
 */
const FIRST_CHECK_MS = 4_000;

/** Runs the components as `runProcesses()` or `runSingle()` does. */
export async function runMachine(
  { layout, id, memberChange, isAlone }: OpenedMachine,
  { isSingle, ...dependencies }: ClusterDependencies & { readonly isSingle: boolean },
): Promise<RunningCluster> {
  let tasks: MachineTasks | undefined;
  // Cancels the start if the machine was removed while it was off. Otherwise the start would wait
  // for the store forever.
  const removal = new AbortController();
  const signal = AbortSignal.any([dependencies.signal, removal.signal]);
  const isService = RESTART_VARIABLE in dependencies.env;
  if (isSingle) exitOnRestart(dependencies.signal);
  const run = isSingle ? (await import("../run/run-in-process.ts")).runSingle : runProcesses;
  const cluster = await run(layout, {
    ...dependencies,
    signal,
    memberChange,
    companion: async (parts, pki) => {
      const companion = await startMachineServices(layout, { ...dependencies, parts, pki, id });
      tasks = companion.tasks;
      tasks.removed.catch((error: unknown) => removal.abort(error));
      return companion;
    },
  });
  try {
    // Commands that follow the start find the control plane by the role of its nodes.
    if (tasks) await untilAborted(tasks.registered, signal);
    if (isAlone) await removeLostMachines(layout, dependencies);
    if (isService) await endRestart(layout, { ...dependencies, signal });
  } catch (error) {
    await cluster.close();
    throw error;
  }
  const endBackups = await startMachineBackups(layout, dependencies);
  const close = async (): Promise<void> => {
    if (isRestart(dependencies.signal)) await announceRestart(layout, dependencies);
    await endBackups();
    await cluster.close();
  };
  return { ...cluster, lost: tasks?.removed, close };
}

/** Starts the machine's automatic backups, if it has any. Returns the function that ends them. */
async function startMachineBackups(
  { dataDir, machine = "", metricsFile }: ClusterLayout,
  { clock, env, progress }: Pick<ClusterDependencies, "clock" | "env" | "progress">,
): Promise<() => Promise<void>> {
  const schedule = readMachineRecord(dataDir)?.backups;
  if (!schedule || metricsFile === undefined) return () => Promise.resolve();
  // Loaded now, because an upgrade replaces the program's files while this process runs.
  await import("@sagong/kv/backup");
  return startBackups(
    { machine, dir: schedule.dir ?? join(dataDir, "backups"), schedule, metricsFile },
    {
      clock,
      env,
      say: progress.say,
      save: (path, signal) => saveBackup({ dataDir, path }, { clock, signal }),
    },
  );
}

const FORGET_MS = 120_000;

/** Removes the lost machines when the cluster continues on this machine alone. */
async function removeLostMachines(
  layout: ClusterLayout,
  { clock, progress, signal }: Pick<ClusterDependencies, "clock" | "progress" | "signal">,
): Promise<void> {
  const { client } = connectAsAdmin(layout.kubeconfig, clock);
  try {
    const { say } = progress;
    const areForgotten = async (): Promise<boolean> => {
      await removeOtherMachines(layout.machine ?? "", { client, say });
      return true;
    };
    // A server that has just started may lose connections while the machine is busy.
    await waitUntil(areForgotten, FORGET_MS, { clock, signal });
  } finally {
    await client.close();
  }
  const machine = readMachineRecord(layout.dataDir);
  if (machine) recordMachine(layout.dataDir, { machine: { ...machine, isAlone: undefined } });
}

interface MachineContext extends ClusterDependencies {
  readonly parts: ComponentControls;
  readonly pki: ClusterPki;
  readonly id: string;
}

async function startMachineServices(
  layout: ClusterLayout,
  { clock, env, progress, parts, pki, id }: MachineContext,
): Promise<BackgroundService & { readonly tasks: MachineTasks }> {
  const log = new LogFile(join(layout.logDir, "machine.log"), progress);
  const logger = streamLogger({ level: "info", clock, write: (text) => log.write(text) });
  const around = { clock, logger, random: seededRandom(randomSeed()) };
  const own = localApiServerUrl(layout);
  const file = join(layout.dataDir, "servers.json");
  const others = readServers(file).filter((url) => url !== own);
  const { client, currentCertificate } = connectAsAdmin(layout.kubeconfig, clock);
  const ca = (): string => currentCertificate?.().ca ?? pki.ca;
  const firewall = await startControlPlaneFirewall(layout, others, { ...around, client });
  const balancer = await ApiBalancer.listen(
    { host: HOST, port: layout.apiPort, servers: [own, ...others], ca },
    around,
  ).catch(async (error: unknown) => {
    await firewall?.close();
    throw error;
  });
  const stopFollowing = startServerDiscovery(
    { file, preferred: own },
    { ...around, balancer, client },
  );
  const { say } = progress;
  const endWatch = watchQuorum(layout, { clock, logger, say, isService: RESTART_VARIABLE in env });
  const closing = new AbortController();
  const ready = { clock, signal: closing.signal };
  const { restart } = parts;
  const authorities = [layout.pkiDir, layout.storePkiDir];
  const revoke = (serials: readonly string[]): void => {
    for (const dir of authorities) revokeCertificates(dir, serials, { clock });
  };
  revoke([]); // The store requires that the revocation list exists at its start.
  const tasks = new MachineTasks(
    {
      nodeName: layout.machine ?? "",
      machineId: id,
      isControlPlane: true,
      dataDir: layout.dataDir,
      certificates: () => certificateSerials(authorities),
    },
    {
      ...around,
      client,
      restart:
        restart && (() => restartComponents(layout, { ...ready, restart, client, ca: ca() })),
      revoke,
      leave: () => parts.leave(),
    },
  );
  // The machine may have been removed while it was off. Check for a removal before announcing this
  // machine to the others.
  if (others.length > 0) await Promise.race([tasks.checked, delay(clock, FIRST_CHECK_MS)]);
  const stopStallLog = logStalls(logger);
  return {
    tasks,
    close: async () => {
      stopStallLog();
      closing.abort(new Error("closed"));
      await endWatch();
      await tasks.close();
      await firewall?.close();
      await stopFollowing();
      await client.close();
      await balancer.close();
      await log.close();
    },
  };
}
