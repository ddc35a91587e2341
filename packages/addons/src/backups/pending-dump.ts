/**
 * A restored dump waits in a file beside its empty volume until the pod's restore hook has read it.
 * The file survives a restart of the agent. While it exists, the pod is not ready and the volume is
 * not backed up.
 */
import { existsSync, readlinkSync } from "node:fs";
import type { Pod } from "@sagong/api/gen/core-v1";
import { volumeDir } from "@sagong/node/for-add-ons";
import { savedClaimsOf } from "../annotations/index.ts";

export function pendingDumpPath(volumeFolder: string): string {
  return `${volumeFolder}.pending-dump`;
}

export function hasPendingDump(pod: Pod, podDir: string): boolean {
  const claim = savedClaimsOf(pod).find(({ restore }) => restore !== undefined);
  const volume = claim && pod.spec?.volumes?.find(({ name }) => name === claim.volumeName);
  const link = volume && volumeDir({ podDir }, volume);
  return link !== undefined && existsSync(link) && existsSync(pendingDumpPath(readlinkSync(link)));
}
