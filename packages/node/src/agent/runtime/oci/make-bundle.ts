/** Builds the files for starting a container from its configuration, its image and this machine. */
import { existsSync, readFileSync } from "node:fs";
import { constants } from "node:os";
import { join } from "node:path";
import { usesCgroupV2 } from "../cgroups/find-cgroups.ts";
import { readGroup } from "../cgroups/pod-cgroups.ts";
import type { ContainerConfig } from "../model/container-config.ts";
import type { PodSandbox } from "../model/pod-sandbox.ts";
import { readOwnCapabilities } from "../proc-files.ts";
import { RuntimeError } from "../runtime.ts";
import { hostnameFileOf } from "../sandboxes/hostname-file.ts";
import { resolvConfOf } from "../sandboxes/resolv-file.ts";
import { readAppArmor } from "./app-armor.ts";
import { mapMounts, idmapCommandPrefix } from "./idmapped-mounts.ts";
import { readUserFiles } from "./image-files.ts";
import type { PreparedImage } from "./images/oci-images.ts";
import { openKeptFiles } from "./kept-files.ts";
import { findHighestUlimits } from "./highest-ulimits.ts";
import { findLowestOomScore } from "./lowest-oom-score.ts";
import { allDevices, readDeviceSpec } from "./machine-devices.ts";
import type { Bundle } from "./oci-container.ts";
import { sharedNamespaces } from "./shared-processes.ts";
import { containerSpec } from "./spec/container-spec.ts";
import { homeOf, imageUser } from "./spec/image-user.ts";

export interface BundleContext {
  readonly id: string;
  readonly sandbox: PodSandbox;
  readonly podFolder: string;
  readonly image: Pick<PreparedImage, "config" | "layers" | "ref">;
  /** The container's folder. */
  readonly folder: string;
  readonly networkNamespace: string | undefined;
  /** Undefined if the container uses the machine's users. */
  readonly userNamespace: string | undefined;
  /** The namespace of another container to join. */
  readonly pidNamespace?: string | undefined;
  readonly createdAtMs: number;
}

/** Throws `RuntimeError` if the pod's spec cannot be satisfied. */
export function makeBundle(config: ContainerConfig, place: BundleContext): Bundle {
  const { id, sandbox, podFolder, image, networkNamespace, userNamespace, createdAtMs } = place;
  if (config.mounts.some((mount) => mount.image !== undefined)) {
    throw new RuntimeError(
      "CreateContainerError",
      "this runtime mounts no images: expected their files in a folder of the machine",
    );
  }
  const files = readUserFiles(image.layers);
  const user = imageUser(image.config.config?.User ?? "", config.user, files);
  if (config.user?.nonRoot && user.uid === 0) {
    throw new RuntimeError(
      "CreateContainerConfigError",
      `container has runAsNonRoot and image will run as root (pod: "${sandbox.config.name}_${sandbox.config.namespace}(${sandbox.config.uid})", container: ${config.name})`,
    );
  }
  const { seccomp } = config.security ?? {};
  const spec = containerSpec(config, {
    image: image.config,
    layerCount: image.layers.length,
    sandbox: sandbox.config,
    namespaces: {
      ...sharedNamespaces(podFolder),
      ...(place.pidNamespace === undefined ? {} : { pid: place.pidNamespace }),
      ...(networkNamespace === undefined ? {} : { network: networkNamespace }),
      ...(userNamespace === undefined ? {} : { user: userNamespace }),
    },
    cgroupsPath: cgroupsPathOf(podFolder, id),
    user,
    home: homeOf(user.uid, files.passwd),
    devices: [
      ...(config.security?.privileged ? allDevices() : []),
      ...(config.devices ?? []).map(readDeviceSpec),
    ],
    localSeccomp: seccomp?.type === "Localhost" ? readProfile(seccomp.name) : undefined,
    machine: {
      processor: process.arch,
      capabilities: readOwnCapabilities("CapBnd"),
      lowestOomScore: findLowestOomScore(),
      highestUlimits: config.ulimits && findHighestUlimits(),
      appArmor: readAppArmor(),
      hasUnifiedGroups: usesCgroupV2(),
    },
    resolvConfPath: resolvConfOf(podFolder),
    hostnamePath: hostnameFileOf(podFolder),
  });
  const record = {
    id,
    config,
    createdAtMs,
    user,
    sandboxId: sandbox.id,
    logPath: join(sandbox.config.logDirectory, config.logPath),
    imageRef: image.ref,
    layers: image.layers,
    ...(config.keepsFiles
      ? { keptFiles: openKeptFiles(podFolder, config.name, image.layers) }
      : {}),
    stopSignal: signalOf(config.stopSignal ?? image.config.config?.StopSignal),
  };
  if (userNamespace === undefined) return { record, spec };
  const rootId = sandbox.config.userNamespace?.hostId ?? 0;
  const { layers } = image;
  const mapped = mapMounts(spec, { userNamespace, rootId, folder: place.folder, layers });
  return { record, spec: mapped.spec, entrance: idmapCommandPrefix(mapped.mapped) };
}

/**
 * Returns the container's cgroup path for runc, valid in all hierarchies. In version 1, the path is
 * relative to the agent's own group, which differs per hierarchy. In version 2, the path starts at
 * the root.
 */
function cgroupsPathOf(podFolder: string, id: string): string | undefined {
  const [folder] = readGroup(podFolder)?.folders ?? [];
  if (folder === undefined) return undefined;
  if (!existsSync(join(folder, "cgroup.controllers"))) {
    return join(folder.slice(folder.lastIndexOf("/sagong-") + 1), id);
  }
  let top = folder;
  while (existsSync(join(top, "..", "cgroup.controllers"))) top = join(top, "..");
  return join("/", folder.slice(top.length), id);
}

/** Parses an image's stop signal: `SIGQUIT`, `QUIT` or `3`. */
function signalOf(text = "SIGTERM"): NodeJS.Signals {
  const name = text.toUpperCase();
  const found = Object.entries(constants.signals).find(([known, number]) =>
    [known, known.slice(3), String(number)].includes(name),
  );
  // Node has no names for real-time signals. Programs that use one also accept SIGTERM.
  return (found?.[0] ?? "SIGTERM") as NodeJS.Signals;
}

function readProfile(path: string): string {
  if (existsSync(path)) return readFileSync(path, "utf8");
  const message = `cannot load seccomp profile "${path}": no such file`;
  throw new RuntimeError("CreateContainerError", message);
}
