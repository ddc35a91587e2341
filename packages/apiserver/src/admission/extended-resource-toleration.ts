/**
 * ExtendedResourceToleration adds tolerations, so that pods that request a device can run on nodes
 * reserved for that device.
 */
import { mergeTolerations } from "@sagong/api";
import type { Pod } from "@sagong/api/gen/core-v1";
import { isExtendedResource } from "@sagong/api/types";
import type { AdmissionPlugin } from "./admission.ts";

export const EXTENDED_RESOURCE_TOLERATION: AdmissionPlugin = {
  name: "ExtendedResourceToleration",
  operations: ["create", "update"],
  resources: ["pods"],
  admit: ({ object }) => {
    const pod = object as Pod; // The plug-in runs only for this resource.
    if (!pod.spec) return pod;
    const { initContainers = [], containers } = pod.spec;
    const asked = [...containers, ...initContainers].flatMap(({ resources }) =>
      Object.keys(resources?.requests ?? {}).filter(isExtendedResource),
    );
    if (asked.length === 0) return pod;
    const added = [...new Set(asked)]
      .toSorted()
      .map((key) => ({ key, operator: "Exists", effect: "NoSchedule" }));
    const tolerations = mergeTolerations(pod.spec.tolerations ?? [], added);
    return { ...pod, spec: { ...pod.spec, tolerations } };
  },
};
