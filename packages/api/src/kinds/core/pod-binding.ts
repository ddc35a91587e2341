/** pods/binding: assigns a pending pod to a node, once. Writes the node's name and the condition together. */
import { badRequest, conflict } from "../../api-status.ts";
import type { Binding, Pod } from "../../gen/core-v1.ts";
import { dnsSubdomainErrors } from "../../meta/names.ts";
import type { KubeObject } from "../../resource.ts";
import type { Subresource } from "../kind-definition.ts";
import { withCondition } from "./pod-condition.ts";

export const BINDING: Subresource<Pod> = {
  name: "binding",
  group: "",
  version: "v1",
  kind: "Binding",
  verbs: ["create"],
  access: {
    type: "part",
    read: (pod) => pod,
    check: validateBinding,
    write: bindPod,
    rules: "none",
  },
};

function validateBinding(given: KubeObject): void {
  const { target } = given as Binding; // The body was decoded as this kind.
  if (target?.kind && target.kind !== "Node") {
    const supported = 'supported values: "Node", "<empty>"';
    throw badRequest(
      `target.kind: Unsupported value: ${JSON.stringify(target.kind)}: ${supported}`,
    );
  }
  if (!target?.name) throw badRequest("target.name: Required value");
  const [why] = dnsSubdomainErrors(target.name);
  if (why) throw badRequest(`target.name: Invalid value: ${JSON.stringify(target.name)}: ${why}`);
}

function bindPod(pod: Pod, given: KubeObject, { nowText }: { readonly nowText: string }): Pod {
  const why = whyNotBindable(pod);
  const { name = "", annotations, labels } = pod.metadata;
  if (why !== undefined)
    throw conflict({ group: "", resource: "pods/binding" }, name, `pod ${name} ${why}`);
  const binding = given as Binding; // The body was decoded as this kind.
  // The scheduler sends the pod's uid, so that a new pod with the same name is not bound by
  // mistake.
  const { resourceVersion, uid = pod.metadata.uid } = binding.metadata;
  const metadata = {
    ...pod.metadata,
    resourceVersion,
    uid,
    annotations: { ...annotations, ...binding.metadata.annotations },
    labels: { ...labels, ...binding.metadata.labels },
  };
  const { nominatedNodeName: _nominated, ...status } = pod.status ?? {};
  const spec = {
    ...pod.spec,
    containers: pod.spec?.containers ?? [],
    nodeName: binding.target.name,
  };
  return withCondition(
    { ...pod, metadata, spec, status },
    { type: "PodScheduled", status: "True" },
    nowText,
  );
}

/** The reason why the pod cannot be assigned to a node. Undefined if it can. */
function whyNotBindable({ metadata, spec }: Pod): string | undefined {
  if (metadata.deletionTimestamp !== undefined)
    return "is being deleted, cannot be assigned to a host";
  if (spec?.nodeName) return `is already assigned to node "${spec.nodeName}"`;
  if ((spec?.schedulingGates ?? []).length > 0) return "has non-empty .spec.schedulingGates";
  return undefined;
}
