/**
 * Builds the request that checks whether Pod Security allows host processes in a namespace, and
 * parses the result. Pure.
 *
 * A node may not read namespaces, and no client can read the cluster's default level. But every
 * node may create mirror pods, even on kube-apiserver. The node therefore sends a dry run for a
 * mirror pod that violates "baseline". The author of the real pod cannot make this mirror pod
 * comply.
 */
import { isApiError } from "@sagong/api";
import { HOST_PROCESS_CHECK } from "@sagong/api/extensions";
import type { Node, Pod } from "@sagong/api/gen/core-v1";
import { MIRROR_ANNOTATION } from "@sagong/api/types";

export function buildDryRunPod({ metadata, spec }: Pod, node: Node): Pod {
  const { name = "", uid = "" } = node.metadata;
  const { containers = [], runtimeClassName } = spec ?? {};
  return {
    metadata: {
      namespace: metadata.namespace ?? "",
      generateName: HOST_PROCESS_CHECK,
      annotations: { [MIRROR_ANNOTATION]: "check" },
      ownerReferences: [{ apiVersion: "v1", kind: "Node", name, uid, controller: true }],
    },
    spec: {
      nodeName: name,
      hostPID: true,
      // The cluster's administrator can exempt a class from Pod Security.
      ...(runtimeClassName ? { runtimeClassName } : {}),
      // Limit ranges are checked before Pod Security, and have accepted these amounts.
      containers: containers.map(({ resources: { limits = {}, requests = {} } = {} }, i) => ({
        name: `c${i}`,
        image: "host",
        resources: { limits, requests },
      })),
    },
  };
}

const REFUSED = String.raw`^pods "${HOST_PROCESS_CHECK}\w*" is forbidden: `;
const VIOLATION = new RegExp(String.raw`${REFUSED}violates PodSecurity "(\w+):`);
/**
 * Matches errors of admission plug-ins that run after Pod Security. Such an error means that Pod
 * Security accepted the pod.
 */
const LATER = new RegExp(
  `${REFUSED}(?:(?:exceeded|failed|status unknown for) quota: |ValidatingAdmissionPolicy ')`,
);

/**
 * Reads the namespace's enforced level from the dry run's error. Returns undefined if the error
 * names no level.
 */
export function enforcedLevelOf(error: unknown): string | undefined {
  if (!isApiError(error)) return undefined;
  return LATER.test(error.message) ? "privileged" : VIOLATION.exec(error.message)?.[1];
}
