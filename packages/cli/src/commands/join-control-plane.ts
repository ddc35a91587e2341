/** `sagong join --control-plane`: runs another machine of a control plane. Stays in the foreground until Ctrl-C. */
import { hostname } from "node:os";
import { resolve } from "node:path";
import { realClock } from "@sagong/base/real";
import { findControlPlane } from "@sagong/orchestrator/joining";
import {
  ClusterError,
  joinMachine,
  type OpenedMachine,
  openMachine,
  Progress,
  recordedMachine,
} from "@sagong/orchestrator/parts";
import { settingsOfArgs } from "../apiserver/api-server-args.js";
import { inForeground, type RunContext } from "../cluster/run-cluster.js";
import { checkPodNetworks, runMachine, storeFlags } from "../cluster/run-machine.js";
import { type BackupFlags, scheduleOf } from "../daemon/backup-flags.js";
import { type EndpointFlags, endpointSettings } from "../daemon/control-plane-endpoint-flags.js";
import { runtimeChoice, type RuntimeFlags } from "../daemon/runtime-flags.js";
import type { Io } from "../terminal.js";

export interface ControlPlaneFlags extends RuntimeFlags, BackupFlags, EndpointFlags {
  readonly token?: string;
  readonly discoveryTokenCaCertHash?: readonly string[];
  readonly nodeName?: string;
  readonly address?: string;
  readonly dataDir?: string;
  readonly single: boolean;
  readonly forceNewCluster: boolean;
  readonly apiserverArg?: readonly string[];
}

const FOLDER = "./.sagong";

export async function joinControlPlane(
  endpoint: string | undefined,
  flags: ControlPlaneFlags,
  io: Io,
): Promise<number> {
  const settings = settingsOfArgs(flags.apiserverArg ?? [], { command: "join", io });
  if (typeof settings === "number") return settings;
  const dataDir = resolve(flags.dataDir ?? FOLDER);
  const clock = realClock();
  const context: RunContext = {
    io,
    clock,
    startedMs: clock.monotonicMs(),
    progress: new Progress(io, clock),
  };
  const start = { network: "pods", runtime: runtimeChoice(flags), members: 1 } as const;
  return inForeground({ command: "join", dataDir, start }, io, async () => {
    checkPodNetworks();
    if (storeFlags({ dataDir, address: flags.address, apiServerArgs: flags.apiserverArg }, io))
      return;
    const machine = await open(endpoint, { ...flags, dataDir }, context);
    await runMachine(machine, {
      ...context,
      isSingle: flags.single,
      containerRuntime: runtimeChoice(flags),
    });
  });
}

/** Joins the control plane, or continues without a token if the machine has already joined. */
async function open(
  endpoint: string | undefined,
  { dataDir, ...flags }: ControlPlaneFlags & { readonly dataDir: string },
  { io, clock, progress }: RunContext,
): Promise<OpenedMachine> {
  const say = (sentence: string): void => progress.say(sentence);
  const dependencies = { clock, signal: io.signal, say };
  const known = recordedMachine(dataDir);
  const hasJoined = known !== undefined && known.standing !== "joining";
  const { nodeName, address, apiserverArg: apiServerArgs } = flags;
  const machine = {
    dataDir,
    name: nodeName,
    address,
    hostname: hostname().toLowerCase(),
    apiServerArgs,
    ...endpointSettings(flags),
    backups: scheduleOf(flags, known?.backups),
    forceNewCluster: flags.forceNewCluster,
  };
  if (hasJoined) return openMachine(machine, dependencies);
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
  const name = nodeName ?? machine.hostname;
  const found = await findControlPlane(
    {
      endpoint,
      address,
      nodeName: name,
      token: flags.token,
      hashes: flags.discoveryTokenCaCertHash,
    },
    dependencies,
  );
  return joinMachine({ ...machine, name }, found, dependencies);
}
