/** Pods for which there is no node. Only node-1 has no taint. */
import type { Failure } from "../support/failure.ts";
import { deployment } from "../support/manifests.ts";
import { isUnschedulable } from "../support/symptoms.ts";

const ASSIGNING = "https://kubernetes.io/docs/concepts/scheduling-eviction/assign-pod-node/";

export const SCHEDULING_FAILURES: readonly Failure[] = [
  {
    name: "units",
    title: "the CPU request lacks its unit",
    source: "https://kubernetes.io/docs/concepts/configuration/manage-resources-containers/",
    plant: (site) => {
      const resources = { requests: { cpu: site.pick("250", "250m") } };
      return site.apply(deployment("web", { container: { resources } }));
    },
    symptom: isUnschedulable,
    subject: "deployment/web",
    cause: [/cpu/i, /\b250\b/],
  },
  {
    name: "placement",
    title: "no node has the label of the nodeSelector",
    source: ASSIGNING,
    plant: (site) =>
      site.apply(deployment("web", { pod: { nodeSelector: { disk: site.pick("nvme", "ssd") } } })),
    symptom: isUnschedulable,
    subject: "deployment/web",
    cause: [/disk\W+nvme/],
  },
  {
    name: "pool",
    title: "the chosen nodes have a taint that the pod does not tolerate",
    source: "https://kubernetes.io/docs/concepts/scheduling-eviction/taint-and-toleration/",
    plant: (site) => {
      const tolerations = site.pick([], [{ key: "dedicated", value: "batch" }]);
      return site.apply(
        deployment("web", { pod: { nodeSelector: { pool: "batch" }, tolerations } }),
      );
    },
    symptom: isUnschedulable,
    subject: "deployment/web",
    cause: [/taint/i, /dedicated\W+batch/],
  },
  {
    name: "spread",
    title: "anti-affinity needs more nodes than there are",
    source: ASSIGNING,
    plant: (site) => {
      const term = {
        labelSelector: { matchLabels: { app: "web" } },
        topologyKey: "kubernetes.io/hostname",
      };
      const podAntiAffinity = { requiredDuringSchedulingIgnoredDuringExecution: [term] };
      return site.apply(
        deployment("web", { replicas: site.pick(2, 1), pod: { affinity: { podAntiAffinity } } }),
      );
    },
    symptom: isUnschedulable,
    subject: "deployment/web",
    cause: [/anti-?affinity/i],
  },
];
