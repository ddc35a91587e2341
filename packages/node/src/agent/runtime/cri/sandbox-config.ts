/** Translates a pod's sandbox into the CRI's format. Pure. */
import {
  DNSConfig,
  type IDMapping,
  NamespaceMode,
  type NamespaceOption,
  type PodSandbox as CriSandbox,
  PodSandboxConfig as CriSandboxConfig,
  ProfileType,
  Protocol,
  UserNamespace,
} from "@sagong/api/gen/grpc/cri";
import type { IdRange, PodSandboxConfig } from "../model/pod-sandbox.ts";
import { RuntimeError } from "../runtime.ts";
import { keyValues, valueOf } from "./key-values.ts";
import { podLabels } from "./pod-labels.ts";

export interface SandboxContext {
  /** The agent's data folder. */
  readonly agent: string;
  /** Number of previous sandboxes of the pod. */
  readonly attempt: number;
  readonly cgroupParent: string;
}

/**
 * Annotation that holds the configuration in the agent's own format. The runtime stores it with the
 * sandbox, where the next agent can read it.
 */
const CONFIG_ANNOTATION = "sagong.dev/sandbox";

const PROTOCOLS: Readonly<Record<string, Protocol>> = {
  tcp: Protocol.TCP,
  udp: Protocol.UDP,
  sctp: Protocol.SCTP,
};
type Protocol = (typeof Protocol)[keyof typeof Protocol];

export function criSandboxConfig(
  config: PodSandboxConfig,
  place: SandboxContext,
): CriSandboxConfig {
  const { name, namespace, uid, dns, hostname = "", portMappings = [], sysctls = {} } = config;
  if (config.joinsNetwork !== undefined) {
    throw new RuntimeError(
      "SandboxError",
      `sagong.dev/join-network is "${config.joinsNetwork}", but CRI runtimes cannot join the network of another pod: expected the runtime oci`,
    );
  }
  return CriSandboxConfig.create({
    metadata: { name, namespace, uid, attempt: place.attempt },
    hostname,
    logDirectory: config.logDirectory,
    dnsConfig: dns && DNSConfig.create(dns),
    portMappings: portMappings.map(({ protocol, containerPort, hostPort, hostIP = "" }) => ({
      protocol: PROTOCOLS[protocol] ?? Protocol.TCP,
      containerPort,
      hostPort,
      hostIp: hostIP,
    })),
    labels: podLabels(config, place),
    annotations: keyValues({ [CONFIG_ANNOTATION]: JSON.stringify(config) }),
    linux: {
      cgroupParent: place.cgroupParent,
      securityContext: {
        namespaceOptions: namespacesOf(config),
        supplementalGroups: [],
        privileged: config.isPrivileged ?? false,
        seccomp: { profileType: ProfileType.RuntimeDefault, localhostRef: "" },
      },
      sysctls: keyValues(sysctls),
      resources: undefined,
    },
  });
}

/**
 * Returns the namespace options. A container must have the same options as its sandbox. Otherwise
 * it would share the sandbox's processes.
 */
export function namespacesOf(config: PodSandboxConfig): NamespaceOption {
  const { hostNetwork, hostPid, hostIpc, sharedPid, userNamespace } = config;
  const { NODE, POD, CONTAINER } = NamespaceMode;
  return {
    network: hostNetwork ? NODE : POD,
    pid: hostPid ? NODE : sharedPid ? POD : CONTAINER,
    ipc: hostIpc ? NODE : POD,
    targetId: "",
    usernsOptions: userNamespace && userNamespaceOf(userNamespace),
  };
}

function userNamespaceOf(range: IdRange): UserNamespace {
  const ids = idMappings(range);
  return UserNamespace.create({ mode: NamespaceMode.POD, uids: ids, gids: ids });
}

/** Returns the mapping for both user ids and group ids. */
export function idMappings({ hostId, length }: IdRange): readonly IDMapping[] {
  return [{ hostId, containerId: 0, length }];
}

/**
 * Returns the configuration that is stored with a sandbox. Throws if somebody has changed it to
 * invalid JSON.
 */
export function sandboxConfigOf({ annotations }: CriSandbox): PodSandboxConfig {
  // `criSandboxConfig` has written this JSON.
  return JSON.parse(valueOf(annotations, CONFIG_ANNOTATION) ?? "{}") as PodSandboxConfig;
}
