/** Docker's rules for the pods that ask for them in their annotations, as those of Compose do. */
import { type PodRules, UpgradeError } from "@sagong/node/for-add-ons";
import {
  annotatedHostname,
  EXEC_AS,
  HEALTH_CONDITION,
  HOST_GATEWAY,
  HOSTNAME,
  NAMES,
  parseHostGateway,
  PEERS_SUBDOMAIN,
  restartPolicyOf,
} from "../annotations/index.ts";
import { startDockerChecks } from "./container-checks.ts";
import { dockerSettingsOf } from "./container-settings.ts";
import { dockerRestartsOf } from "./docker-restart.ts";
import { fileOwnerOf } from "./file-owner.ts";

export const DOCKER_RULES: Omit<PodRules, "whyUnready"> = {
  restartsOf: dockerRestartsOf,
  settingsOf: dockerSettingsOf,
  fileOwnerOf,
  startChecks: startDockerChecks,
  conditionTypes: [HEALTH_CONDITION],
  namesOf: (pod, { hostIp, names }) => {
    const { uid, annotations = {} } = pod.metadata;
    const hostnames = parseHostGateway(annotations[HOST_GATEWAY] ?? "");
    const hasPeers = annotations[NAMES] !== undefined;
    return {
      hostname: annotatedHostname(pod),
      hostAliases: hostnames.length > 0 ? [{ ip: hostIp, hostnames }] : [],
      // This domain tells the cluster's DNS which pod is asking, even if a proxy hides the pod's address.
      searches: hasPeers ? [`${uid}.${PEERS_SUBDOMAIN}.${names.domain}`] : [],
      hasDockerDns: hasPeers,
      fields: [NAMES, HOSTNAME, HOST_GATEWAY].filter((key) => annotations[key]),
    };
  },
  execUserOf: (pod, word) => {
    if (!word.startsWith(EXEC_AS)) return undefined;
    if (restartPolicyOf(pod)) return word.slice(EXEC_AS.length);
    throw new UpgradeError(403, "--user expects the container of a Compose service");
  },
};
