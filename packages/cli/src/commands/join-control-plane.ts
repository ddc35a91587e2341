/** `sagong join --control-plane`: runs another machine of a control plane. Stays in the foreground until Ctrl-C. */
import { resolve } from "node:path";
import { CLUSTER_FOLDER, type Io } from "@sagong/base/terminal";
import { findControlPlane } from "@sagong/orchestrator/joining";
import {
  ClusterError,
  type CommandContext,
  commandContext,
  type FirstMachineOptions,
  joinMachine,
  type OpenedMachine,
  openMachine,
  readMachineRecord,
} from "@sagong/orchestrator/parts";
import { parseApiServerArgs } from "../apiserver/api-server-args.ts";
import { runForegroundCommand } from "../cluster/run-cluster.ts";
import {
  checkMachine,
  type MachineFlags,
  machineOptions,
  runMachine,
  saveChangedApiServerFlags,
} from "../cluster/run-machine.ts";
import { mergeApiServerArgs } from "../daemon/kept-flags.ts";
import { runtimeChoice } from "../daemon/runtime-flags.ts";

export interface ControlPlaneFlags extends MachineFlags {
  readonly token?: string;
  readonly discoveryTokenCaCertHash?: readonly string[];
  readonly address?: string;
  readonly dataDir?: string;
}

export async function joinControlPlane(
  endpoint: string | undefined,
  flags: ControlPlaneFlags,
  io: Io,
): Promise<number> {
  const settings = parseApiServerArgs(flags.apiserverArg ?? [], { command: "join", io });
  if (typeof settings === "number") return settings;
  const dataDir = resolve(flags.dataDir ?? CLUSTER_FOLDER);
  const context = commandContext(io);
  const startedMs = context.clock.monotonicMs();
  const start = { network: "pods", runtime: runtimeChoice(flags), members: 1 } as const;
  return runForegroundCommand({ command: "join", dataDir, start }, io, async () => {
    checkMachine(flags);
    const options = machineOptions(dataDir, flags.address, flags);
    if (saveChangedApiServerFlags(options, flags, io)) return;
    const machine = await joinOrResume(options, { ...flags, endpoint }, context);
    await runMachine(machine, flags, { ...context, startedMs });
  });
}

/** Joins the control plane, or continues without a token if the machine has already joined. */
async function joinOrResume(
  machine: FirstMachineOptions,
  { endpoint, ...flags }: ControlPlaneFlags & { readonly endpoint: string | undefined },
  { io, clock, progress }: CommandContext,
): Promise<OpenedMachine> {
  const { dataDir, address, name = machine.hostname } = machine;
  const dependencies = { clock, signal: io.signal, say: progress.say };
  const known = readMachineRecord(dataDir);
  if (known && known.standing !== "joining") return openMachine(machine, dependencies);
  if (flags.forceNewCluster) {
    throw new ClusterError(
      `--force-new-cluster: expected the data of a machine that has joined in ${dataDir}, found none`,
    );
  }
  if (endpoint === undefined) {
    throw new ClusterError(
      `Cannot join: ${dataDir} does not belong to a cluster yet, expected HOST:PORT and --token; to get both, run \`sagong token create --control-plane --print-join-command\` on another machine`,
    );
  }
  const { token, discoveryTokenCaCertHash: hashes } = flags;
  const wanted = { endpoint, address, nodeName: name, token, hashes, encrypt: flags.encrypt };
  const found = await findControlPlane(wanted, dependencies);
  // An API server without the cluster's flags would store secrets in clear text, or admit more.
  const { merged } = mergeApiServerArgs(found.apiServerArgs, flags.apiserverArg, flags.forget);
  if (typeof parseApiServerArgs(merged, { command: "join", io }) === "number") {
    throw new ClusterError(
      `Cannot join with the cluster's API server flags: ${merged.join(" ")}; copy their files from another machine, change one with --apiserver-arg, or remove it with --forget`,
    );
  }
  return joinMachine({ ...machine, name, apiServerArgs: merged }, found, dependencies);
}
