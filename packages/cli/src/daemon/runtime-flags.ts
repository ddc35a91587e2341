/** Container runtime flags, shared by all commands that start nodes. */
import {
  type HostProcessPolicy,
  RUNTIME_KINDS,
  type RuntimeKind,
  type RequestedRuntime,
} from "@sagong/node/runtime";
import { type Command, InvalidArgumentError, Option } from "commander";
import { hostProcessesOption } from "./host-processes-flag.ts";
import { keptLogsOption } from "./kept-logs-flag.ts";
import {
  addInsecureFlag,
  addMirrorFlag,
  type RegistryFlags,
  registrySettings,
} from "./registry-flags.ts";

export interface RuntimeFlags {
  readonly hostProcesses?: HostProcessPolicy;
  /** In bytes. Only commands that start nodes have this flag. */
  readonly keptLogs?: number;
  readonly containerRuntime?: RuntimeKind;
  readonly containerRuntimeEndpoint?: string;
  readonly registryMirror?: RegistryFlags["mirror"];
  readonly insecureRegistry?: RegistryFlags["insecureRegistry"];
}

/** Adds the flags of the runtime, and those that only a running node needs. */
export function addNodeFlags(program: Command): Command {
  return addRuntimeFlags(program).addOption(keptLogsOption());
}

export function addRuntimeFlags(program: Command): Command {
  program
    .addOption(
      new Option(
        "--container-runtime <kind>",
        "how containers run: as host processes (process), from their images with runc (oci; Linux), or with containerd or CRI-O (cri); auto: as oci, but the node also starts on a machine that runs only the image host",
      )
        .choices(RUNTIME_KINDS)
        .default("auto"),
    )
    .option(
      "--container-runtime-endpoint <socket>",
      "socket of containerd or CRI-O, such as unix:///run/containerd/containerd.sock; implies --container-runtime cri",
      parseSocketUrl,
    )
    .addOption(hostProcessesOption());
  for (const flag of ["container-runtime", "host-processes"])
    program.on(`option:${flag}`, () => checkConflictingFlags(program));
  return addInsecureFlag(addMirrorFlag(program, "--registry-mirror"));
}

/** Converts the flags. An endpoint alone implies the kind `cri`. */
export function runtimeChoice({
  containerRuntime: kind = "auto",
  containerRuntimeEndpoint: endpoint,
  hostProcesses,
  keptLogs: keptLogBytes,
  registryMirror: mirror = [],
  insecureRegistry = [],
}: RuntimeFlags): RequestedRuntime {
  const runtime: RequestedRuntime = {
    ...(endpoint === undefined ? { kind } : { kind: "cri", endpoint }),
    ...(hostProcesses === "never" ? { hostProcesses } : {}),
    ...(keptLogBytes === undefined ? {} : { keptLogBytes }),
  };
  if (mirror.length + insecureRegistry.length === 0) return runtime;
  return { ...runtime, registries: registrySettings({ mirror, insecureRegistry }) };
}

/** Returns the error if no pod could run with these flags. */
export function findRuntimeConflict(flags: RuntimeFlags): string | undefined {
  if (flags.containerRuntime !== "process" || flags.hostProcesses !== "never") return undefined;
  return "--host-processes never: expected --container-runtime auto, oci or cri, because no pod could run with process";
}

function checkConflictingFlags(program: Command): void {
  const conflict = findRuntimeConflict(program.opts());
  if (conflict !== undefined) program.error(`error: ${conflict}`);
}

function parseSocketUrl(text: string): string {
  if (/^unix:\/\/\/./.test(text)) return text;
  throw new InvalidArgumentError("Expected unix:// and the absolute path of a socket.");
}
