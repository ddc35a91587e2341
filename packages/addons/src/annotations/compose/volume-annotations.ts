/** Annotations that set the initial files and the owners of a pod's volumes. Pure. */
import { parseIdOrName } from "./user-annotations.ts";

/**
 * Lists mount paths of the first container, such as `/data,/www`. New volumes at these paths start
 * with the image's files.
 */
export const COPY_FROM_IMAGE = "sagong.dev/copy-from-image";
/** If "true", the files in a `VOLUME` of the first container's image stay visible below a mount. */
export const IMAGE_VOLUMES = "sagong.dev/image-volumes";
/**
 * Names a hostPath volume that stores the first container's anonymous volumes for later pods: its
 * emptyDir volumes on disk, and each `VOLUME` of its image.
 */
export const ANONYMOUS_VOLUMES = "sagong.dev/anonymous-volumes";
/** Owners of the files in configMap and secret volumes, by volume name: `key=101:102`. */
export const VOLUME_OWNERS = "sagong.dev/volume-owners";

export interface FileOwner {
  readonly uid: number;
  readonly gid: number;
}

/** Returns the mount paths. A comma only separates paths if a slash follows it. */
export function parseCopyFromImage(text: string): readonly string[] {
  if (text.startsWith("/")) return text.split(/,\s*(?=\/)/);
  throw new Error(`${JSON.stringify(text)} is invalid, expected mount paths such as /data,/www`);
}

export function parseImageVolumes(text: string): boolean {
  if (text === "true" || text === "false") return text === "true";
  throw new Error(`${JSON.stringify(text)} is invalid, expected true or false`);
}

/** Throws an error that names the invalid entry. */
export function parseVolumeOwners(text: string): ReadonlyMap<string, FileOwner> {
  return new Map(
    text.split(",").map((entry) => {
      const [, name = "", ...ids] = /^([-a-z0-9]+)=(\d+):(\d+)$/.exec(entry.trim()) ?? [];
      const [uid, gid] = ids.map(parseIdOrName);
      if (typeof uid === "number" && typeof gid === "number") return [name, { uid, gid }];
      throw new Error(
        `${JSON.stringify(entry)} is invalid, expected VOLUME=UID:GID, such as key=101:102`,
      );
    }),
  );
}

export function volumeOwnersText(owners: ReadonlyMap<string, FileOwner>): string {
  return [...owners].map(([name, { uid, gid }]) => `${name}=${uid}:${gid}`).join(",");
}
