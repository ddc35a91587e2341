/**
 * Command lines for a local cluster's components, in start order. Pure. The supervisor runs them as
 * processes, and single-process mode reads the same flags.
 */
import { join } from "node:path";
import { STORE_ROOT } from "@sagong/apiserver/storage";
import { urlHost } from "@sagong/base";
import { REVOCATIONS, STORE_CERTIFICATES } from "@sagong/client/pki";
import { type ClusterLayout, HOST, type MemberLayout, type NodeLayout } from "./layout.ts";
import { proxyHealthPortOf } from "./ports.ts";

export interface ComponentProcess {
  readonly name: string;
  /** Arguments of the `sagong` command. */
  readonly args: readonly string[];
  /** Flags for Node.js itself. The supervisor adds those of the heap. */
  readonly nodeFlags?: readonly string[];
  readonly logFile: string;
  readonly env?: Readonly<Record<string, string>>;
  /**
   * Other components that run in the same process, each with its own log. They stop after this
   * component. Sharing a process saves about 15 MB per component.
   */
  readonly beside?: readonly ComponentProcess[];
}

/**
 * Grace period for pods when the whole cluster stops. Must be shorter than a component's stop
 * timeout.
 */
export const POD_SHUTDOWN_MS = 8_000;

/**
 * Returns the cluster's processes. Components share a process only if they may restart together. An
 * upgrade stops controllers, scheduler, DNS and ingress gracefully. It kills node agents and the
 * service proxy instead, so that pods and kernel rules remain (machine/restart-parts.ts).
 */
export function processesOf(
  layout: ClusterLayout,
  /** Whether a component cannot share its process, for example because it needs namespaces. */
  isAlone: (name: string) => boolean = () => false,
): readonly ComponentProcess[] {
  const parts = componentsOf(layout);
  // If there are several nodes, each gets its own process, so that it can fail independently.
  const [node, ...otherNodes] = layout.nodes;
  const pairs = [
    ["controller-manager", "scheduler"],
    ["dns", "ingress"],
    ...(node && otherNodes.length === 0 ? [[node.name, "proxy"]] : []),
  ].filter((pair) => !pair.some(isAlone));
  return parts.flatMap((part) => {
    const pair = pairs.find((names) => names.includes(part.name));
    if (!pair) return [part];
    if (part.name !== pair[0]) return [];
    return [{ ...part, beside: parts.filter(({ name }) => name === pair[1]) }];
  });
}

/** All components, in start order. */
export function componentsOf(layout: ClusterLayout): readonly ComponentProcess[] {
  const part = (name: string, args: readonly string[]): ComponentProcess => ({
    name,
    args,
    logFile: join(layout.logDir, `${name}.log`),
  });
  const machineArgs = layout.machine === undefined ? [] : [`--node-name=${layout.machine}`];
  const members = layout.members.map((member) =>
    part(member.name, ["store", ...storeArgs(layout, member)]),
  );
  if (layout.isStoreOnly) return members;
  return [
    ...members,
    part("apiserver", [
      "apiserver",
      `--etcd-servers=${layout.members.map(({ secureClientUrl }) => secureClientUrl).join(",")}`,
      ...certificateArgs(layout, STORE_CERTIFICATES.apiServer, [
        "--etcd-cafile",
        "--etcd-certfile",
        "--etcd-keyfile",
      ]),
      ...serverAddressArgs(layout),
      `--secure-port=${layout.apiPort}`,
      ...(layout.extraApiPort === undefined ? [] : [`--extra-secure-port=${layout.extraApiPort}`]),
      `--object-port=${layout.objectPort}`,
      `--service-cluster-ip-range=${layout.serviceIps}`,
      `--cert-dir=${layout.pkiDir}`,
      ...(layout.certSans.length === 0 ? [] : [`--cert-extra-sans=${layout.certSans.join(",")}`]),
      `--kubeconfig=${localKubeconfig(layout)}`,
      ...(layout.machine === undefined ? [] : ["--share-keys"]),
      ...(layout.metricsFile === undefined ? [] : [`--metrics-file=${layout.metricsFile}`]),
      ...(layout.runtimeConfig === undefined ? [] : [`--runtime-config=${layout.runtimeConfig}`]),
      ...(layout.emulatedVersion === undefined
        ? []
        : [`--emulated-version=${layout.emulatedVersion}`]),
      ...(layout.historyMs === undefined ? [] : [`--history=${layout.historyMs}ms`]),
      `--experimental-transport=${layout.transport}`,
      ...layout.apiServerArgs,
    ]),
    ...(
      [
        ["controller-manager", layout.controllerManagerPort],
        ["scheduler", layout.schedulerPort],
      ] as const
    ).map(([name, port]) =>
      part(name, [
        name,
        `--kubeconfig=${componentKubeconfig(layout, name)}`,
        `--identity=${name}-${layout.machine ?? 1}`,
        `--bind-address=${layout.metricsHost}`,
        `--secure-port=${port}`,
        ...(name === "controller-manager" ? controllerArgs(layout) : []),
        ...(name === "scheduler" && layout.schedulerConfig !== undefined
          ? [`--config=${layout.schedulerConfig}`]
          : []),
      ]),
    ),
    part("dns", [
      "dns",
      `--kubeconfig=${componentKubeconfig(layout, "dns")}`,
      `--listen=${urlHost(layout.address)}:${layout.dnsPort}`,
      `--metrics-bind-address=${urlHost(layout.address)}:${layout.dnsMetricsPort}`,
      ...(layout.dnsServiceIp === undefined ? [] : [`--cluster-ip=${layout.dnsServiceIp}`]),
      ...machineArgs,
    ]),
    part("ingress", [
      "ingress",
      `--kubeconfig=${componentKubeconfig(layout, "ingress")}`,
      `--listen=${[...new Set([HOST, layout.address])].join(",")}`,
      `--http-port=${layout.ingressPorts.http}`,
      `--https-port=${layout.ingressPorts.https}`,
      ...(layout.publicHosts ? [`--public-listen=${layout.publicHosts.join(",")}`] : []),
      ...machineArgs,
    ]),
    ...(layout.proxyMode === "none" ? [] : [part("proxy", ["proxy", ...proxyArgs(layout)])]),
    ...layout.nodes.map((node) => part(node.name, ["node", ...nodeArgs(layout, node)])),
  ];
}

/** The flags of a component by name, without the dashes. A switch has the value `true`. */
export function componentFlags(
  layout: ClusterLayout,
  component: string,
): Readonly<Record<string, string>> {
  const part = componentsOf(layout).find(({ name }) => name === component);
  return Object.fromEntries(
    (part?.args ?? []).slice(1).map((arg) => {
      const [, name = "", , value = "true"] = /^--([^=]+)(=(.*))?$/s.exec(arg) ?? [];
      return [name, value];
    }),
  );
}

/**
 * Stop order, in groups. Pods stop while the API server can still store their status; the store
 * stops last.
 *
 * If other machines keep running, the controllers stop after the node, because they must remove the
 * node's pods from services.
 */
export function stopOrder(layout: ClusterLayout): readonly (readonly string[])[] {
  const nodes = layout.nodes.map(({ name }) => name);
  const controllers = ["ingress", "controller-manager", "scheduler"];
  return [
    ...(layout.machine === undefined ? [controllers, nodes] : [nodes, controllers]),
    ["dns", "proxy"],
    ["apiserver"],
    layout.members.map(({ name }) => name),
  ];
}

/**
 * Stop order for a restart that leaves the pods running. DNS and ingress serve from their caches, so
 * they stop last. Node agents and the proxy are missing, because they would remove pods and rules.
 */
export function restartOrder(layout: ClusterLayout): readonly (readonly string[])[] {
  return [
    ["controller-manager", "scheduler"],
    ["apiserver"],
    layout.members.map(({ name }) => name),
    ["dns", "ingress"],
  ];
}

/**
 * The election timeouts that k3s uses, five times etcd's defaults. Machines that also run pods are
 * sometimes slow, and an unnecessary election stops all writes. Leader leases last 15 s, which is
 * longer than an election takes.
 */
const ELECTION_ARGS = ["--heartbeat-interval=500", "--election-timeout=5000"] as const;

/**
 * Maximum operations per transaction, for `apply --atomic`. A chart has one or two hundred objects,
 * and each may need several keys.
 */
const MAX_TXN_OPS = 2_048;

/** The flags that the API server needs of every member. */
export const STORE_SETTINGS: readonly string[] = [
  `--max-txn-ops=${MAX_TXN_OPS}`,
  // Without checkpoints, each restart or new leader gives all events another hour.
  "--feature-gates=LeaseCheckpoint=true",
];

export function storeArgs(layout: ClusterLayout, member: MemberLayout): readonly string[] {
  const { clientUrl, secureClientUrl, outer } = member;
  const secureUrls = [secureClientUrl, ...(outer ? [outer.clientUrl] : [])];
  const hasTls = layout.isKept && !layout.isStoreOnly;
  return [
    `--name=${outer?.name ?? member.name}`,
    `--data-dir=${member.dataDir}`,
    `--listen-client-urls=${[clientUrl, ...(hasTls ? secureUrls : [])].join(",")}`,
    `--advertise-client-urls=${outer?.clientUrl ?? clientUrl}`,
    `--listen-peer-urls=${member.peerUrl}`,
    `--initial-advertise-peer-urls=${member.peerUrl}`,
    `--initial-cluster=${layout.initialCluster}`,
    // lost-members.ts decides whether a member of an existing cluster may start without its data.
    `--initial-cluster-state=${layout.hasRun ? "existing" : "new"}`,
    "--initial-cluster-token=sagong",
    // Without an API server, nobody else compacts.
    ...(layout.isStoreOnly ? ["--auto-compaction-retention=1h"] : STORE_SETTINGS),
    ...(outer ? [`--listen-metrics-urls=${outer.metricsUrl}`, ...ELECTION_ARGS] : []),
    ...(hasTls ? storeTlsArgs(layout) : []),
    `--experimental-transport=${layout.transport}`,
  ];
}

/**
 * In a multi-machine control plane, each machine runs a load balancer on its loopback address
 * (machine/run-machine.ts). The API server therefore listens on the machine's external address.
 */
function serverAddressArgs({ machine, podIps, address }: ClusterLayout): readonly string[] {
  if (machine !== undefined) return [`--bind-address=${address}`, `--object-address=${HOST}`];
  return [
    `--bind-address=${HOST}`,
    ...(podIps === undefined ? [] : [`--advertise-address=${address}`]),
  ];
}

/** Flags of the controller manager: certificates and keys for signing, and address ranges. */
function controllerArgs(layout: ClusterLayout): readonly string[] {
  const { pkiDir, proxyMode, loadBalancerIps } = layout;
  return [
    ...rangeArgs(layout),
    // Without a service proxy, load balancer addresses would not work.
    ...(proxyMode === "none" ? [] : [`--load-balancer-pool=${loadBalancerIps}`]),
    `--cluster-signing-cert-file=${join(pkiDir, "ca.crt")}`,
    `--cluster-signing-key-file=${join(pkiDir, "ca.key")}`,
    `--service-account-private-key-file=${join(pkiDir, "sa.key")}`,
  ];
}

/** Flags of the service proxy. One proxy serves all nodes of the machine. */
function proxyArgs(layout: ClusterLayout): readonly string[] {
  const healthPort = proxyHealthPortOf(layout);
  const health = healthPort === undefined ? "" : `${urlHost(layout.metricsHost)}:${healthPort}`;
  return [
    `--kubeconfig=${componentKubeconfig(layout, "proxy")}`,
    `--hostname-override=${proxyNode(layout)}`,
    ...(otherNodes(layout).length === 0 ? [] : [`--other-nodes=${otherNodes(layout).join(",")}`]),
    `--proxy-mode=${layout.proxyMode}`,
    `--nodeport-addresses=${nodePortAddresses(layout)}`,
    ...(layout.podIps === undefined ? [] : [`--cluster-cidr=${layout.podIps}`]),
    ...(serviceRangesToAdd(layout).length === 0
      ? []
      : [`--own-addresses=${serviceRangesToAdd(layout).join(",")}`]),
    `--table-name=${proxyTable(layout)}`,
    "--cleanup-on-exit",
    `--healthz-bind-address=${health}`,
    `--metrics-bind-address=${urlHost(layout.metricsHost)}:${layout.proxyPort}`,
  ];
}

export function proxyNode({ nodes }: ClusterLayout): string {
  return nodes[0]?.name ?? "node-1";
}

/** Returns the other nodes on the first node's machine. */
export function otherNodes({ nodes }: ClusterLayout): readonly string[] {
  return nodes.slice(1).map(({ name }) => name);
}

/**
 * Addresses on which node ports are open. If pods use the host network, node ports open only on
 * loopback, so other machines have no access.
 */
export function nodePortAddresses({ podIps }: ClusterLayout): string {
  return podIps === undefined ? "127.0.0.0/8,::1/128" : "0.0.0.0/0,::/0";
}

/** Ranges that the proxy must add to this machine. Not needed for loopback addresses, nor with nftables. */
export function serviceRangesToAdd(layout: ClusterLayout): readonly string[] {
  const { podIps, proxyMode, serviceIps, loadBalancerIps } = layout;
  if (podIps === undefined || proxyMode !== "userspace") return [];
  return [serviceIps, loadBalancerIps].flatMap((ranges) => ranges.split(","));
}

/**
 * Name of the nftables table. It contains the API port, so that several clusters on one machine
 * have separate tables.
 */
export function proxyTable({ apiPort }: ClusterLayout): string {
  return `sagong-${apiPort}`;
}

/**
 * Certificate flags of a store member: which clients and peers it trusts, and which may access the
 * control plane's keys.
 */
export function storeTlsArgs(layout: ClusterLayout): readonly string[] {
  const revocations = join(layout.storePkiDir, REVOCATIONS);
  const { member } = STORE_CERTIFICATES;
  return [
    ...certificateArgs(layout, member, ["--trusted-ca-file", "--cert-file", "--key-file"]),
    ...certificateArgs(layout, member, [
      "--peer-trusted-ca-file",
      "--peer-cert-file",
      "--peer-key-file",
    ]),
    // Removing a machine also revokes its certificates (machine/remove-machine.ts).
    ...(layout.machine === undefined
      ? []
      : [`--client-crl-file=${revocations}`, `--peer-crl-file=${revocations}`]),
    `--experimental-guarded-prefix=${STORE_ROOT}/`,
  ];
}

function certificateArgs(
  { storePkiDir }: ClusterLayout,
  name: string,
  [ca, cert, key]: readonly [ca: string, cert: string, key: string],
): readonly string[] {
  const path = (file: string): string => join(storePkiDir, file);
  return [
    `${ca}=${path("ca.crt")}`,
    `${cert}=${path(`${name}.crt`)}`,
    `${key}=${path(`${name}.key`)}`,
  ];
}

/**
 * Folder with the cluster's own CNI configuration. Other CNI configurations on the machine do not
 * contain the cluster's address ranges.
 */
export function cniConfDir({ dataDir }: NodeLayout): string {
  return join(dataDir, "cni");
}

function rangeArgs({ podIps, serviceIps }: ClusterLayout): readonly string[] {
  if (podIps === undefined) return [];
  const services = `--service-cluster-ip-range=${serviceIps}`;
  return ["--allocate-node-cidrs", `--cluster-cidr=${podIps}`, services];
}

function nodeArgs(layout: ClusterLayout, node: NodeLayout): readonly string[] {
  const {
    kind,
    endpoint,
    hostProcesses,
    keptLogBytes,
    registries: { mirrors = {}, insecure = [] } = {},
  } = layout.containerRuntime;
  return [
    `--node-name=${node.name}`,
    `--kubeconfig=${componentKubeconfig(layout, node.name)}`,
    `--data-dir=${node.dataDir}`,
    `--address=${layout.address}`,
    `--port=${node.port}`,
    ...(node.podCidr === undefined
      ? ["--network=pods", `--cni-conf-dir=${cniConfDir(node)}`]
      : [`--pod-cidr=${node.podCidr}`, ...(layout.refusesImages ? [] : ["--network=host"])]),
    ...(layout.podDns === undefined ? [] : [`--cluster-dns=${layout.podDns}`]),
    ...(layout.protection?.encrypt ? ["--encrypt"] : []),
    `--shutdown-grace-period=${POD_SHUTDOWN_MS}ms`,
    `--container-runtime=${kind}`,
    ...(hostProcesses === undefined ? [] : [`--host-processes=${hostProcesses}`]),
    ...(keptLogBytes === undefined ? [] : [`--kept-logs=${keptLogBytes}`]),
    ...(layout.historyMs === undefined ? [] : [`--history=${layout.historyMs}ms`]),
    ...(endpoint === undefined ? [] : [`--container-runtime-endpoint=${endpoint}`]),
    ...Object.entries(mirrors).flatMap(([registry, urls]) =>
      urls.map((url) => `--registry-mirror=${registry}=${url}`),
    ),
    ...insecure.map((host) => `--insecure-registry=${host}`),
  ];
}

/** Kubeconfig for this machine's own API server. `layout.kubeconfig` may lead to any API server that works. */
export function localKubeconfig(layout: ClusterLayout): string {
  return layout.machine === undefined
    ? layout.kubeconfig
    : componentKubeconfig(layout, "apiserver");
}

export function componentKubeconfig(layout: ClusterLayout, component: string): string {
  return join(layout.pkiDir, `${component}.kubeconfig`);
}
