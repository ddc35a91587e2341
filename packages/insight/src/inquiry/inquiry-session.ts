import type { ObjectSession } from "@sagong/client/objects";
import type { SchedulerSettings } from "@sagong/scheduler/config";

/** A session that can judge where pods fit. */
export interface InquirySession extends ObjectSession {
  /** Configuration of the cluster's scheduler. Default: the scheduler's own defaults. */
  readonly scheduler?: SchedulerSettings | undefined;
}
