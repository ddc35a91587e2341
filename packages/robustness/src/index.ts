// Requests and answers of clients
export type { History, KvRequest, Operation, Violation } from "./history/history.js";
export { callStore } from "./history/call-store.js";
export { eventRevision } from "./history/recording.js";
// Checkers
export { checkHistory } from "./check/check-history.js";
export type { FinalState } from "./check/check-context.js";
export { leaseBounds, type LeaseBounds } from "./check/lease-bounds.js";
export { checkHashes, type MemberHash } from "./check/compare-members.js";
export { sequenceOf } from "./check/store-sequence.js";
export { checkNoFailures } from "./check/no-failures.js";
// Traces, and the simulated world
export type { TraceEvent, TraceRole } from "./trace/trace.js";
export { writeMs } from "./simulation/condition-delays.js";
export { simulate } from "./simulation/simulate.js";
export { runSimulate } from "./simulation/run-simulate.js";
// Load generators and faults
export { TRAFFIC_PROFILES, type TrafficProfile } from "./traffic/traffic-profile.js";
export { type Conditions, describeConditions, drawConditions } from "./traffic/conditions.js";
export { createTraffic } from "./traffic/simulated-traffic.js";
export { Traffic, type TrafficSurges } from "./traffic/traffic.js";
export type { FaultGroup } from "./faults/fault.js";
// Reports
export type { RecordedRun } from "./report/recorded-run.js";
export { renderHtml } from "./report/html.js";
export { renderTable } from "./report/table.js";
// Reports for etcd's validator
export { CommittedLog } from "./etcd-report/committed-log.js";
export { toEtcdOperations, toEtcdWatch } from "./etcd-report/etcd-history.js";
export { ETCD_MODEL } from "./etcd-report/etcd-model.js";
export { encodeEtcdWal } from "./etcd-report/etcd-wal.js";
// The control plane in virtual time
export { WORKLOADS } from "./rollout/workloads/all-workloads.js";
export { simulateRollout } from "./rollout/simulate-rollout.js";
export {
  renderRolloutFailure,
  type RolloutOutcome,
  type RolloutRun,
  RolloutTotals,
  runRolloutSeeds,
} from "./rollout/run-rollout-seeds.js";
export { openRolloutBench } from "./rollout/rollout-bench.js";
