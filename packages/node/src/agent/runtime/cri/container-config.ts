/** Translates a container into the CRI's format, with the kubelet's defaults. Pure. */
import {
  ContainerConfig as CriContainerConfig,
  ImageSpec,
  LinuxContainerResources,
  LinuxContainerSecurityContext,
  Mount as CriMount,
  MountPropagation,
  NamespaceMode,
  ProfileType,
  SecurityProfile as CriSecurityProfile,
  Signal,
  SupplementalGroupsPolicy,
} from "@sagong/api/gen/grpc/cri";
import { usesCgroupV2 } from "../cgroups/find-cgroups.ts";
import { MASKED_PATHS, READ_ONLY_PATHS } from "../masked-paths.ts";
import type {
  ContainerConfig,
  ContainerUser,
  Mount,
  SecurityProfile,
} from "../model/container-config.ts";
import type { PodSandboxConfig } from "../model/pod-sandbox.ts";
import type { ResourceLimits } from "../model/resource-limits.ts";
import { keyValues } from "./key-values.ts";
import { podLabels } from "./pod-labels.ts";
import { idMappings, namespacesOf } from "./sandbox-config.ts";

export interface ContainerContext {
  /** The agent's data folder. */
  readonly agent: string;
  readonly sandbox: PodSandboxConfig;
  /** Name of the image's user. Set if the pod sets a group without a user. */
  readonly userName?: string | undefined;
}

/**
 * Configuration fields that are needed later, but that no runtime returns. They are stored with the
 * container.
 */
export interface ContainerFacts {
  /** Image name from the pod's spec. */
  readonly image: string;
  readonly stdin: boolean;
  readonly tty: boolean;
}

export const FACTS_ANNOTATION = "sagong.dev/container";

/** The CPU period in microseconds. */
const CPU_PERIOD = 100_000;
/** Minimum that the kernel accepts. */
const CPU_QUOTA_MIN = 1_000;
const CPU_SHARES_MIN = 2;

const HOSTS = "/etc/hosts";

export function criContainerConfig(
  config: ContainerConfig,
  place: ContainerContext,
): CriContainerConfig {
  const { name, attempt, stdin, tty = false, devices = [], stopSignal = "" } = config;
  const facts: ContainerFacts = { image: config.image, stdin: stdin !== undefined, tty };
  return CriContainerConfig.create({
    metadata: { name, attempt },
    image: { image: config.imageId ?? config.image, userSpecifiedImage: config.image },
    command: config.command,
    args: config.args,
    workingDir: config.workingDir ?? "",
    envs: config.env.map(({ name: key, value }) => ({ key, value })),
    mounts: mountsOf(config).map((mount) => criMount(mount, place.sandbox)),
    devices,
    labels: podLabels(place.sandbox, { agent: place.agent, container: name }),
    annotations: keyValues({ ...config.annotations, [FACTS_ANNOTATION]: JSON.stringify(facts) }),
    logPath: config.logPath,
    stdin: facts.stdin,
    stdinOnce: stdin === "once",
    tty,
    linux: {
      resources: criResources(config.limits ?? {}),
      securityContext: securityContext(config, place),
    },
    stopSignal: isSignal(stopSignal) ? Signal[stopSignal] : Signal.RUNTIME_DEFAULT,
  });
}

export function criResources(limits: ResourceLimits): LinuxContainerResources {
  const { cpuMilli, cpuShares = CPU_SHARES_MIN, memoryBytes = 0, oomScoreAdjust = 0 } = limits;
  const quota = cpuMilli === undefined ? 0 : Math.round((cpuMilli * CPU_PERIOD) / 1000);
  return LinuxContainerResources.create({
    cpuShares: Math.max(CPU_SHARES_MIN, cpuShares),
    ...(quota > 0 ? { cpuPeriod: CPU_PERIOD, cpuQuota: Math.max(CPU_QUOTA_MIN, quota) } : {}),
    memoryLimitInBytes: memoryBytes,
    oomScoreAdj: oomScoreAdjust,
    // An out-of-memory kill ends the whole container and not only its largest process (the
    // kubelet's singleProcessOOMKill).
    unified: usesCgroupV2() ? keyValues({ "memory.oom.group": "1" }) : [],
  });
}

function mountsOf({ mounts, hostsPath }: ContainerConfig): readonly Mount[] {
  const isTaken = mounts.some(({ containerPath }) => containerPath === HOSTS);
  if (hostsPath === undefined || isTaken) return mounts;
  return [...mounts, { containerPath: HOSTS, hostPath: hostsPath, readOnly: false }];
}

function criMount(
  { containerPath, hostPath, readOnly, propagation, image }: Mount,
  { userNamespace }: PodSandboxConfig,
): CriMount {
  const ids = userNamespace ? idMappings(userNamespace) : [];
  return CriMount.create({
    uidMappings: ids,
    gidMappings: ids,
    containerPath,
    hostPath,
    readonly: readOnly,
    propagation: propagation ? PROPAGATIONS[propagation] : MountPropagation.PROPAGATION_PRIVATE,
    ...(image
      ? { image: ImageSpec.create({ image: image.id }), imageSubPath: image.subPath ?? "" }
      : {}),
  });
}

const PROPAGATIONS = {
  "host-to-container": MountPropagation.PROPAGATION_HOST_TO_CONTAINER,
  bidirectional: MountPropagation.PROPAGATION_BIDIRECTIONAL,
} as const;

function securityContext(
  { security = {}, user, targetContainerId: targetId }: ContainerConfig,
  { sandbox, userName = "" }: ContainerContext,
): LinuxContainerSecurityContext {
  const { privileged = false, capabilities, procMount = "Default" } = security;
  const isMasked = procMount === "Default" && !privileged;
  return LinuxContainerSecurityContext.create({
    capabilities: capabilities && {
      addCapabilities: capabilities.add,
      dropCapabilities: capabilities.drop,
    },
    privileged,
    namespaceOptions: {
      ...namespacesOf(sandbox),
      ...(targetId === undefined ? {} : { pid: NamespaceMode.TARGET, targetId }),
    },
    ...userFields(user),
    runAsUsername: userName,
    readonlyRootfs: security.readOnlyRootFilesystem ?? false,
    noNewPrivs: security.noNewPrivileges ?? false,
    maskedPaths: isMasked ? MASKED_PATHS : [],
    readonlyPaths: isMasked ? READ_ONLY_PATHS : [],
    seccomp: criProfile(security.seccomp ?? { type: "Unconfined" }),
    apparmor: security.appArmor && criProfile(security.appArmor),
  });
}

function userFields(user: ContainerUser | undefined): Partial<LinuxContainerSecurityContext> {
  const { uid, gid, groups = [], hasOnlyTheseGroups } = user ?? {};
  const { Merge, Strict } = SupplementalGroupsPolicy;
  return {
    runAsUser: uid === undefined ? undefined : { value: uid },
    runAsGroup: gid === undefined ? undefined : { value: gid },
    supplementalGroups: groups,
    supplementalGroupsPolicy: hasOnlyTheseGroups ? Strict : Merge,
  };
}

function criProfile(profile: SecurityProfile): CriSecurityProfile {
  const localhostRef = profile.type === "Localhost" ? profile.name : "";
  return CriSecurityProfile.create({ profileType: ProfileType[profile.type], localhostRef });
}

function isSignal(name: string): name is keyof typeof Signal {
  return Object.hasOwn(Signal, name);
}
