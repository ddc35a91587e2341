/**
 * Labels for sandboxes and containers in the runtime. They match the kubelet's labels, so that
 * crictl shows the pod.
 */
import type { KeyValue } from "@sagong/api/gen/grpc/cri";
import { keyValues } from "./key-values.ts";

export const UID_LABEL = "io.kubernetes.pod.uid";
/** Several agents may share a runtime. The value is the path of the agent's folder. */
const AGENT_LABEL = "sagong.dev/agent";

export interface LabelledPod {
  readonly namespace: string;
  readonly name: string;
  readonly uid: string;
}

export function podLabels(
  { namespace, name, uid }: LabelledPod,
  { agent, container }: { readonly agent: string; readonly container?: string },
): readonly KeyValue[] {
  return keyValues({
    "io.kubernetes.pod.namespace": namespace,
    "io.kubernetes.pod.name": name,
    [UID_LABEL]: uid,
    ...(container === undefined ? {} : { "io.kubernetes.container.name": container }),
    [AGENT_LABEL]: agent,
  });
}

/** Selects everything that this agent has created. */
export function agentLabelSelector(agent: string): readonly KeyValue[] {
  return keyValues({ [AGENT_LABEL]: agent });
}
