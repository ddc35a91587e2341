/**
 * AlwaysPullImages forces pods to pull their images. Users then need pull permission even for an
 * image that is already on the node. Sets `imagePullPolicy` of containers.
 */
import type { Pod } from "@sagong/api/gen/core-v1";
import type { AdmissionPlugin } from "./admission.ts";

const pulling = <T extends object>(containers: readonly T[]): T[] =>
  containers.map((container) => ({ ...container, imagePullPolicy: "Always" }));

export const ALWAYS_PULL_IMAGES: AdmissionPlugin = {
  name: "AlwaysPullImages",
  operations: ["create", "update"],
  resources: ["pods"],
  subresources: ["ephemeralcontainers"],
  admit: ({ object }) => {
    const pod = object as Pod; // The plug-in runs only for this resource.
    if (!pod.spec) return pod;
    const { initContainers, ephemeralContainers, containers } = pod.spec;
    const spec = {
      ...pod.spec,
      containers: pulling(containers),
      ...(initContainers ? { initContainers: pulling(initContainers) } : {}),
      ...(ephemeralContainers ? { ephemeralContainers: pulling(ephemeralContainers) } : {}),
    };
    return { ...pod, spec };
  },
};
