/** Runs one machine of a control plane in the foreground, and prints how other machines can join. */
import { hostname } from "node:os";
import { isDeepStrictEqual } from "node:util";
import { type Io, RESTART_VARIABLE } from "@sagong/base/terminal";
import { requireWireguard } from "@sagong/node";
import { CNI_BIN_DIRS, requirePodNetworks } from "@sagong/node/runtime";
import {
  ADMISSION_COMMAND,
  applyPublicPorts,
  type ClusterDependencies,
  checkLimits,
  ClusterError,
  type ClusterLayout,
  type FirstMachineOptions,
  joinCommands,
  type KeptFlags,
  type OpenedMachine,
  type Protection,
  readKeptFlags,
  readMachineRecord,
  runMachine as startMachine,
  type RunningCluster,
  saveApiServerArgs,
  updateProtection,
} from "@sagong/orchestrator/parts";
import { InvalidArgumentError, Option } from "commander";
import { parseApiServerArgs } from "../apiserver/api-server-args.ts";
import { type BackupFlags, scheduleOf } from "../daemon/backup-flags.ts";
import { type EndpointFlags, endpointSettings } from "../daemon/control-plane-endpoint-flags.ts";
import { hostProcessesAdvice } from "../daemon/host-processes-flag.ts";
import type { KeepingFlags } from "../daemon/kept-flags.ts";
import type { PublicPortsFlags } from "../daemon/public-ports-flag.ts";
import { runtimeChoice, type RuntimeFlags } from "../daemon/runtime-flags.ts";
import { runtimeToFlags } from "../daemon/runtime-texts.ts";
import { runCluster, type RunContext } from "./run-cluster.ts";

/** Flags that `sagong init` and `sagong join --control-plane` share. */
export interface MachineFlags
  extends RuntimeFlags, BackupFlags, EndpointFlags, PublicPortsFlags, Protection, KeepingFlags {
  readonly nodeName?: string;
  readonly single: boolean;
  readonly forceNewCluster: boolean;
  readonly skipTokenPrint: boolean;
  readonly apiserverArg?: readonly string[];
}

export function machineOptions(
  dataDir: string,
  address: string | undefined,
  flags: MachineFlags,
): FirstMachineOptions {
  return {
    dataDir,
    name: flags.nodeName,
    address,
    hostname: hostname().toLowerCase(),
    apiServerArgs: flags.apiserverArg,
    ...endpointSettings(flags),
    backups: scheduleOf(flags, readMachineRecord(dataDir)?.backups),
    forceNewCluster: flags.forceNewCluster,
  };
}

export async function runMachine(
  opened: OpenedMachine,
  given: MachineFlags,
  context: RunContext,
): Promise<void> {
  const containerRuntime = runtimeChoice(given);
  try {
    await updateProtection(opened.layout.dataDir, given.kept);
    const layout = await applyPublicPorts(
      { ...opened.layout, containerRuntime, protection: given.kept },
      given.publicPorts,
    );
    const machine = { ...opened, layout };
    const { clock, io } = context;
    const summary = async (seconds: number): Promise<string> =>
      summaryOf(
        layout,
        seconds,
        // Other users may read the journal of a service.
        given.skipTokenPrint || RESTART_VARIABLE in io.env
          ? "To add a machine, type `sagong token create --control-plane --print-join-command`.\n\n"
          : formatJoinAdvice(await joinCommands(layout, { clock, signal: io.signal }), given.kept),
      );
    const start = (_: ClusterLayout, around: ClusterDependencies): Promise<RunningCluster> =>
      startMachine(machine, { ...around, isSingle: given.single });
    // Stored flags may have become invalid, for example because a file was deleted.
    const command = layout.hasRun ? "join" : "init";
    const apiServer = parseApiServerArgs(layout.apiServerArgs, { command, io });
    if (typeof apiServer === "number")
      throw new ClusterError(
        `Cannot start with the API server flags that are stored in ${layout.dataDir}: ${layout.apiServerArgs.join(" ")}; change one with --apiserver-arg, or remove it with --forget`,
      );
    const flags = runtimeToFlags(containerRuntime);
    await runCluster({ layout, apiServer, start, flags, summary }, context);
  } finally {
    opened.release();
  }
}

/**
 * If the machine already runs and only the API server's flags have changed, stores these flags.
 * Returns false if the machine has to be started.
 */
export function saveChangedApiServerFlags(
  { dataDir, address }: FirstMachineOptions,
  { kept: { apiserverArg, ...others }, hasApiServerFlags }: KeepingFlags,
  io: Pick<Io, "out">,
): boolean {
  const { apiserverArg: _, ...earlier } = readKeptFlags(dataDir);
  if (!hasApiServerFlags || address !== undefined || !isDeepStrictEqual(others, earlier))
    return false;
  if (!saveApiServerArgs(dataDir, apiserverArg ?? [])) return false;
  io.out(
    "The API server's flags are stored. To use them now, set them on the other machines, too, and type `sagong upgrade`: it restarts one machine's components after another, and no pods.\n",
  );
  return true;
}

/** Checks the machine before anything is created, so that a refused start leaves nothing behind. */
export function checkMachine({ single, encrypt }: MachineFlags): void {
  checkLimits({ isSingle: single, members: 1 });
  requirePodNetworks({ binDirs: CNI_BIN_DIRS });
  if (encrypt) requireWireguard();
}

/** The flag has the same name and purpose as in etcd. */
export function forceNewClusterOption(): Option {
  return new Option(
    "--force-new-cluster",
    "continue with this machine alone, if most of the others are lost for good; use it once. With --service, restart the existing service once in this way",
  ).default(false);
}

/** The flag has the same name as in kubeadm. */
export function skipTokenPrintOption(): Option {
  const about = "do not create and print tokens for other machines, so that no log contains one";
  return new Option("--skip-token-print", about).default(false);
}

/** Parses a node name, which is also the name of the store member. */
export function parseMachineName(text: string): string {
  if (/^(?!.{64})[a-z\d]([-a-z\d]*[a-z\d])?(\.[a-z\d]([-a-z\d]*[a-z\d])?)*$/.test(text))
    return text;
  throw new InvalidArgumentError(
    "Expected up to 63 lowercase letters, digits, hyphens and dots, with a letter or digit at both ends.",
  );
}

function summaryOf(
  { machine, address, apiUrl, kubeconfig, logDir, containerRuntime }: ClusterLayout,
  seconds: number,
  joinAdvice: string,
): string {
  return `
Machine ${machine} (${address}) is ready after ${seconds.toFixed(1)} s.

  API server   ${apiUrl}
  KUBECONFIG   ${kubeconfig}
  logs         ${logDir}

${joinAdvice}${hostProcessesAdvice(containerRuntime)}Ctrl-C stops this machine with its pods; the same command starts it again.
`;
}

/** The commands repeat this machine's choices, so that the whole cluster has the same protections. */
function formatJoinAdvice(
  join: { readonly controlPlane: string; readonly node: string },
  { firewall, firewallAllow, encrypt, hostProcesses }: KeptFlags,
): string {
  const flags = [
    firewall === false ? " --no-firewall" : "",
    firewall && firewallAllow?.length ? ` --firewall-allow ${firewallAllow.join()}` : "",
    encrypt === false ? " --no-encrypt" : "",
    hostProcesses === "never" ? " --host-processes=never" : "",
  ].join("");
  const admission = `The firewall admits only this cluster${firewallAllow?.length ? ` and ${firewallAllow.join(", ")}` : ""}. Before another machine joins, admit it here:

  ${ADMISSION_COMMAND}

`;
  return `${firewall ? admission : ""}To add a machine to the control plane, run this on it within two hours (three machines tolerate the loss of one):

  ${join.controlPlane}${flags}

To add a machine that only runs pods, run this on it within a day:

  ${join.node}${flags}

`;
}

export function serviceOption(): Option {
  const about = "run this command as a systemd service, which starts with the machine";
  return new Option("--service", about).default(false);
}
