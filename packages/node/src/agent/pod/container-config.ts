/**
 * Builds the runtime's configuration of a container from its spec and all objects that the spec
 * refers to.
 */
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Container } from "@sagong/api/gen/core-v1";
import type { ContainerConfig } from "../runtime/model/container-config.ts";
import { writeAccountKubeconfig } from "./account-kubeconfig.ts";
import { containerEnvironment, environmentReferences } from "./container-environment.ts";
import { expandVariables } from "./expand-variables.ts";
import { hostsFile } from "./names/hosts-file.ts";
import { podDomain, podHostname } from "./pod-hostname.ts";
import type { AttemptContext, ContainerSettings } from "./pod-rules.ts";
import { resourceAnnotations } from "./resize/container-resources.ts";
import { containerLimits } from "./resize/resource-limits.ts";
import {
  BACKOFF_ANNOTATION,
  CRASHING_SINCE_ANNOTATION,
  crashingSinceMs,
  nextBackoffMs,
} from "./restart-backoff.ts";
import { containerSecurity, containerUser } from "./security-context.ts";
import { serviceVariables } from "./service-variables.ts";
import { terminationMount } from "./termination-message.ts";
import { containerDevices, containerMounts } from "./volumes/container-mounts.ts";
import { readEnvFileValue } from "./volumes/read-env-file.ts";
import type { VolumeContext } from "./volumes/volume-context.ts";

/** Rejects with `RuntimeError` or `VolumeError` if the spec cannot be satisfied. */
export async function containerConfig(
  container: Container,
  place: AttemptContext,
  settings: ContainerSettings,
): Promise<ContainerConfig> {
  const { attempt, previous, image } = place;
  const env = await resolveEnvironment(container, place, settings);
  const variables = new Map(env.map(({ name, value }) => [name, value]));
  const expand = (text: string): string => expandVariables(text, variables);
  const devices = containerDevices(container, place);
  // Without isolation, a container sees the machine's devices. Block volumes are then linked at the
  // same location as other volumes.
  const linked = place.isIsolated ? [] : devices.map((one) => ({ ...one, readOnly: false }));
  const mounts = [...(await containerMounts(container, place, expand, settings)), ...linked];
  const lastWords = terminationMount(place, container);
  // A changed image resets the backoff.
  const before = previous?.image === container.image ? previous : undefined;
  const sinceMs = before && crashingSinceMs(before);
  return {
    name: container.name,
    attempt,
    image: container.image ?? "",
    imageId: image?.id,
    security: containerSecurity(place.pod, container, SECCOMP_PROFILES, settings),
    command: (container.command ?? []).map(expand),
    args: (container.args ?? []).map(expand),
    workingDir: container.workingDir,
    env,
    mounts: lastWords ? [...mounts, lastWords] : mounts,
    ...settings.config,
    ...(mounts.some((mount) => "copyFromImage" in mount)
      ? { podCreatedAtMs: Date.parse(place.pod.metadata.creationTimestamp ?? "") }
      : {}),
    hostsPath:
      mounts.find(({ containerPath }) => containerPath === HOSTS)?.hostPath ??
      writeHostsFile(place),
    limits: containerLimits(place.pod, container, place.node),
    ...(devices.length > 0 ? { devices } : {}),
    user: containerUser(place.pod, container, settings),
    stdin: container.stdin ? (container.stdinOnce ? "once" : "open") : undefined,
    tty: container.tty ?? false,
    stopSignal: container.lifecycle?.stopSignal,
    logPath: `${container.name}/${attempt}.log`,
    annotations: {
      [BACKOFF_ANNOTATION]: String(nextBackoffMs(before)),
      ...(sinceMs === undefined ? {} : { [CRASHING_SINCE_ANNOTATION]: String(sinceMs) }),
      ...resourceAnnotations(place.pod, container),
      ...settings.annotations,
    },
  };
}

const HOSTS = "/etc/hosts";
/** The kubelet's folder, so that existing profiles on a node are found. */
const SECCOMP_PROFILES = "/var/lib/kubelet/seccomp";

/** Writes the hosts file again for each container, because the pod's network may have changed. */
function writeHostsFile({ pod, podDir, podIp, podIps = [podIp], node }: VolumeContext): string {
  const path = join(podDir, "etc-hosts");
  const hostname = podHostname(pod, node);
  const domain = podDomain(pod, node.names.domain);
  const machineHosts = existsSync(HOSTS) ? readFileSync(HOSTS, "utf8") : "";
  const { hostAliases } = node.rules?.namesOf(pod, node) ?? {};
  writeFileSync(path, hostsFile(pod, { hostname, domain, podIps, hostAliases, machineHosts }), {
    mode: 0o644,
  });
  return path;
}

async function resolveEnvironment(
  container: Container,
  place: AttemptContext,
  { hidesServiceVariables }: ContainerSettings,
): Promise<ContainerConfig["env"]> {
  const { pod, podIp, podIps, node, sources } = place;
  const references = environmentReferences(pod);
  const isOfImage = place.image !== undefined; // An image sets its own variables.
  const services = hidesServiceVariables
    ? {}
    : serviceVariables(pod, {
        services: await sources.services(),
        apiServer: node.apiServer,
      });
  const variables = containerEnvironment({
    pod,
    container,
    podIp,
    podIps,
    hostIp: node.hostIp,
    hostIps: node.hostIps,
    allocatable: node.allocatable,
    base: {
      ...(isOfImage ? {} : node.hostEnv),
      ...services,
      // Pods may share the machine's network, so a server must know the pod's own address.
      POD_IP: podIp,
      // Host processes get the path of their root folder from the runtime.
      ...(isOfImage
        ? { SAGONG_ROOT: "/" }
        : { KUBECONFIG: writeAccountKubeconfig(container, place, services) }),
      HOSTNAME: podHostname(pod, node),
    },
    configMaps: await loadExistingObjects(references.configMaps, (name) => sources.configMap(name)),
    secrets: await loadExistingObjects(references.secrets, (name) => sources.secret(name)),
    readFileKey: (selector) => readEnvFileValue(place, selector),
  });
  // Device variables override those of the pod, because they describe where the devices really are.
  const devices = Object.entries(await sources.deviceVariables(pod, container));
  if (devices.length === 0) return variables;
  const all = new Map([...variables.map(({ name, value }) => [name, value] as const), ...devices]);
  return [...all].map(([name, value]) => ({ name, value }));
}

/** Loads the objects that exist. */
async function loadExistingObjects<T>(
  names: ReadonlySet<string>,
  get: (name: string) => Promise<T | undefined>,
): Promise<Map<string, T>> {
  const found = new Map<string, T>();
  for (const name of names) {
    const object = await get(name);
    if (object) found.set(name, object);
  }
  return found;
}
