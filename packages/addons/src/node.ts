/** The add-ons of a node agent. */
import { rmSync } from "node:fs";
import type { NodeAddOns } from "@sagong/node/for-add-ons";
import { LOADING_DUMP } from "./annotations/index.ts";
import { openBackups } from "./backups/open-backups.ts";
import { hasPendingDump, pendingDumpPath } from "./backups/pending-dump.ts";
import { DOCKER_RULES } from "./docker-pods/docker-rules.ts";
import { openSentImages } from "./sent-images/open-sent-images.ts";

/** This reason keeps clients away from a database that is still starting. */
const LOADING = { reason: LOADING_DUMP, message: "the restored dump is not loaded yet" };

export const NODE_ADD_ONS: NodeAddOns = {
  podRules: {
    ...DOCKER_RULES,
    whyUnready: (pod, podDir) => (hasPendingDump(pod, podDir) ? LOADING : undefined),
    adviseOnMissingFiles: ({ name, namespace }) =>
      `restore them, or give them up with sagong backup start-empty ${name} -n ${namespace}`,
  },
  onVolumeRemoved: (folder) => rmSync(pendingDumpPath(folder), { force: true }),
  services: { "/backups": openBackups, "/images/ACTION": openSentImages },
};
