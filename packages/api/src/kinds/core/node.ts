/** Nodes. The node agent writes a node's status and labels, and the scheduler reads them. */
import type { Node } from "../../gen/core-v1.ts";
import { NODES } from "../../resources.ts";
import { rangeWarnings } from "../../types/address-warnings.ts";
import { syncSingularAndPlural } from "../../types/singular-and-plural-fields.ts";
import { AGE, column, listText, NAME, wideColumn } from "../columns.ts";
import type { Column, KindDefinition } from "../kind-definition.ts";
import { METADATA_ONLY, specAndStatusStrategy } from "../strategies.ts";
import { proxySubresource, statusSubresource } from "../subresources.ts";
import { COLLECTION_VERBS } from "../verbs.ts";
import { validateNode, validateNodeStatus, validateNodeUpdate } from "./node-rules.ts";

/** Node roles come from labels. Each role has its own label, or is the value of a legacy label. */
const ROLE = "node-role.kubernetes.io/";
const OLD_ROLE = "kubernetes.io/role";

export const NODE: KindDefinition<Node> = {
  ...NODES,
  singular: "node",
  shortNames: ["no"],
  categories: [],
  verbs: COLLECTION_VERBS,
  subresources: [proxySubresource(NODES), statusSubresource(NODES)],
  storage: { folder: "minions" },
  defaults: applyNodeDefaults,
  // A new node keeps its status, because the agent sends the status when it registers the node.
  strategy: { ...specAndStatusStrategy<Node>(), prepareCreate: (node) => node },
  rules: {
    ...METADATA_ONLY,
    always: validateNode,
    update: validateNodeUpdate,
    status: (node, _before, errors) => validateNodeStatus(node, errors),
  },
  warnings: ({ spec: { configSource, externalID, podCIDRs = [] } = {} }) => [
    ...(configSource ? ["spec.configSource: the feature is removed"] : []),
    ...(externalID
      ? ["spec.externalID: this field is deprecated, and is unused by Kubernetes"]
      : []),
    ...podCIDRs.flatMap((range, i) => rangeWarnings(range, `spec.podCIDRs[${i}]`)),
  ],
  columns: [
    NAME,
    column("Status", statusText),
    column("Roles", rolesText),
    AGE,
    column("Version", (node) => node.status?.nodeInfo?.kubeletVersion ?? ""),
    addressColumn("Internal-IP", "InternalIP"),
    addressColumn("External-IP", "ExternalIP"),
    wideColumn("OS-Image", (node) => node.status?.nodeInfo?.osImage ?? "<unknown>"),
    wideColumn("Kernel-Version", (node) => {
      const { kernelVersion, architecture } = node.status?.nodeInfo ?? {};
      return `${kernelVersion || "<unknown>"}${architecture ? ` (${architecture})` : ""}`;
    }),
    wideColumn(
      "Container-Runtime",
      (node) => node.status?.nodeInfo?.containerRuntimeVersion ?? "<unknown>",
    ),
  ],
  selectableFields: [
    { name: "spec.unschedulable", read: ({ spec }) => String(spec?.unschedulable ?? false) },
  ],
};

function applyNodeDefaults(node: Node): Node {
  const { capacity, allocatable } = node.status ?? {};
  const { podCIDR, podCIDRs } = node.spec ?? {};
  const networks = syncSingularAndPlural(podCIDR, podCIDRs);
  const isSame = networks.first === podCIDR && networks.all === podCIDRs;
  const complete = isSame
    ? node
    : { ...node, spec: { ...node.spec, podCIDR: networks.first, podCIDRs: networks.all } };
  // By default the whole capacity is allocatable.
  if (!capacity || allocatable) return complete;
  return { ...complete, status: { ...complete.status, allocatable: capacity } };
}

function statusText(node: Node): string {
  const ready = node.status?.conditions?.find(({ type }) => type === "Ready")?.status;
  const states = [ready === "True" ? "Ready" : ready === undefined ? "Unknown" : "NotReady"];
  if (node.spec?.unschedulable) states.push("SchedulingDisabled");
  return states.join(",");
}

function rolesText({ metadata }: Node): string {
  const roles = Object.entries(metadata.labels ?? {}).map(([key, value]) => {
    if (key === OLD_ROLE) return value;
    return key.startsWith(ROLE) ? key.slice(ROLE.length) : "";
  });
  return listText([...new Set(roles)].filter(Boolean).toSorted());
}

function addressColumn(name: string, kind: string): Column<Node> {
  return wideColumn(
    name,
    (node) => node.status?.addresses?.find(({ type }) => type === kind)?.address ?? "<none>",
  );
}
