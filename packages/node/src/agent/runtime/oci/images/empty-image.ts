/** An image without files, for the agent's own containers. They get their program from mounts. */
import { mkdirSync } from "node:fs";
import { join } from "node:path";
import type { PreparedImage } from "./oci-images.ts";

/** The image's id. No pod can refer to this image, because all other image ids are digests. */
export const EMPTY_IMAGE = "empty";

/** Creates the image's only layer below the runtime's folder. */
export function prepareEmptyImage(
  rootDir: string,
): Pick<PreparedImage, "config" | "layers" | "ref"> {
  const layer = join(rootDir, "empty-layer");
  mkdirSync(layer, { recursive: true, mode: 0o755 });
  const rootfs = { type: "layers", diff_ids: [] } as const;
  return { config: { os: "linux", architecture: "", rootfs }, layers: [layer], ref: EMPTY_IMAGE };
}
