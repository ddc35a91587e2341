/**
 * Persistent volumes: the pod's folder contains a link to the place where the claim's volume is
 * stored or mounted.
 */
import {
  existsSync,
  readlinkSync,
  realpathSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { dirname, join } from "node:path";
import type { Stored } from "@sagong/api";
import type { PersistentVolume } from "@sagong/api/gen/core-v1";
import { csiVolumeOf, mountOptionsOf } from "@sagong/api/types";
import { isMounted } from "../../runtime/mounts.ts";
import { requireVolumeFiles } from "./volume-files.ts";
import { applyFsGroup, type GroupPolicy } from "./fs-group.ts";
import { prepareHostPath } from "./host-path.ts";
import { mountNfs, NFS_FOLDER } from "./nfs.ts";
import { type VolumeContext, VolumeError } from "./volume-context.ts";

/** Folder among a pod's volumes with the mounts of local block devices. */
const DEVICES_FOLDER = "kubernetes.io~local-volume";
/** Mount options that restrict a folder, and that the mounts of containers cannot have. */
const PROTECTIONS = /^(?:no(?:exec|suid|dev|symfollow)$|\w*context=)/;

export interface ClaimMount {
  readonly claimName: string;
  readonly link: string;
  readonly isReadOnly: boolean;
  /** Group that will own the files. Undefined: owners are not changed. */
  readonly group: GroupPolicy | undefined;
}

/** Rejects with `VolumeError` while the claim has no volume that this node can mount. */
export async function linkPersistentVolume(
  context: VolumeContext,
  claim: ClaimMount,
): Promise<void> {
  const { claimName, link } = claim;
  if (existsSync(link) && isFinal(readlinkSync(link))) {
    requireLinkedFiles(context, claim);
    return context.sources.expandFolder(context.pod, claimName);
  }
  const volume = await context.sources.volumeOfClaim(claimName);
  setLink(link, await resolveVolumePath(context, volume, claim));
}

/** A link outlives a reboot, after which a disk may be missing. Throws `VolumeError`. */
export function requireLinkedFiles(
  { pod, podDir, node }: VolumeContext,
  { claimName: name, link }: Pick<ClaimMount, "claimName" | "link">,
): void {
  const claim = { namespace: pod.metadata.namespace, name };
  requireVolumeFiles(join(podDir, "../.."), claim, readlinkSync(link), node.rules);
}

/**
 * Whether the volume at a link's target needs no more mounting. A pod's link never changes, but mounts
 * are gone after a reboot, and the volumes of drivers and devices may have been expanded.
 */
function isFinal(path: string): boolean {
  if (path.includes(`/${NFS_FOLDER}/`)) return isMounted(path);
  return !path.includes("/kubernetes.io~csi/") && !path.includes(`/${DEVICES_FOLDER}/`);
}

/** Whether the linked folder has the mount option `ro`. */
export function isReadOnlyLink(link: string): boolean {
  return existsSync(readOnlyMarker(link));
}

/** A file, because a restarted agent does not read the volume again. Volume names have no dots. */
function readOnlyMarker(link: string): string {
  return `${link}.ro`;
}

export function setLink(link: string, path: string): void {
  if (existsSync(link) && readlinkSync(link) === path) return;
  rmSync(link, { force: true }); // The old link may point to a path that no longer exists.
  symlinkSync(path, link);
}

async function resolveVolumePath(
  { pod, podDir, sources }: VolumeContext,
  volume: Stored<PersistentVolume>,
  { link, isReadOnly, group }: ClaimMount,
): Promise<string> {
  const { metadata, spec = {} } = volume;
  const { name } = metadata;
  if (spec.hostPath) {
    applyFolderOptions(volume, link);
    prepareHostPath(spec.hostPath);
    return spec.hostPath.path; // Owners are not changed, as in a hostPath volume.
  }
  const driven = csiVolumeOf(volume);
  if (driven) return sources.mountCsi({ pod, podDir, volume: driven, isReadOnly, group });
  if (spec.nfs) {
    const target = join(dirname(link), NFS_FOLDER, name);
    await mountNfs(spec.nfs, { target, options: mountOptionsOf(volume) });
    return target;
  }
  if (!spec.local) {
    const known = ["accessModes", "capacity", "claimRef", "nodeAffinity", "mountOptions"];
    const type = Object.keys(spec).find((key) => !known.includes(key) && hasObjectField(spec, key));
    throw new VolumeError(
      `persistentvolume "${name}" has type ${type ?? "none"}: this node has csi, hostPath, local and nfs`,
    );
  }
  const { path, fsType } = spec.local;
  const stats = statSync(path, { throwIfNoEntry: false });
  if (spec.volumeMode === "Block") {
    if (stats?.isBlockDevice()) return path;
    throw wrongPathError(name, path, "block device");
  }
  if (stats?.isBlockDevice()) {
    const target = join(dirname(link), DEVICES_FOLDER, name);
    const source = { volumeName: name, device: path, fsType, options: mountOptionsOf(volume) };
    await sources.mountDevice({ ...source, pod, target, isReadOnly, group });
    return target;
  }
  if (!stats?.isDirectory()) throw wrongPathError(name, path, "directory");
  applyFolderOptions(volume, link);
  // The volume's path may be a link, and applyFsGroup follows none.
  if (group && !isReadOnly && !isReadOnlyLink(link))
    applyFsGroup(realpathSync(path), { ...group, isReadOnly: false });
  return path;
}

/** Records `ro` for the mounts of containers. Throws `VolumeError` for other protections. */
function applyFolderOptions(volume: Stored<PersistentVolume>, link: string): void {
  const options = mountOptionsOf(volume).flatMap((one) =>
    one.split(",").map((word) => word.trim()),
  );
  const refused = options.find((option) => PROTECTIONS.test(option));
  if (refused !== undefined)
    throw new VolumeError(
      `persistentvolume "${volume.metadata.name}": this node cannot enforce "${refused}" for a folder: remove it from mountOptions, or use a block device`,
    );
  if (options.lastIndexOf("ro") > options.lastIndexOf("rw"))
    writeFileSync(readOnlyMarker(link), "");
  else rmSync(readOnlyMarker(link), { force: true });
}

function hasObjectField(spec: object, key: string): boolean {
  return typeof Object.entries(spec).find(([name]) => name === key)?.[1] === "object";
}

function wrongPathError(volume: string, path: string, expected: string): VolumeError {
  const message = `persistentvolume "${volume}": path "${path}" is not a ${expected}`;
  return new VolumeError(message, { details: { path, expected } });
}
