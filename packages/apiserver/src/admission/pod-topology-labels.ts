/**
 * PodTopologyLabels: copies the labels for zone and region from a node to its pods (KEP-4742).
 * Existing labels are kept.
 */
import { NODES } from "@sagong/api";
import type { Pod } from "@sagong/api/gen/core-v1";
import type { AdmissionPlugin } from "./admission.ts";

const KEYS = ["topology.kubernetes.io/region", "topology.kubernetes.io/zone"];

export const POD_TOPOLOGY_LABELS: AdmissionPlugin = {
  name: "PodTopologyLabels",
  operations: ["create", "update"],
  resources: ["pods"],
  subresources: ["binding"],
  admit: (request, reader) => {
    const [pod, before] = [request.object, request.before] as [Pod, Pod | undefined]; // The resource determines the type.
    const { nodeName: name } = pod.spec ?? {};
    if (!name || name === before?.spec?.nodeName) return pod;
    return reader.getCachedWithVersion(NODES, { name }).then((node) => {
      const { labels = {} } = node?.object?.metadata ?? {};
      const added = KEYS.flatMap((key) => (labels[key] === undefined ? [] : [[key, labels[key]]]));
      if (added.length === 0) return pod;
      const merged = { ...Object.fromEntries(added), ...pod.metadata.labels };
      return { ...pod, metadata: { ...pod.metadata, labels: merged } };
    });
  },
};
