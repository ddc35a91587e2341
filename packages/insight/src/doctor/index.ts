/** The rules of `sagong doctor`. */
export { type ClockFacts, diagnoseClock } from "./clock.js";
export {
  type ClusterFacts,
  diagnoseCluster,
  diagnoseFolder,
  diagnosePodCheck,
  type NodeCheck,
} from "./cluster.js";
export { type ContainerFacts, diagnoseContainers, userNamespaceBlocker } from "./containers.js";
export { diagnoseDisk, type DiskFacts } from "./disk.js";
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
} from "./finding.js";
export { findingsJson, findingsText, summaryText } from "./finding-text.js";
export type { DoctorTarget, MachineFacts } from "./machine-facts.js";
export {
  diagnoseFirewall,
  diagnosePodNetwork,
  diagnosePorts,
  type FirewallFacts,
  type PodNetworkFacts,
  type PortFacts,
} from "./network.js";
export {
  diagnoseDns,
  diagnoseRegistry,
  type DnsFacts,
  type EndpointFacts,
  type RegistryFacts,
} from "./outside.js";
