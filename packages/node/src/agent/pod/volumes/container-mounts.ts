/** Builds a container's mounts of its pod's volumes. */
import { linkSync, readdirSync, realpathSync, statSync } from "node:fs";
import { dirname, join } from "node:path";
import type { Container, Volume, VolumeMount } from "@sagong/api/gen/core-v1";
import { removeTreeSync } from "@sagong/base/real";
import { makePublicFolder } from "../../folder-access.ts";
import { openAnonymousVolume } from "../../runtime/anonymous-volume.ts";
import type { Device, Mount } from "../../runtime/model/container-config.ts";
import type { ContainerSettings } from "../pod-rules.ts";
import { isReadOnlyLink } from "./persistent-volume.ts";
import { type MountSource, mountSource, volumeDir } from "./prepare-volumes.ts";
import { hasSecrets, isInMemory } from "./secret-volume.ts";
import { bindSubPath } from "./sub-path.ts";
import { type VolumeContext, VolumeError } from "./volume-context.ts";

const PROPAGATIONS: Readonly<Record<string, Mount["propagation"]>> = {
  HostToContainer: "host-to-container",
  Bidirectional: "bidirectional",
};

/** Rejects with `VolumeError` if a volume does not contain the requested path. */
export async function containerMounts(
  container: Container,
  context: VolumeContext,
  /** Expands the variables in a `subPathExpr`. */
  expand: (text: string) => string,
  { filledPaths, config }: ContainerSettings = {},
): Promise<readonly Mount[]> {
  const { name, volumeMounts = [] } = container;
  const filled = new Set(filledPaths);
  const folder = config?.anonymousVolumesFolder;
  const mounts: Mount[] = [];
  for (const [i, mount] of volumeMounts.entries()) {
    const volume = volumeOf(context, mount.name);
    const subPath = mount.subPathExpr === undefined ? mount.subPath : expand(mount.subPathExpr);
    const readOnly = (mount.readOnly ?? false) || isReadOnly(context, volume);
    const isKept = folder !== undefined && volume.emptyDir && !volume.emptyDir.medium && !subPath;
    const source = mountSource(context, volume, subPath);
    const whole = isKept ? openAnonymousVolume(folder, mount.mountPath) : source.path;
    const place = join(context.podDir, "volume-subpaths", volume.name, name, String(i));
    mounts.push({
      containerPath: mount.mountPath,
      hostPath: subPath ? await subPathSource(source, { place, volume, context }) : whole,
      readOnly,
      propagation: PROPAGATIONS[mount.mountPropagation ?? ""],
      ...(isRecursiveReadOnly(mount, context) ? { isRecursivelyReadOnly: true } : {}),
      ...(filled.has(mount.mountPath)
        ? { copyFromImage: volume.emptyDir && !isKept ? "if-empty" : "once" }
        : {}),
    });
  }
  return mounts;
}

/** Throws `VolumeError`. */
export function writableMountPaths(
  { volumeMounts = [] }: Container,
  context: VolumeContext,
): ReadonlySet<string> {
  const writable = volumeMounts.filter(({ name }) => !isReadOnly(context, volumeOf(context, name)));
  return new Set(writable.map(({ mountPath }) => mountPath));
}

interface SubPathOptions {
  /** Folder for this container's mount of a subPath. */
  readonly place: string;
  readonly volume: Volume;
  readonly context: VolumeContext;
}

/**
 * Returns the path to mount for a subPath. An isolated container must not be able to redirect the
 * path with a symlink. Files that the agent writes keep the content they had when the container
 * started, as with every subPath mount.
 */
async function subPathSource(
  source: MountSource,
  { place, volume, context }: SubPathOptions,
): Promise<string> {
  // A volume in memory needs a bind mount, because hard links cannot cross file systems.
  const isMounted = hasSecrets(volume) && isInMemory(source.root);
  if (context.isIsolated || isMounted) return bindSubPath(source, place);
  return isAgentWrittenVolume(volume) ? hardLinkCopy(source.path, place) : source.path;
}

/** Returns the block devices of volumes with mode Block. Throws `VolumeError`. */
export function containerDevices(
  { volumeDevices = [] }: Container,
  context: VolumeContext,
): readonly Device[] {
  return volumeDevices.map(({ name, devicePath: containerPath }) => {
    const volume = volumeOf(context, name);
    const permissions = isReadOnly(context, volume) ? "r" : "mrw";
    const { path: hostPath } = mountSource(context, volume, undefined);
    return { containerPath, hostPath, permissions };
  });
}

function volumeOf({ pod }: VolumeContext, name: string): Volume {
  const volume = pod.spec?.volumes?.find((one) => one.name === name);
  if (!volume) throw new VolumeError(`volume "${name}" is not one of the pod's`);
  return volume;
}

/** Whether the agent writes the volume's files and updates them. */
export function isAgentWrittenVolume({
  configMap,
  secret,
  downwardAPI,
  projected,
}: Volume): boolean {
  return [configMap, secret, downwardAPI, projected].some((source) => source !== undefined);
}

function isReadOnly(context: VolumeContext, volume: Volume): boolean {
  const { image, csi, persistentVolumeClaim } = volume;
  return (
    isAgentWrittenVolume(volume) ||
    image !== undefined ||
    isReadOnlyLink(volumeDir(context, volume)) ||
    (csi?.readOnly ?? persistentVolumeClaim?.readOnly ?? false)
  );
}

/** Whether mounts below this one are read-only too (KEP-3857). */
function isRecursiveReadOnly(
  { name, recursiveReadOnly = "Disabled" }: VolumeMount,
  { supportsRecursiveReadOnly }: VolumeContext,
): boolean {
  if (recursiveReadOnly === "Enabled" && !supportsRecursiveReadOnly)
    throw new VolumeError(
      `volume "${name}" requested recursive read-only mode, but it is not supported by the runtime`,
    );
  return recursiveReadOnly !== "Disabled" && supportsRecursiveReadOnly === true;
}

/**
 * Copies the file or folder `source` to `place` using hard links, and returns `place`. The copy
 * keeps its content, owner and mode when the source is replaced. Source and copy must be on the
 * same file system.
 */
function hardLinkCopy(source: string, place: string): string {
  removeTreeSync(place);
  makePublicFolder(dirname(place));
  hardLinkRecursively(realpathSync(source), place);
  return place;
}

function hardLinkRecursively(source: string, place: string): void {
  if (!statSync(source).isDirectory()) return linkSync(source, place);
  makePublicFolder(place);
  for (const name of readdirSync(source))
    hardLinkRecursively(join(source, name), join(place, name));
}
