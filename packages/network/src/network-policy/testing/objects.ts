/** Creates API objects with the fields that matter for policies. */
import type { Namespace, Pod } from "@sagong/api/gen/core-v1";
import type { NetworkPolicy, NetworkPolicySpec } from "@sagong/api/gen/networking-v1";
import { NETWORK_POLICY } from "@sagong/api/kinds";
import type { Labels } from "@sagong/api/selectors";

export interface PodParts {
  readonly addresses: readonly string[];
  /** Labels of the pod. Default: the label `pod` with the pod's name. */
  readonly labels?: Labels;
  readonly ports?:
    | readonly {
        readonly name?: string;
        readonly containerPort: number;
        readonly protocol?: string;
      }[]
    | undefined;
}

/** Creates a pod. `key`: `namespace/name`. */
export function podObject(key: string, { addresses, labels, ports = [] }: PodParts): Pod {
  const [namespace = "", name = ""] = key.split("/");
  return {
    metadata: { namespace, name, uid: key, labels: labels ?? { pod: name } },
    spec: { containers: [{ name: "main", ports }] },
    status: { phase: "Running", podIPs: addresses.map((ip) => ({ ip })) },
  };
}

/** Creates a namespace with the label `ns`, which contains its name. */
export function namespaceObject(name: string): Namespace {
  return { metadata: { name, labels: { ns: name } } };
}

export function policyObject(key: string, spec: NetworkPolicySpec): NetworkPolicy {
  const [namespace = "", name = ""] = key.split("/");
  const policy: NetworkPolicy = { metadata: { namespace, name }, spec };
  return NETWORK_POLICY.defaults?.(policy) ?? policy;
}
