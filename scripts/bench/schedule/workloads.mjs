// @ts-check
/**
 * Workloads of `npm run bench -- schedule`: the shapes and sizes of kube-scheduler's own benchmark
 * (test/integration/scheduler_perf). `target` contains that benchmark's published minimum rates,
 * unless Sagong's own goal is higher.
 */

/** @typedef {import("@sagong/api/gen/core-v1").Pod} Pod */

/**
 * @typedef {object} Workload
 * @property {string} name
 * @property {string} title
 * @property {number} nodes
 * @property {number} zones number of zones, assigned to the nodes in turn
 * @property {number} placed number of pods that are placed first and not counted
 * @property {number} warmUp number of pods like the measured ones that are placed before them,
 * while V8 compiles
 * @property {number} pods number of measured pods
 * @property {string} target
 * @property {Pod["spec"]} placedSpec
 * @property {Pod["spec"]} spec
 * @property {Readonly<Record<string, string>>} labels of all pods
 */

const ZONE = "topology.kubernetes.io/zone";
const HOSTNAME = "kubernetes.io/hostname";

/** @param {string} cpu @param {string} memory */
const containers = (cpu, memory) => [
  { name: "main", image: "registry.example/pause:3.9", resources: { requests: { cpu, memory } } },
];
const small = { containers: containers("100m", "500Mi") };

/** @param {string} topologyKey @param {Readonly<Record<string, string>>} matchLabels */
const requiredTerms = (topologyKey, matchLabels) => ({
  requiredDuringSchedulingIgnoredDuringExecution: [{ topologyKey, labelSelector: { matchLabels } }],
});

const blue = { color: "blue" };
const green = { color: "green" };
const together = { ...small, affinity: { podAffinity: requiredTerms(ZONE, blue) } };
const apart = { ...small, affinity: { podAntiAffinity: requiredTerms(HOSTNAME, green) } };
const spread = {
  ...small,
  topologySpreadConstraints: [
    {
      maxSkew: 5,
      topologyKey: ZONE,
      whenUnsatisfiable: "DoNotSchedule",
      labelSelector: { matchLabels: blue },
    },
  ],
};

/** @type {readonly Workload[]} */
export const WORKLOADS = [
  {
    name: "plain",
    title: "plain pods",
    nodes: 5_000,
    zones: 3,
    placed: 1_000,
    warmUp: 5_000,
    pods: 10_000,
    target: "1,360/s",
    placedSpec: small,
    spec: small,
    labels: {},
  },
  {
    name: "affinity",
    title: "required pod affinity",
    nodes: 5_000,
    zones: 1,
    placed: 5_000,
    warmUp: 1_000,
    pods: 5_000,
    target: "500/s",
    placedSpec: together,
    spec: together,
    labels: blue,
  },
  {
    name: "anti-affinity",
    title: "required pod anti-affinity",
    nodes: 5_000,
    zones: 3,
    placed: 1_000,
    warmUp: 500,
    pods: 2_000,
    target: "60/s",
    placedSpec: apart,
    spec: apart,
    labels: green,
  },
  {
    name: "spread",
    title: "topology spread over zones",
    nodes: 5_000,
    zones: 3,
    placed: 5_000,
    warmUp: 1_000,
    pods: 5_000,
    target: "85/s",
    placedSpec: small,
    spec: spread,
    labels: blue,
  },
  {
    name: "preemption",
    title: "preemption on full nodes",
    nodes: 7_500,
    zones: 3,
    placed: 30_000,
    warmUp: 2_500,
    pods: 5_000,
    target: "500/s",
    // Four pods fill a node with 4 CPUs. The grace period is 0, because no node agent exists that
    // could stop them.
    placedSpec: { containers: containers("900m", "500Mi"), terminationGracePeriodSeconds: 0 },
    spec: { containers: containers("3", "500Mi"), priorityClassName: "high" },
    labels: {},
  },
];

/**
 * A smaller variant of a workload that takes seconds.
 * @param {Workload} workload
 * @returns {Workload}
 */
export function toQuickVariant(workload) {
  const nodes = 100;
  const size = (/** @type {number} */ count) => Math.round((count * nodes) / workload.nodes);
  const { placed, warmUp, pods } = workload;
  return { ...workload, nodes, placed: size(placed), warmUp: size(warmUp), pods: size(pods) };
}
