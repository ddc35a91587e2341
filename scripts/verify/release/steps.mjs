// @ts-check
/** The steps of a release, in their order. */
import { COMMITS } from "../../lib/install-release.mjs";

/**
 * @typedef {object} Step
 * @property {string} name
 * @property {string} checks
 * @property {number} minutes expected on two cores
 * @property {string} command for `sh`. It writes its figures to `$JSON`, and may use `INPUTS`.
 * @property {readonly string[]} [tools] files in `.tools/`, without which the command skips checks
 * @property {keyof typeof import("./summaries.mjs").SUMMARIES} [summary]
 */

/** The variables for outside programs and images, with the flags that set them. */
export const INPUTS = /** @type {const} */ ([
  { variable: "E2E", flag: "e2e" },
  { variable: "IMAGES", flag: "images" },
  { variable: "ETCD", flag: "etcd" },
  { variable: "KUBE_APISERVER", flag: "kube-apiserver" },
]);

const VERIFY = "npm run verify --";
const JSON_FLAG = '--json "$JSON"';
const TESTS = 'TEST_TOTALS="$JSON"';
const E2E = `${VERIFY} conformance --binary "$E2E" --images "$IMAGES" --results "$LOGS"`;
const RELEASES = COMMITS.map((commit) => `released/${commit}/bin/sagong.mjs`);

/** @type {readonly Step[]} */
export const STEPS = [
  {
    name: "ci",
    checks: "types, lint, format, tests and the long suites",
    minutes: 25,
    command: `${TESTS} .ci/run`,
    tools: RELEASES,
    summary: "tests",
  },
  {
    name: "journeys",
    checks: "the slow system tests",
    minutes: 35,
    command: `${TESTS} ${VERIFY} journeys`,
    tools: RELEASES,
    summary: "tests",
  },
  {
    name: "repetitions",
    checks: "more versions of kubectl, rounds and seeds",
    minutes: 25,
    command: `${TESTS} ${VERIFY} repetitions`,
    tools: RELEASES,
    summary: "tests",
  },
  {
    name: "artifacts",
    checks: "two builds with the same bytes, and their installation",
    minutes: 8,
    command: `${VERIFY} artifacts ${JSON_FLAG}`,
    summary: "artifacts",
  },
  {
    name: "site",
    checks: "the documentation site and its links",
    minutes: 1,
    command: "npm run site",
  },
  {
    name: "conformance",
    checks: "Kubernetes' conformance tests",
    minutes: 40,
    command: `${E2E} ${JSON_FLAG}`,
    summary: "e2e",
  },
  {
    name: "wide",
    checks: "Kubernetes' other tests",
    minutes: 30,
    command: `${E2E} --suite wide --workers 12 ${JSON_FLAG}`,
    summary: "e2e",
  },
  {
    name: "simulate",
    checks: "the store under simulated faults",
    minutes: 20,
    command: `${VERIFY} simulate --minutes 20 ${JSON_FLAG}`,
    summary: "simulate",
  },
  {
    name: "simulate-group",
    checks: "Raft groups whose members change",
    minutes: 2,
    command: `${VERIFY} simulate-group --seeds 10000`,
  },
  {
    name: "simulate-space",
    checks: "full simulated disks and quotas",
    minutes: 8,
    command: `${VERIFY} simulate-space --seeds 200`,
  },
  {
    name: "simulate-rollout",
    checks: "the control plane under simulated faults",
    minutes: 8,
    command: `${VERIFY} simulate-rollout --seeds 20 --workers 2`,
  },
  {
    name: "mutants",
    checks: "deliberate bugs that the simulators must find",
    minutes: 25,
    command: `${VERIFY} simulate-mutants ${JSON_FLAG}`,
    summary: "mutants",
  },
  {
    name: "compare-etcd",
    checks: "the same answers as etcd to random calls",
    minutes: 8,
    command: `${VERIFY} compare-etcd --etcd "$ETCD" --calls 100000 --seed 1`,
  },
  {
    name: "compare-etcdctl",
    checks: "the same keys, output and exit codes as etcdctl in generated histories",
    minutes: 12,
    command: `${VERIFY} compare-etcdctl --etcdctl "$ETCD"ctl --seed 1`,
  },
  {
    name: "chaos",
    checks: "real members under faults",
    minutes: 21,
    command: `${VERIFY} chaos --minutes 20 --seed 1 ${JSON_FLAG}`,
    summary: "chaos",
  },
  {
    name: "disks",
    checks: "power cuts and full disks",
    minutes: 25,
    command: `${VERIFY} disks --power-cuts 100 --fills 50 --seed 1`,
    tools: RELEASES,
  },
  {
    name: "fuzz",
    checks: "parsers with damaged input",
    minutes: 15,
    command: `${VERIFY} fuzz --minutes 1 --seed 1`,
    tools: ["kubectl", "kube-apiserver", "docker-compose"],
  },
  {
    name: "matrix",
    checks: "one scenario on several kinds of machines",
    minutes: 6,
    command: `${VERIFY} matrix`,
  },
  {
    name: "deploy",
    checks: "an app on three servers that fail",
    minutes: 35,
    command: `${VERIFY} deploy ${JSON_FLAG}`,
    tools: RELEASES,
    summary: "deploy",
  },
  {
    name: "soak",
    checks: "three machines under work and faults, without leaks",
    minutes: 125,
    command: `${VERIFY} soak ${JSON_FLAG}`,
    summary: "soak",
  },
  {
    name: "long-life",
    checks: "renewals of certificates and tokens, with a fast clock",
    minutes: 10,
    command: `${VERIFY} long-life ${JSON_FLAG}`,
    summary: "longLife",
  },
  benchmark(
    'store --members 3 --etcd "$ETCD" --warm-up 3 --seconds 2',
    25,
    "the store beside etcd",
  ),
  {
    ...benchmark(
      'store --members 3 --etcd "$ETCD" --only conditions --rounds 1 --warm-up 2 --seconds 10',
      25,
      "the store beside etcd, on slow links and disks",
    ),
    name: "bench-conditions",
  },
  {
    ...benchmark(
      'store --etcd "$ETCD" --only tools --rounds 5 --warm-up 3 --seconds 1',
      8,
      "etcd's own tools, the gateway and the command lines",
    ),
    name: "bench-tools",
    tools: ["kubectl"],
  },
  {
    ...benchmark(
      'store --members 3 --etcd "$ETCD" --only "conditions link 60 ms follower" --rounds 5 --warm-up 1 --seconds 2',
      2,
      "a lone get and put at a distant follower",
    ),
    name: "bench-follower",
  },
  benchmark(
    'api --kube-apiserver "$KUBE_APISERVER" --etcd "$ETCD" --pods 4000 --warm-up 12000',
    8,
    "the API server beside kube-apiserver",
  ),
  {
    ...benchmark(
      "start --before .tools/released/63f924d5c --idle 300 --sample 60",
      30,
      "start time, and the cost of an idle cluster",
    ),
    tools: ["released/63f924d5c/bin/sagong.mjs"],
  },
  benchmark("client", 5, "the store's client beside etcd3, and under faults"),
  benchmark("answers", 3, "CPU time of why and plan"),
  benchmark("limits", 10, "large requests to the API server"),
  benchmark("size --keys 30000000 --value-bytes 700", 30, "a store that is larger than memory"),
  {
    ...benchmark(
      'size --etcd "$ETCD" --value-bytes 4000 --memory-mib 1024',
      15,
      "a store with little memory, beside etcd",
    ),
    name: "bench-memory",
  },
  {
    ...benchmark(
      'scale --nodes 500 --pods 15000 --rest 300 --idle 60 --original "$(dirname "$KUBE_APISERVER")" --etcd "$ETCD"',
      40,
      "the whole control plane beside the original",
    ),
    name: "bench-plane",
  },
  benchmark("scale --steady --limit 7200", 50, "a cluster of Kubernetes' largest size"),
];

/** @param {string} words @param {number} minutes @param {string} checks @returns {Step} */
function benchmark(words, minutes, checks) {
  const command = `npm run bench -- ${words} ${JSON_FLAG}`;
  return { name: `bench-${words.split(" ")[0]}`, checks, minutes, command };
}
