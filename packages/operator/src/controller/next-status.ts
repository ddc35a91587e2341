/** Determines the status of an object after a run of its controller. Pure. */
import type { Condition } from "@sagong/api/gen/meta-v1";

export interface ReportedCondition {
  readonly type: string;
  readonly status: "True" | "False" | "Unknown";
  readonly reason: string;
  readonly message: string;
}

export interface ObjectStatus {
  readonly conditions?: readonly Condition[] | undefined;
  readonly observedGeneration?: number | undefined;
}

export interface RunReport {
  readonly generation: number | undefined;
  readonly conditions: readonly ReportedCondition[];
  /** All other status fields. By default, they stay unchanged. */
  readonly fields?: object | undefined;
  /** The error that ended the run. The run will be retried. */
  readonly error?: string | undefined;
  readonly nowText: string;
}

/**
 * Condition that exists only while runs fail. Tools that use Kubernetes' kstatus treat it as work
 * in progress, and show its message.
 */
const RECONCILING = "Reconciling";

/**
 * Returns a status equal to `before` if the run reported nothing new. Conditions that the run did
 * not report are kept.
 */
export function nextStatus(before: ObjectStatus | undefined, report: RunReport): ObjectStatus {
  const { generation, conditions, fields, error, nowText } = report;
  const failure: readonly ReportedCondition[] =
    error === undefined
      ? []
      : [{ type: RECONCILING, status: "True", reason: "Retrying", message: error }];
  const reported = [...conditions, ...failure];
  const known = before?.conditions ?? [];
  const next = known
    .filter(({ type }) => type !== RECONCILING || error !== undefined)
    .map((condition) => {
      const news = reported.find(({ type }) => type === condition.type);
      if (!news) return condition;
      const isSame = news.status === condition.status;
      const lastTransitionTime = isSame ? condition.lastTransitionTime : nowText;
      return { ...news, lastTransitionTime, observedGeneration: generation };
    });
  const added = reported
    .filter((one) => !known.some(({ type }) => type === one.type))
    .map((one) => ({ ...one, lastTransitionTime: nowText, observedGeneration: generation }));
  const all = [...next, ...added];
  return {
    ...(fields ?? before),
    observedGeneration: generation,
    conditions: all.length > 0 ? all : undefined,
  };
}
