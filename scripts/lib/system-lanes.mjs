// @ts-check
/**
 * Distributes the system tests and the package's test. They bind fixed ports and spend most of their
 * time waiting for clusters. Therefore four of them run at a time if each can have its own network,
 * which needs Linux and root. Otherwise they run one after another.
 */
import { spawnSync } from "node:child_process";
import { root } from "./prepare.mjs";

/**
 * Duration of the slowest test files in seconds, so that all lanes end at about the same time. All
 * others count as `OTHERS`.
 */
const SECONDS = new Map([
  ["test/kubernetes/scenarios.test.ts", 195],
  ["test/matrix/matrix.test.ts", 120],
  ["test/network/service-traffic.test.ts", 120],
  ["test/network/without-root-networks.test.ts", 110],
  ["test/machines/restore.test.ts", 105],
  ["test/machines/control-plane.test.ts", 100],
  ["test/store/chaos-network.test.ts", 95],
  ["test/package/docs.test.ts", 85],
  ["test/network/pod-network.test.ts", 85],
  ["test/kubernetes/cluster.test.ts", 75],
  ["test/package/compatibility.test.ts", 30],
  ["test/console/oncall.test.ts", 70],
  ["test/machines/upgrade-machines.test.ts", 65],
  ["test/kubernetes/single.test.ts", 65],
  ["test/store/chaos.test.ts", 60],
  ["test/console/console.test.ts", 60],
  ["test/machines/doctor.test.ts", 60],
  ["test/network/pod-check.test.ts", 60],
  ["test/kubernetes/kubectl.test.ts", 60],
  ["test/store/bad-disk.test.ts", 60],
  ["test/console/store.test.ts", 55],
  ["test/store/members.test.ts", 55],
  ["test/kubernetes/cluster-disk.test.ts", 55],
  ["test/console/time.test.ts", 50],
  ["test/kubernetes/helm-workloads.test.ts", 50],
  ["test/store/patroni.test.ts", 45],
  ["test/console/pods.test.ts", 45],
  ["test/store/users.test.ts", 40],
  ["test/kubernetes/streams.test.ts", 40],
  ["test/machines/pod-images.test.ts", 40],
  ["test/kubernetes/guarded-keys.test.ts", 35],
  ["test/machines/dev.test.ts", 35],
  ["test/machines/operating.test.ts", 35],
  ["test/machines/mixed-planes.test.ts", 35],
  ["test/package/upgrade.test.ts", 35],
  ["test/machines/shop.test.ts", 35],
  ["test/store/heap.test.ts", 35],
  ["test/kubernetes/helm.test.ts", 30],
  ["test/network/ingress-workers.test.ts", 30],
  ["test/store/mixed-versions.test.ts", 25],
  ["test/store/snapshot.test.ts", 25],
  ["test/kubernetes/operator.test.ts", 25],
  ["test/machines/join.test.ts", 25],
  ["test/console/editor.test.ts", 25],
  ["test/kubernetes/conformance/pods.test.ts", 25],
  ["test/network/scale-to-zero.test.ts", 25],
  ["test/machines/detached-start.test.ts", 25],
  ["test/kubernetes/aggregation.test.ts", 25],
  ["test/store/oracle.test.ts", 20],
  ["test/kubernetes/guestbook.test.ts", 20],
  ["test/kubernetes/monitoring.test.ts", 20],
  ["test/kubernetes/controller-managers.test.ts", 20],
]);
const OTHERS = 10;
const PACKAGE_SECONDS = 290;
const LANES = 4;

/** Command prefix for a network that has only a loopback interface. */
const OWN_NETWORK = ["unshare", "--net", "sh", "-c", 'ip link set lo up && exec "$@"', "sh"];

/** @typedef {import("./run-tests.mjs").RunOptions} RunOptions */

/**
 * The runs of each lane, which follow each other.
 * @param {{ readonly hasPackage: boolean }} options `hasPackage`: whether to include the package's test.
 * @returns {readonly (readonly RunOptions[])[]}
 */
export function systemLanes({ hasPackage }) {
  const system = "--project=system";
  // The package's test installs from npm, so it stays in the machine's network.
  const first = hasPackage ? [{ words: ["--project=package"] }] : [];
  if (!hasOwnNetworks()) return [[...first, { words: [system] }]];
  const lanes = Array.from({ length: LANES }, () => ({ seconds: 0, files: [""].slice(1) }));
  const last = /** @type {typeof lanes[number]} */ (lanes.at(-1));
  if (hasPackage) last.seconds = PACKAGE_SECONDS;
  for (const file of systemFiles()) {
    const lane = lanes.reduce((least, one) => (one.seconds < least.seconds ? one : least));
    lane.files.push(file);
    lane.seconds += secondsOf(file);
  }
  return lanes.map((lane) => [
    ...(lane === last ? first : []),
    // Without files, the test runner would run all.
    ...(lane.files.length > 0 ? [{ before: OWN_NETWORK, words: [system, ...lane.files] }] : []),
  ]);
}

/** All system test files, slowest first. The short files at the end balance the lanes. */
function systemFiles() {
  const vitest = `${root}node_modules/vitest/vitest.mjs`;
  const words = ["list", "--project", "system", "--filesOnly", "--json"];
  const { stdout, stderr, status } = spawnSync(process.execPath, [vitest, ...words], {
    cwd: root,
    encoding: "utf8",
  });
  if (status !== 0) throw new Error(`The test runner does not list its files: ${stderr}`);
  /** @type {{ readonly file: string }[]} */
  const listed = JSON.parse(stdout);
  return listed
    .map(({ file }) => file.slice(root.length))
    .toSorted((one, other) => secondsOf(other) - secondsOf(one));
}

function secondsOf(/** @type {string} */ file) {
  return SECONDS.get(file) ?? OTHERS;
}

function hasOwnNetworks() {
  const [program, ...words] = [...OWN_NETWORK, "true"];
  return spawnSync(program, words, { stdio: "ignore" }).status === 0;
}
