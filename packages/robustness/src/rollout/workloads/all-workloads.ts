/** All workloads, in the order of the reports. */
import type { Workload } from "../workload.js";
import { AUTOSCALER } from "./autoscaler.js";
import { DISRUPTION_BUDGET } from "./disruption-budget.js";
import { CRON_JOB } from "./cron-job.js";
import { DAEMON_SET } from "./daemon-set.js";
import { DEPLOYMENT } from "./deployment.js";
import { CONTROLLER_RESTART } from "./controller-restart.js";
import { JOB } from "./job.js";
import { LOST_NODE } from "./lost-node.js";
import { OWNER_DELETION } from "./owner-deletion.js";
import { SERVICE_CIDR } from "./service-cidr.js";
import { UNREACHABLE_NODES } from "./unreachable-nodes.js";
import { STATEFUL_SET } from "./stateful-set.js";

export const WORKLOADS: readonly Workload[] = [
  DEPLOYMENT,
  STATEFUL_SET,
  DAEMON_SET,
  JOB,
  CONTROLLER_RESTART,
  CRON_JOB,
  AUTOSCALER,
  DISRUPTION_BUDGET,
  OWNER_DELETION,
  LOST_NODE,
  UNREACHABLE_NODES,
  SERVICE_CIDR,
];

/** Finds a workload by its name. Default: Deployments. Throws if it does not exist. */
export function workloadNamed(name: string = DEPLOYMENT.name): Workload {
  const workload = WORKLOADS.find((one) => one.name === name);
  if (workload) return workload;
  const names = WORKLOADS.map((one) => one.name).join(", ");
  throw new Error(`Cannot find the workload ${name}: expected one of ${names}`);
}
