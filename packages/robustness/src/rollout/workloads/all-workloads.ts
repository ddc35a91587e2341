/** All workloads, in the order of the reports. */
import type { Workload } from "../workload.ts";
import { AUTOSCALER } from "./autoscaler.ts";
import { DISRUPTION_BUDGET } from "./disruption-budget.ts";
import { CRON_JOB } from "./cron-job.ts";
import { DAEMON_SET } from "./daemon-set.ts";
import { DEPLOYMENT } from "./deployment.ts";
import { CONTROLLER_RESTART } from "./controller-restart.ts";
import { JOB } from "./job.ts";
import { LOST_NODE } from "./lost-node.ts";
import { OWNER_DELETION } from "./owner-deletion.ts";
import { SERVICE_CIDR } from "./service-cidr.ts";
import { UNREACHABLE_NODES } from "./unreachable-nodes.ts";
import { STATEFUL_SET } from "./stateful-set.ts";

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
