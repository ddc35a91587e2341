/**
 * LimitPodHardAntiAffinityTopology limits required anti-affinity to single nodes, so that one pod
 * cannot keep other pods out of a whole zone. Changes nothing.
 */
import type { Pod } from "@sagong/api/gen/core-v1";
import type { AdmissionPlugin } from "./admission.ts";
import { admissionForbidden } from "./admission-forbidden.ts";

const HOSTNAME = "kubernetes.io/hostname";

export const LIMIT_POD_HARD_ANTI_AFFINITY_TOPOLOGY: AdmissionPlugin = {
  name: "LimitPodHardAntiAffinityTopology",
  operations: ["create", "update"],
  resources: ["pods"],
  validate: (request) => {
    const { spec } = request.object as Pod; // The plug-in runs only for this resource.
    const terms = spec?.affinity?.podAntiAffinity?.requiredDuringSchedulingIgnoredDuringExecution;
    const wide = terms?.find(({ topologyKey }) => topologyKey !== HOSTNAME);
    if (!wide) return;
    const why = `affinity.PodAntiAffinity.RequiredDuringScheduling has TopologyKey ${wide.topologyKey} but only key ${HOSTNAME} is allowed`;
    throw admissionForbidden(request, why);
  },
};
