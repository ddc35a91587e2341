/**
 * The configuration of the cluster's scheduler: from `--scheduler-config`, or from the file that
 * `sagong start` wrote next to the kubeconfig. The API server does not provide it.
 */
import { dirname } from "node:path";
import { errorText } from "@sagong/base";
import type { Session } from "@sagong/client/session";
import type { InquirySession } from "@sagong/insight/inquiry";
import { readEnvironmentFile, SCHEDULER_CONFIG } from "@sagong/orchestrator/parts";
import { loadSchedulerConfiguration, type SchedulerSettings } from "@sagong/scheduler/config";

export interface SchedulerFlags {
  readonly schedulerConfig?: string;
}

/** Throws `ObjectError` if the flag's file is invalid. */
export function withSchedulerSettings(
  session: Session,
  { schedulerConfig }: SchedulerFlags,
): InquirySession {
  if (schedulerConfig !== undefined)
    return { ...session, scheduler: loadSchedulerConfiguration(schedulerConfig) };
  return { ...session, scheduler: localSchedulerSettings(session) };
}

function localSchedulerSettings({ kubeconfig, io }: Session): SchedulerSettings | undefined {
  const environment =
    kubeconfig === undefined ? undefined : readEnvironmentFile(dirname(kubeconfig));
  const path = environment?.[SCHEDULER_CONFIG];
  if (path === undefined) return undefined;
  try {
    return loadSchedulerConfiguration(path);
  } catch (error) {
    io.err(`Cannot read the scheduler's configuration: ${errorText(error)}\n`);
    return undefined;
  }
}
