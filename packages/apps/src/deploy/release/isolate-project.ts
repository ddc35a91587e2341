/**
 * Keeps the pods of other projects on the same servers away from a Compose project. Pure.
 *
 * A policy can only allow, so the project lets in its own pods and every address that is no pod's.
 * Visitors have such addresses, and so do the ingress and the nodes, which are programs of the servers.
 */
import type { KubeObject } from "@sagong/api";
import type { NetworkPolicy, NetworkPolicyPeer } from "@sagong/api/gen/networking-v1";
import type { Remark, Workload } from "@sagong/compose";
import { podNetwork } from "@sagong/orchestrator/parts";
import type { DevProject } from "../../project/load-project.js";

export interface IsolationPlace {
  /** Objects of the current release. Undefined for a new project. */
  readonly live: readonly KubeObject[] | undefined;
  /** False for the cluster of a kubeconfig, whose pod addresses and ingress are unknown. */
  readonly hasServers: boolean;
}

type PolicySpec = NonNullable<NetworkPolicy["spec"]>;

/** The names of Compose services have no dots. */
const POLICY = "sagong.project";
const POD_RANGES = (podNetwork(0).podIps ?? "").split(",");
const NODE_RANGES_MAX = 256;
const PATH = "x-isolated";

/** Without `x-isolated`, a project stays as its current release is, and a new one is isolated. */
export function isolateProject(
  project: DevProject,
  { live, hasServers }: IsolationPlace,
): DevProject {
  const { workloads, manifests, warnings } = project;
  const wasIsolated = live?.some((one) => isPolicy(one) && one.metadata.name === POLICY);
  const isWanted = project.isIsolated ?? wasIsolated ?? hasServers;
  const [first] = manifests;
  if (!isWanted || !first || !workloads.some(({ network }) => network)) return project;
  const withRemark = (text: string, isLoss: boolean): readonly Remark[] => [
    ...warnings,
    { path: PATH, text, isLoss },
  ];
  if (!hasServers && !wasIsolated)
    return { ...project, warnings: withRemark("has no effect without servers", true) };
  const own = manifests.map((one) => ({ ...one, object: withoutOtherNamespaces(one.object) }));
  const added = [
    projectPolicy(own.map(({ object }) => object).filter(isPolicy), workloads),
    ...workloads.flatMap((workload) => publishedPolicy(workload, workloads)),
  ];
  return {
    ...project,
    manifests: [...own, ...added.map((object) => ({ ...first, object }))],
    warnings: withRemark("other projects reach only this one's domains and published ports", false),
  };
}

const isPolicy = (object: KubeObject): object is NetworkPolicy => object.kind === "NetworkPolicy";

/** The policy that separates a service from other Compose networks lets all namespaces in. */
function withoutOtherNamespaces(object: KubeObject): KubeObject {
  if (!isPolicy(object) || !object.spec?.ingress) return object;
  const ingress = object.spec.ingress.map((rule) =>
    rule.from
      ? { ...rule, from: rule.from.map(({ namespaceSelector: _all, ...peer }) => peer) }
      : rule,
  );
  const policy: NetworkPolicy = { ...object, spec: { ...object.spec, ingress } };
  return policy;
}

/** Policies add up, so this one must not select the services that have stricter ones. */
function projectPolicy(
  others: readonly NetworkPolicy[],
  workloads: readonly Workload[],
): NetworkPolicy {
  const matchExpressions = others
    .filter(({ spec }) => spec?.policyTypes?.includes("Ingress"))
    .flatMap(({ spec }) => Object.entries(spec?.podSelector?.matchLabels ?? {}))
    .map(([key, value]) => ({ key, operator: "NotIn", values: [value] }));
  const outside = POD_RANGES.map((range) => ({
    ipBlock: { cidr: range.includes(":") ? "::/0" : "0.0.0.0/0", except: [range] },
  }));
  const hasHostService = workloads.some(({ network }) => network?.pod.hostNetwork);
  return policyOf(POLICY, {
    podSelector: matchExpressions.length > 0 ? { matchExpressions } : {},
    ingress: [{ from: [{ podSelector: {} }, ...outside, ...(hasHostService ? tunnelEnds() : [])] }],
  });
}

/**
 * A service in a server's network reaches the names of others from the first address of that
 * server's pod range. The list has all possible ranges, so that it holds for later servers too.
 */
function tunnelEnds(): readonly NetworkPolicyPeer[] {
  const start = (POD_RANGES[0] ?? "").split(".", 2).join(".");
  return Array.from({ length: NODE_RANGES_MAX }, (_unused, at) => ({
    ipBlock: { cidr: `${start}.${at}.0/32` },
  }));
}

/** A pod on the same server keeps its own address when it calls a published port. */
function publishedPolicy(
  { name, ports }: Workload,
  workloads: readonly Workload[],
): readonly NetworkPolicy[] {
  const open = ports
    .filter(({ hostPort }) => hostPort !== undefined)
    .map(({ number, protocol }) => ({ port: number, protocol }));
  if (open.length === 0) return [];
  // Services in one network share an address, and the youngest pod decides on its policies.
  const values = workloads.filter((one) => networkOwnerOf(one) === name).map((one) => one.name);
  const podSelector = { matchExpressions: [{ key: "app", operator: "In", values }] };
  return [policyOf(`sagong.published.${name}`, { podSelector, ingress: [{ ports: open }] })];
}

function networkOwnerOf({ name, network }: Workload): string {
  const [term] =
    network?.pod.affinity?.podAffinity?.requiredDuringSchedulingIgnoredDuringExecution ?? [];
  return term?.labelSelector?.matchLabels?.["app"] ?? name;
}

function policyOf(name: string, spec: PolicySpec): NetworkPolicy {
  return {
    apiVersion: "networking.k8s.io/v1",
    kind: "NetworkPolicy",
    metadata: { name },
    spec: { ...spec, policyTypes: ["Ingress"] },
  };
}
