/** Creates a pod's sandbox, and reports once which settings of the pod this node does not apply. */
import { allContainers, qosClass, type Stored } from "@sagong/api";
import { JOIN_NETWORK, OFFER_NETWORK } from "@sagong/api/extensions";
import type { Pod } from "@sagong/api/gen/core-v1";
import { handlerOf } from "../runtime/combined-runtime.ts";
import type { PodSandboxConfig, PortMapping } from "../runtime/model/pod-sandbox.ts";
import { type ContainerRuntime, RuntimeError, type RuntimeFeatures } from "../runtime/runtime.ts";
import { hasOnlyHostImages } from "./choose-runtime-handler.ts";
import { findHandler, type HandlerSources } from "./find-handler.ts";
import { machineDns } from "./names/machine-dns.ts";
import { podDns } from "./names/pod-dns.ts";
import type { NodeContext } from "./node-context.ts";
import type { PodEventSink } from "./pod-event.ts";
import { podHostname } from "./pod-hostname.ts";
import { savePod } from "./pod-record.ts";
import { podLimits } from "./resize/resource-limits.ts";
import { ignoredSecurityFields, notAppliedWarning } from "./security-context.ts";
import type { UserRanges } from "./user-ranges.ts";

export interface SandboxContext {
  readonly podDir: string;
  readonly logDir: string;
  readonly node: NodeContext;
  readonly sources: HandlerSources;
  readonly users: UserRanges;
  /** Handler that has run the pod before. Undefined for a new pod. */
  readonly handlerBefore?: string | undefined;
}

/** The sandbox settings that must be set explicitly, including the optional ones. */
type SettingOfPod = Exclude<keyof PodSandboxConfig, "userNamespace">;

const PROTOCOLS: Readonly<Record<string, PortMapping["protocol"]>> = {
  TCP: "tcp",
  UDP: "udp",
  SCTP: "sctp",
};

export async function startPodSandbox(
  pod: Stored<Pod>,
  place: SandboxContext,
  { runtime, event }: { readonly runtime: ContainerRuntime; readonly event: PodEventSink },
): Promise<void> {
  const { podDir, logDir, node, users } = place;
  const { name, namespace = "", uid } = pod.metadata;
  savePod(podDir, pod); // Saved before anything starts, so that a later agent can end it.
  const { searches, hasDockerDns = false, fields = [] } = node.rules?.namesOf(pod, node) ?? {};
  const dns = podDns(pod, { cluster: { ...node.names, searches }, machine: machineDns() });
  const { securityContext, hostPID, hostIPC, shareProcessNamespace } = pod.spec ?? {};
  const runtimeHandler = place.handlerBefore || (await findHandler(pod, { ...place, runtime }));
  const { features } = handlerOf(runtime, runtimeHandler);
  const hasOwnUsers = wantsUserNamespace(pod, features, runtimeHandler);
  const config = {
    name,
    namespace,
    uid,
    logDirectory: logDir,
    qosClass: pod.status?.qosClass ?? qosClass(pod),
    limits: podLimits(pod),
    hostNetwork: pod.spec?.hostNetwork === true,
    portMappings: hostPortsOf(pod),
    hostname: pod.spec?.hostNetwork ? undefined : podHostname(pod, node),
    dns: dns.config,
    hasDockerDns,
    offersNetwork: pod.metadata.annotations?.[OFFER_NETWORK],
    joinsNetwork: pod.metadata.annotations?.[JOIN_NETWORK],
    runtimeHandler,
    sysctls: Object.fromEntries(
      (securityContext?.sysctls ?? []).map(({ name: key, value }) => [key, value]),
    ),
    hostPid: hostPID === true,
    hostIpc: hostIPC === true,
    sharedPid: shareProcessNamespace === true,
    isPrivileged: allContainers(pod).some((one) => one.securityContext?.privileged === true),
  } satisfies PodSandboxConfig & Record<SettingOfPod, unknown>;
  if (hasOwnUsers) {
    await users.withRange(uid, (userNamespace) =>
      runtime.runPodSandbox({ ...config, userNamespace }),
    );
  } else {
    await runtime.runPodSandbox(config);
  }
  const { unpacksImages, securityFields, hasOwnNames } = features;
  // A pod that waits for a runtime for its images starts no process.
  if (!unpacksImages && (features.whyOnlyHostImage === undefined || hasOnlyHostImages(pod))) {
    event({
      type: "Normal",
      reason: "ImageNotUnpacked",
      message:
        "The pod's containers run as processes of this machine, without their images: each container's command is a program of this machine",
    });
  }
  const ignored = [
    ...(pod.spec?.hostUsers === false && !hasOwnUsers ? ["spec.hostUsers"] : []),
    ...ignoredSecurityFields(pod, securityFields),
  ];
  if (ignored.length > 0) event(notAppliedWarning(ignored));
  for (const message of hasOwnNames ? dns.omissions : ignoredDnsWarnings(pod, fields)) {
    event({ type: "Warning", reason: "DNSConfigForming", message });
  }
  const user = firstNonRootUser(pod);
  if (unpacksImages || user === undefined || node.closedFolder === undefined) return;
  event({
    type: "Warning",
    reason: "FolderClosed",
    message: `User ${user} can reach the pod's volumes only from the container's working folder, not by $SAGONG_ROOT: other users may not enter ${node.closedFolder}. Start the node with a --data-dir that all users may enter`,
  });
}

/**
 * Whether the pod gets its own user namespace. Throws the kubelet's error if the pod requests one
 * and its image runtime does not support user namespaces. Otherwise its containers would run as
 * host users.
 */
function wantsUserNamespace(
  { spec }: Pod,
  { hasUserNamespaces = false, unpacksImages }: RuntimeFeatures,
  handler: string | undefined,
): boolean {
  if (spec?.hostUsers !== false) return false;
  if (hasUserNamespaces || !unpacksImages) return hasUserNamespaces;
  const who = handler ? `RuntimeClass handler "${handler}"` : "runtime";
  throw new RuntimeError(
    "SandboxError",
    `can't set \`spec.hostUsers: false\`, ${who} does not support user namespaces`,
  );
}

/**
 * Returns messages about name resolution settings that are ignored because pods use the machine's
 * files.
 */
function ignoredDnsWarnings({ spec }: Pod, others: readonly string[]): readonly string[] {
  const fields = [
    ...(spec?.hostAliases?.length ? ["spec.hostAliases"] : []),
    ...(spec?.dnsConfig ? ["spec.dnsConfig"] : []),
    ...(spec?.dnsPolicy === "None" ? ["spec.dnsPolicy"] : []),
    ...others,
  ];
  if (fields.length === 0) return [];
  return [
    `This node does not apply ${fields.join(", ")}: its pods have the machine's /etc/hosts and /etc/resolv.conf, expected an agent that runs as root on Linux`,
  ];
}

/** Returns the first user other than root that a container runs as. */
function firstNonRootUser(pod: Pod): number | undefined {
  const { containers = [], initContainers = [] } = pod.spec ?? {};
  for (const { securityContext } of [...initContainers, ...containers]) {
    const uid = securityContext?.runAsUser ?? pod.spec?.securityContext?.runAsUser;
    if (uid) return uid;
  }
  return undefined;
}

/**
 * The ports of the machine (`hostPort`) that are forwarded to the pod. The CNI plug-in `portmap`
 * forwards them.
 */
function hostPortsOf({ spec }: Pod): readonly PortMapping[] {
  const { containers = [], initContainers = [], hostNetwork } = spec ?? {};
  if (hostNetwork) return [];
  return [...initContainers, ...containers].flatMap(({ ports = [] }) =>
    ports.flatMap(({ hostPort, containerPort, protocol = "TCP", hostIP }) =>
      hostPort
        ? {
            hostPort,
            containerPort,
            protocol: PROTOCOLS[protocol] ?? "tcp",
            ...(hostIP ? { hostIP } : {}),
          }
        : [],
    ),
  );
}
