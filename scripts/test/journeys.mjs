// @ts-check
/**
 * The system tests that do not fit into CI's 25 minutes, slowest first. `npm run verify -- journeys`
 * runs them. The store's safety checks, old data and compatibility never belong here.
 * @type {string[]}
 */
export const JOURNEYS = [
  "test/compose/compose.test.ts",
  "test/why/failures.test.ts",
  "test/deploy/service.test.ts",
  "test/kubernetes/scenarios.test.ts",
  "test/machines/control-plane.test.ts",
  "test/console/oncall.test.ts",
  "test/matrix/matrix.test.ts",
  "test/machines/upgrade-machines.test.ts",
  "test/machines/restore.test.ts",
  "test/console/console.test.ts",
  "test/network/service-traffic.test.ts",
  "test/kubernetes/cluster.test.ts",
  "test/network/without-root-networks.test.ts",
  "test/kubernetes/cluster-disk.test.ts",
  "test/console/pods.test.ts",
  "test/console/store.test.ts",
  "test/network/pod-network.test.ts",
  "test/console/time.test.ts",
  "test/kubernetes/single.test.ts",
  "test/kubernetes/helm-workloads.test.ts",
  "test/store/patroni.test.ts",
  "test/machines/shop.test.ts",
  "test/machines/operating.test.ts",
  "test/kubernetes/streams.test.ts",
  "test/machines/detached-start.test.ts",
  "test/machines/doctor.test.ts",
  "test/kubernetes/guestbook.test.ts",
  "test/network/pod-check.test.ts",
  "test/network/ingress-workers.test.ts",
  "test/kubernetes/aggregation.test.ts",
  "test/kubernetes/monitoring.test.ts",
  "test/kubernetes/plan-reality.test.ts",
  "test/kubernetes/operator.test.ts",
  "test/kubernetes/controller-managers.test.ts",
  "test/network/scale-to-zero.test.ts",
  "test/machines/offline.test.ts",
];
