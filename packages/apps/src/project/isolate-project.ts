/**
 * Keeps the pods of other projects in the same cluster away from a Compose project. Pure.
 *
 * A policy can only allow, so the project lets in its own pods and every address that is no pod's.
 * Visitors have such addresses, and so do the ingress and the nodes, which are programs of the servers.
 */
import type { KubeObject, Stored } from "@sagong/api";
import type { Node } from "@sagong/api/gen/core-v1";
import type { NetworkPolicy, NetworkPolicyPeer } from "@sagong/api/gen/networking-v1";
import { agentAddress } from "@sagong/client/agent";
import type { Manifest } from "@sagong/client/objects";
import { CommandError } from "@sagong/client/session";
import type { Remark, Workload } from "@sagong/compose";
import { podNetwork } from "@sagong/orchestrator/parts";
import type { DevProject } from "./load-project.ts";

export interface IsolationPlace {
  /** Objects of the current release. Undefined for a new project. */
  readonly live: readonly KubeObject[] | undefined;
  /** The ranges of all pod addresses. Undefined for a cluster whose network and ingress are unknown. */
  readonly podRanges: readonly string[] | undefined;
  /** Labels of the project's pods. Default: all pods of the namespace belong to it. */
  readonly podLabels?: Readonly<Record<string, string>>;
}

type PolicySpec = NonNullable<NetworkPolicy["spec"]>;

/** The names of Compose services have no dots. */
const POLICY = "sagong.project";
const NODE_RANGES_MAX = 256;
const PATH = "x-isolated";

export const SERVER_POD_RANGES: readonly string[] = (podNetwork(0).podIps ?? "").split(",");

/** Undefined unless all nodes are Sagong's, and have pod networks. Each such cluster has a /16 and a /48. */
export function podRangesOf(nodes: readonly Stored<Node>[]): readonly string[] | undefined {
  const [octet, ...others] = new Set(
    nodes.map((node) =>
      agentAddress(node)?.isKubelet === false
        ? /^10\.(\d+)\./.exec(node.spec?.podCIDR ?? "")?.[1]
        : undefined,
    ),
  );
  if (octet === undefined || others.length > 0) return undefined;
  return [`10.${octet}.0.0/16`, `fd00:${octet}::/48`];
}

export function isolateProject(project: DevProject, place: IsolationPlace): DevProject {
  const { workloads, manifests, warnings, isIsolated } = project;
  const [first] = manifests;
  if (isIsolated === false || !first || !workloads.some(({ network }) => network)) return project;
  const withRemark = (text: string, isLoss: boolean): readonly Remark[] => [
    ...warnings,
    { path: PATH, text, isLoss },
  ];
  // A member of a team may not list nodes, and must not open the project.
  const { podRanges = releasedRanges(place.live ?? []) } = place;
  if (!podRanges) {
    const text = "this cluster's pod network is unknown, so other projects can reach this one";
    if (isIsolated)
      throw new CommandError(
        `${PATH} is true, but ${text}: remove the key, and apply a NetworkPolicy of your own`,
      );
    return { ...project, warnings: withRemark(text, false) };
  }
  const own = manifests.map((one) => ({ ...one, object: withoutOtherNamespaces(one.object) }));
  const added = [
    projectPolicy(own.map(({ object }) => object).filter(isPolicy), workloads, {
      ...place,
      podRanges,
    }),
    ...workloads.flatMap((workload) => publishedPolicy(workload, workloads)),
  ];
  return {
    ...project,
    manifests: [...own, ...added.map((object) => toManifest(object, first))],
    warnings: withRemark(
      "other projects reach only this one's domains and published ports: false lets them in",
      false,
    ),
  };
}

/** `origin` is a manifest from the same file. */
export function toManifest(object: NetworkPolicy, origin: Manifest): Manifest {
  return { ...origin, apiVersion: "networking.k8s.io/v1", kind: "NetworkPolicy", object };
}

const isPolicy = (object: KubeObject): object is NetworkPolicy => object.kind === "NetworkPolicy";

function releasedRanges(live: readonly KubeObject[]): readonly string[] | undefined {
  const policy = live.filter(isPolicy).find(({ metadata }) => metadata.name === POLICY);
  return policy?.spec?.ingress?.[0]?.from?.flatMap(({ ipBlock }) => ipBlock?.except ?? []);
}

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
  { podRanges, podLabels }: IsolationPlace & { readonly podRanges: readonly string[] },
): NetworkPolicy {
  const matchExpressions = others
    .filter(({ spec }) => spec?.policyTypes?.includes("Ingress"))
    .flatMap(({ spec }) => Object.entries(spec?.podSelector?.matchLabels ?? {}))
    .map(([key, value]) => ({ key, operator: "NotIn", values: [value] }));
  const outside = podRanges.map((range) => ({
    ipBlock: { cidr: range.includes(":") ? "::/0" : "0.0.0.0/0", except: [range] },
  }));
  const hasHostService = workloads.some(({ network }) => network?.pod.hostNetwork);
  return policyOf(POLICY, {
    podSelector: {
      ...(podLabels && { matchLabels: podLabels }),
      ...(matchExpressions.length > 0 && { matchExpressions }),
    },
    ingress: [
      { from: [{ podSelector: {} }, ...outside, ...(hasHostService ? tunnelEnds(podRanges) : [])] },
    ],
  });
}

/**
 * A service in a server's network reaches the names of others from the first address of that
 * server's pod range. The list has all possible ranges, so that it holds for later servers too.
 */
function tunnelEnds([range = ""]: readonly string[]): readonly NetworkPolicyPeer[] {
  const start = range.split(".", 2).join(".");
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

export function policyOf(name: string, spec: PolicySpec): NetworkPolicy {
  return {
    apiVersion: "networking.k8s.io/v1",
    kind: "NetworkPolicy",
    metadata: { name },
    spec: { ...spec, policyTypes: ["Ingress"] },
  };
}
