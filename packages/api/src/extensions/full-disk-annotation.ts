/** The annotation for pods that a full disk evicts only if that frees much space. Pure. */
import type { Pod } from "../gen/core-v1.ts";

export const STAYS_ON_FULL_DISK = "sagong.dev/stays-on-full-disk";

export function staysOnFullDisk({ metadata }: Pick<Pod, "metadata">): boolean {
  return metadata.annotations?.[STAYS_ON_FULL_DISK] === "true";
}
