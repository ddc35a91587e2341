// Requests and answers of clients
export type { History, KvRequest, Operation, Violation } from "./history/history.ts";
export { callStore } from "./history/call-store.ts";
export { eventRevision } from "./history/recording.ts";
// Checkers
export { checkHistory } from "./check/check-history.ts";
export type { FinalState } from "./check/check-context.ts";
export { leaseBounds, type LeaseBounds } from "./check/lease-bounds.ts";
export { checkHashes, type MemberHash } from "./check/compare-members.ts";
export { sequenceOf } from "./check/store-sequence.ts";
export { checkNoFailures } from "./check/no-failures.ts";
// Traces, and the simulated world
export type { TraceEvent, TraceRole } from "./trace/trace.ts";
export { writeMs } from "./simulation/condition-delays.ts";
export { simulate } from "./simulation/simulate.ts";
export { runSimulate } from "./simulation/run-simulate.ts";
// Load generators and faults
export { TRAFFIC_PROFILES, type TrafficProfile } from "./traffic/traffic-profile.ts";
export { type Conditions, describeConditions, drawConditions } from "./traffic/conditions.ts";
export { createTraffic } from "./traffic/simulated-traffic.ts";
export { Traffic, type TrafficSurges } from "./traffic/traffic.ts";
export type { FaultGroup } from "./faults/fault.ts";
// Runs on real processes
export { chaosProfile, ChaosRun } from "./chaos/chaos-run.ts";
export { RunLog } from "./chaos/run-log.ts";
// Reports
export type { RecordedRun } from "./report/recorded-run.ts";
export { renderHtml } from "./report/html.ts";
export { renderTable } from "./report/table.ts";
// Reports for etcd's validator
export { CommittedLog } from "./etcd-report/committed-log.ts";
export { toEtcdOperations, toEtcdWatch } from "./etcd-report/etcd-history.ts";
export { ETCD_MODEL } from "./etcd-report/etcd-model.ts";
export { encodeEtcdWal } from "./etcd-report/etcd-wal.ts";
// The control plane in virtual time
export { WORKLOADS } from "./rollout/workloads/all-workloads.ts";
export { simulateRollout } from "./rollout/simulate-rollout.ts";
export {
  renderRolloutFailure,
  type RolloutOutcome,
  type RolloutRun,
  RolloutTotals,
  runRolloutSeeds,
} from "./rollout/run-rollout-seeds.ts";
