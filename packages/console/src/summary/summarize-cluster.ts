/** Summarizes nodes, quotas, roles and their bindings. Pure. */
import type { Node, ResourceQuota } from "@sagong/api/gen/core-v1";
import type { Role, RoleBinding } from "@sagong/api/gen/rbac-v1";
import { usageText } from "../charts/chart-scale.ts";
import { code, factsOf, type KindSummary, link, tableOf } from "./summary-parts.ts";

export function summarizeNode({ spec, status }: Node): KindSummary {
  const { nodeInfo, addresses = [], capacity = {}, allocatable = {} } = status ?? {};
  const taints = (spec?.taints ?? []).map(({ key, value, effect }) => [code(key), value, effect]);
  const amounts = Object.entries(capacity).map(([name, all]) => [
    name,
    sizeText(allocatable[name]),
    sizeText(all),
  ]);
  return {
    facts: factsOf({
      "New pods": spec?.unschedulable ? { text: "Cordoned", state: "suspended" } : "Accepted",
      Address: addresses.filter(({ type }) => type.endsWith("IP")).map((one) => code(one.address)),
      "Pod addresses": spec?.podCIDRs?.map(code),
      System: [nodeInfo?.osImage, nodeInfo?.architecture].filter(Boolean).join(", "),
      Version: nodeInfo?.kubeletVersion,
    }),
    sections: [
      ...tableOf("Taints", ["Key", "Value", "Effect"], taints),
      ...tableOf("Capacity", ["Resource", "For pods", "In total"], amounts),
    ],
  };
}

/** Nodes report sizes such as `24681188Ki`. Other quantities stay as they are. */
function sizeText(quantity: string | undefined): string | undefined {
  const [, kibibytes] = /^(\d+)Ki$/.exec(quantity ?? "") ?? [];
  return kibibytes === undefined ? quantity : usageText("memory", Number(kibibytes) * 1_024);
}

export function summarizeQuota({ spec, status }: ResourceQuota): KindSummary {
  const rows = Object.entries(spec?.hard ?? {}).map(([name, limit]) => [
    name,
    status?.used?.[name],
    limit,
  ]);
  return {
    facts: factsOf({ Scopes: spec?.scopes }),
    sections: tableOf("Limits", ["Resource", "Used", "Limit"], rows),
  };
}

/** Also for cluster roles. */
export function summarizeRole({ rules }: Role): KindSummary {
  const rows = (rules ?? []).map(
    ({ verbs, resources, nonResourceURLs, apiGroups, resourceNames }) => [
      (resources ?? nonResourceURLs)?.join(", "),
      apiGroups?.map((group) => group || "core").join(", "),
      resourceNames?.join(", "),
      verbs?.join(", "),
    ],
  );
  return { facts: [], sections: tableOf("Rules", ["Resources", "Groups", "Names", "Verbs"], rows) };
}

/** Also for cluster role bindings. */
export function summarizeBinding(binding: RoleBinding): KindSummary {
  const { roleRef, subjects = [] } = binding;
  const rows = subjects.map(({ kind, name, namespace = binding.metadata.namespace }) =>
    kind === "ServiceAccount"
      ? [kind, link("serviceaccounts", name, { metadata: { namespace } }), namespace]
      : [kind, name, ""],
  );
  const role =
    roleRef.kind === "Role"
      ? link("roles.rbac.authorization.k8s.io", roleRef.name, binding)
      : link("clusterroles.rbac.authorization.k8s.io", roleRef.name);
  return {
    facts: factsOf({ [roleRef.kind]: role }),
    sections: tableOf("Subjects", ["Kind", "Name", "Namespace"], rows),
  };
}
