import type { ObjectSession } from "@sagong/client/objects";
import type { SchedulerSettings } from "@sagong/scheduler/config";

/** A session with the settings that are needed to check pod placement. */
export interface InquirySession extends ObjectSession {
  /** Configuration of the cluster's scheduler. Default: the scheduler's own defaults. */
  readonly scheduler?: SchedulerSettings | undefined;
}
