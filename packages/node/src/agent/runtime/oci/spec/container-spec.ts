/**
 * Builds a container's configuration for runc: the pod's spec combined with the image's settings,
 * within Kubernetes' default restrictions. Pure.
 *
 * The root file system is an overlay of the image's layers, which mount-root.ts mounts in a mount
 * namespace for this container. It therefore disappears with the container's last process, even if
 * the agent has died. Paths are relative to `rootfs`, because mount(2) accepts at most one page of
 * options and an image may have hundreds of layers.
 */
import type { Ulimit } from "@sagong/api/extensions";
import type { ImageConfig } from "../../../../images/format/manifest.ts";
import { MASKED_PATHS, READ_ONLY_PATHS } from "../../masked-paths.ts";
import type { ContainerConfig, ContainerSecurity, Mount } from "../../model/container-config.ts";
import type { ProcessUser } from "../../model/container-state.ts";
import type { IdRange, PodSandboxConfig } from "../../model/pod-sandbox.ts";
import { RuntimeError } from "../../runtime.ts";
import { type AppArmor, appArmorProfile } from "./app-armor-profile.ts";
import { capabilitySets, containerCapabilities } from "./capabilities.ts";
import type {
  DeviceRule,
  DeviceSpec,
  MountSpec,
  NamespaceSpec,
  RlimitSpec,
  RuntimeSpec,
} from "./runtime-spec.ts";
import { seccompProfile } from "./seccomp-profile.ts";

export interface SpecContext {
  readonly image: ImageConfig;
  /** Number of layers in `layers/`. The topmost is `0`. */
  readonly layerCount: number;
  readonly sandbox: PodSandboxConfig;
  /**
   * Paths of the namespaces that the container shares. For all other namespace types, the container
   * gets a new namespace.
   */
  readonly namespaces: Readonly<Partial<Record<NamespaceSpec["type"], string>>>;
  readonly cgroupsPath: string | undefined;
  readonly user: ProcessUser;
  readonly home: string;
  /** Devices of the machine. */
  readonly devices: readonly DeviceSpec[];
  /** Content of the seccomp profile that the pod names, read from the machine. */
  readonly localSeccomp: string | undefined;
  readonly machine: {
    /** Value of process.arch. */
    readonly processor: string;
    /** Mask of the capabilities that this agent can pass on. */
    readonly capabilities: bigint;
    /** The lowest OOM score adjustment that this agent may set. */
    readonly lowestOomScore: number;
    /** The highest ulimits that this agent may set, by name. */
    readonly highestUlimits?: Readonly<Record<string, number>> | undefined;
    /** Undefined if the kernel has no AppArmor. */
    readonly appArmor: AppArmor | undefined;
    /** Whether the machine uses control groups of version 2. */
    readonly hasUnifiedGroups: boolean;
  };
  readonly resolvConfPath: string | undefined;
  readonly hostnamePath?: string | undefined;
}

const PATH = "PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";

export function containerSpec(config: ContainerConfig, place: SpecContext): RuntimeSpec {
  const { sandbox, machine, namespaces, user } = place;
  const { security = {}, limits = {}, tty = false } = config;
  const { privileged = false } = security;
  const capabilities = containerCapabilities(security, machine.capabilities);
  const isUnmasked = privileged || security.procMount === "Unmasked";
  const { oomScoreAdjust } = limits;
  const appArmor = machine.appArmor && appArmorProfile(security, machine.appArmor);
  const seccomp = privileged ? undefined : seccompOf(capabilities, security, place);
  return {
    ociVersion: "1.0.2",
    ...(sandbox.hostNetwork ? {} : { hostname: sandbox.hostname ?? sandbox.name }),
    root: { path: "rootfs", readonly: security.readOnlyRootFilesystem === true },
    process: {
      terminal: tty,
      user: { uid: user.uid, gid: user.gid, additionalGids: user.groups },
      cwd: config.workingDir || place.image.config?.WorkingDir || "/",
      env: environment(config, place),
      args: commandOf(config, place.image),
      capabilities: capabilitySets(capabilities),
      noNewPrivileges: security.noNewPrivileges === true && !privileged,
      ...(oomScoreAdjust === undefined
        ? {}
        : { oomScoreAdj: Math.max(oomScoreAdjust, machine.lowestOomScore) }),
      ...(config.ulimits && { rlimits: config.ulimits.map((one) => rlimitOf(one, place)) }),
      ...(appArmor === undefined ? {} : { apparmorProfile: appArmor }),
    },
    mounts: mountsOf(config, place),
    linux: {
      namespaces: [
        { type: "mount" },
        ...(namespaces.user === undefined ? [] : [namespaceSpecOf("user", namespaces)]),
        ...(sandbox.hostNetwork ? [] : [{ type: "uts" } as const]),
        ...(sandbox.hostPid ? [] : [namespaceSpecOf("pid", namespaces)]),
        ...(sandbox.hostIpc ? [] : [namespaceSpecOf("ipc", namespaces)]),
        ...(namespaces.network === undefined ? [] : [namespaceSpecOf("network", namespaces)]),
        // Programs expect their limits at the top of /sys/fs/cgroup.
        ...(machine.hasUnifiedGroups && !privileged ? [{ type: "cgroup" } as const] : []),
      ],
      ...(sandbox.userNamespace ? idMappings(sandbox.userNamespace) : {}),
      ...(place.cgroupsPath === undefined ? {} : { cgroupsPath: place.cgroupsPath }),
      resources: { devices: deviceRules(config, place.devices) },
      devices: place.devices,
      // Without a network of its own, the container would change the machine.
      sysctl: { ...(namespaces.network && config.networkSysctls), ...sandbox.sysctls },
      maskedPaths: isUnmasked ? [] : MASKED_PATHS,
      readonlyPaths: isUnmasked ? [] : READ_ONLY_PATHS,
      ...propagationOf(config.mounts),
      ...(seccomp ? { seccomp } : {}),
    },
  };
}

function rlimitOf({ name, soft, hard }: Ulimit, { machine }: SpecContext): RlimitSpec {
  const highest = Math.min(hard, machine.highestUlimits?.[name] ?? hard);
  return { type: `RLIMIT_${name.toUpperCase()}`, soft: Math.min(soft, highest), hard: highest };
}

function idMappings({
  hostId: hostID,
  length: size,
}: IdRange): Pick<RuntimeSpec["linux"], "uidMappings" | "gidMappings"> {
  const ids = [{ containerID: 0, hostID, size }];
  return { uidMappings: ids, gidMappings: ids };
}

/**
 * Returns the program and its arguments by Docker's rule: a command in the pod's spec replaces the
 * image's entry point and arguments.
 */
function commandOf(
  { command, args }: ContainerConfig,
  { config: { Entrypoint, Cmd } = {} }: ImageConfig,
): readonly string[] {
  const program = command.length > 0 ? command : (Entrypoint ?? []);
  const rest = args.length > 0 || command.length > 0 ? args : (Cmd ?? []);
  const words = [...program, ...rest];
  if (words.length > 0) return words;
  throw new RuntimeError(
    "CreateContainerError",
    "no command specified: neither the pod nor the image names one",
  );
}

/** Merges variables. The pod's variables override the image's. */
function environment(
  { env, tty }: ContainerConfig,
  { image, home }: SpecContext,
): readonly string[] {
  const all = [PATH, ...(tty ? ["TERM=xterm"] : []), ...(image.config?.Env ?? [])].concat(
    env.map(({ name, value }) => `${name}=${value}`),
  );
  const byName = new Map(all.map((text) => [text.slice(0, text.indexOf("=")), text]));
  if (!byName.has("HOME")) byName.set("HOME", `HOME=${home}`);
  return [...byName.values()];
}

function namespaceSpecOf(
  type: NamespaceSpec["type"],
  namespaces: SpecContext["namespaces"],
): NamespaceSpec {
  const path = namespaces[type];
  return path === undefined ? { type } : { type, path };
}

function mountsOf(config: ContainerConfig, place: SpecContext): readonly MountSpec[] {
  const { sandbox, resolvConfPath, layerCount } = place;
  const { privileged = false, readOnlyRootFilesystem } = config.security ?? {};
  const layers = Array.from({ length: layerCount }, (_, at) => `../layers/${at}`);
  const system = (destination: string, type: string, options: string): MountSpec => ({
    destination,
    type,
    source: type,
    options: options.split(","),
  });
  const own = new Set(config.mounts.map(({ containerPath }) => containerPath));
  const files = [
    ["/etc/hosts", config.hostsPath],
    ["/etc/hostname", place.hostnamePath],
    ["/etc/resolv.conf", resolvConfPath],
  ].flatMap(([containerPath = "", hostPath]) =>
    hostPath === undefined || own.has(containerPath)
      ? []
      : bindMountSpec({ containerPath, hostPath, readOnly: false }),
  );
  const access = privileged ? "rw" : "ro";
  return [
    {
      destination: "/",
      type: "overlay",
      source: "overlay",
      options: [`lowerdir=${layers.join(":")}`, "upperdir=../upper", "workdir=../work"],
    },
    system("/proc", "proc", "nosuid,noexec,nodev"),
    system("/dev", "tmpfs", "nosuid,strictatime,mode=755,size=65536k"),
    system("/dev/pts", "devpts", "nosuid,noexec,newinstance,ptmxmode=0666,mode=0620,gid=5"),
    sandbox.hostIpc
      ? bindMountSpec({ containerPath: "/dev/shm", hostPath: "/dev/shm", readOnly: false })
      : system("/dev/shm", "tmpfs", "nosuid,noexec,nodev,mode=1777,size=65536k"),
    system("/dev/mqueue", "mqueue", "nosuid,noexec,nodev"),
    system("/sys", "sysfs", `nosuid,noexec,nodev,${access}`),
    system("/sys/fs/cgroup", "cgroup", `nosuid,noexec,nodev,relatime,${access}`),
    ...(readOnlyRootFilesystem ? imageVolumes(place.image, own) : []),
    ...files,
    // Mount parent folders first, regardless of their order in the spec, because a mount hides
    // everything below it.
    ...config.mounts
      .toSorted((one, other) => depthOf(one) - depthOf(other))
      .map((mount) => bindMountSpec(mount)),
  ];
}

/** Keeps the image's declared volumes writable, including the image's files in them. */
function imageVolumes({ config }: ImageConfig, own: ReadonlySet<string>): readonly MountSpec[] {
  return Object.keys(config?.Volumes ?? {})
    .filter((path) => !own.has(path))
    .map((destination) => ({
      destination,
      type: "tmpfs",
      source: "tmpfs",
      options: ["nosuid", "nodev", "tmpcopyup"],
    }));
}

function depthOf({ containerPath }: Mount): number {
  return containerPath.split("/").filter(Boolean).length;
}

const PROPAGATIONS = { "host-to-container": "rslave", bidirectional: "rshared" } as const;

function bindMountSpec(mount: Mount): MountSpec {
  const { containerPath, hostPath, readOnly, propagation, isRecursivelyReadOnly } = mount;
  const readOnlyOption = isRecursivelyReadOnly ? "rro" : "ro";
  const options = ["rbind", propagation ? PROPAGATIONS[propagation] : "rprivate"];
  return {
    destination: containerPath,
    type: "bind",
    source: hostPath,
    options: [...options, readOnly ? readOnlyOption : "rw"],
  };
}

/**
 * Returns the root mount's propagation mode. Without this mode, later mounts do not propagate
 * between the machine and the container.
 */
function propagationOf(mounts: readonly Mount[]): { readonly rootfsPropagation?: string } {
  const all = new Set(mounts.map(({ propagation }) => propagation));
  if (all.has("bidirectional")) return { rootfsPropagation: "rshared" };
  return all.has("host-to-container") ? { rootfsPropagation: "rslave" } : {};
}

/** Returns the device rules. runc itself adds /dev/null and similar devices. */
function deviceRules(
  { security, devices = [] }: ContainerConfig,
  known: readonly DeviceSpec[],
): readonly DeviceRule[] {
  if (security?.privileged) return [{ allow: true, access: "rwm" }];
  return [
    { allow: false, access: "rwm" },
    ...devices.flatMap(({ containerPath, permissions }) => {
      const device = known.find(({ path }) => path === containerPath);
      if (!device) return [];
      const { type, major, minor } = device;
      return { allow: true, type, major, minor, access: permissions };
    }),
  ];
}

function seccompOf(
  capabilities: readonly string[],
  { seccomp }: ContainerSecurity,
  { localSeccomp, machine }: SpecContext,
): object | undefined {
  if (seccomp?.type === "RuntimeDefault") return seccompProfile(capabilities, machine.processor);
  if (seccomp?.type !== "Localhost") return undefined;
  try {
    return JSON.parse(localSeccomp ?? "") as object; // runc checks the content.
  } catch (error) {
    const message = `cannot use seccomp profile ${seccomp.name}: it is no JSON`;
    throw new RuntimeError("CreateContainerError", message, { cause: error });
  }
}
