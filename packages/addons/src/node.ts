/** The add-ons of a node agent. */
import { LOADING_DUMP } from "@sagong/api/extensions";
import { hasPendingDump, type NodeAddOns } from "@sagong/node/for-add-ons";
import { openBackups } from "./backups/open-backups.ts";
import { DOCKER_RULES } from "./docker-pods/docker-rules.ts";
import { openSentImages } from "./sent-images/open-sent-images.ts";

/** This reason keeps clients away from a database that is still starting. */
const LOADING = { reason: LOADING_DUMP, message: "the restored dump is not loaded yet" };

export const NODE_ADD_ONS: NodeAddOns = {
  podRules: {
    ...DOCKER_RULES,
    whyUnready: (pod, podDir) => (hasPendingDump(pod, podDir) ? LOADING : undefined),
  },
  services: { "/backups": openBackups, "/images/ACTION": openSentImages },
};
