/** The rules of `sagong doctor`. */
export { type ClockFacts, diagnoseClock } from "./clock.ts";
export {
  type ClusterFacts,
  diagnoseCluster,
  diagnoseFolder,
  diagnosePodCheck,
  type NodeCheck,
} from "./cluster.ts";
export { type ContainerFacts, diagnoseContainers, userNamespaceBlocker } from "./containers.ts";
export { diagnoseDisk, type DiskFacts } from "./disk.ts";
export {
  type Check,
  type Finding,
  hasPassed,
  isProblem,
  commandFor,
  problemFinding,
  skippedFinding,
  untriedFinding,
  warningFinding,
} from "./finding.ts";
export { findingsJson, findingsText, summaryText } from "./finding-text.ts";
export type { DoctorTarget, MachineFacts } from "./machine-facts.ts";
export {
  diagnoseFirewall,
  diagnosePodNetwork,
  diagnosePorts,
  type FirewallFacts,
  type PodNetworkFacts,
  type PortFacts,
} from "./network.ts";
export {
  diagnoseDns,
  diagnoseRegistry,
  type DnsFacts,
  type EndpointFacts,
  type RegistryFacts,
} from "./outside.ts";
export type {
  CertificateFacts,
  MemberFacts,
  MemberFailure,
  MemberStatus,
  StoreFacts,
} from "./store-facts.ts";
export { diagnoseStore, memberRows } from "./store.ts";
