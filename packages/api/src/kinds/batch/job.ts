/** Jobs: pods that run until enough of them have succeeded. */
import type { Job, JobSpec } from "../../gen/batch-v1.ts";
import { humanDuration } from "../../meta/duration.ts";
import { JOBS } from "../../resources.ts";
import { AGE, column, NAME, TEMPLATE_COLUMNS } from "../columns.ts";
import type { KindDefinition, WriteStrategy } from "../kind-definition.ts";
import { METADATA_ONLY, workloadStrategy } from "../strategies.ts";
import { statusSubresource } from "../subresources.ts";
import { COLLECTION_VERBS } from "../verbs.ts";
import { CONTROLLER_UID_LABELS, JOB_NAME_LABELS } from "./job-labels.ts";
import { validateJob } from "./job-rules.ts";
import { hasCondition, validateJobStatus } from "./job-status-rules.ts";
import { validateJobUpdate } from "./job-update.ts";
import { jobWarnings } from "./job-warnings.ts";

const WORKLOAD = workloadStrategy<Job>();

const STRATEGY: WriteStrategy<Job> = {
  ...WORKLOAD,
  orphans: {
    warning:
      "child pods are preserved by default when jobs are deleted; set propagationPolicy=Background to remove them or set propagationPolicy=Orphan to suppress this warning",
  },
  prepareCreate: (job) => withSelector(WORKLOAD.prepareCreate(job)),
};

export const JOB: KindDefinition<Job> = {
  ...JOBS,
  singular: "job",
  shortNames: [],
  categories: ["all"],
  verbs: COLLECTION_VERBS,
  subresources: [statusSubresource(JOBS)],
  storage: { folder: "jobs" },
  defaults: applyJobDefaults,
  strategy: STRATEGY,
  rules: {
    ...METADATA_ONLY,
    always: validateJob,
    update: validateJobUpdate,
    status: validateJobStatus,
  },
  warnings: jobWarnings,
  columns: [
    NAME,
    column("Status", statusText),
    column("Completions", completionsText),
    column("Duration", durationText),
    AGE,
    ...TEMPLATE_COLUMNS,
  ],
  selectableFields: [
    { name: "status.successful", read: (job) => String(job.status?.succeeded ?? 0) },
  ],
};

const MAX_INT32 = 2_147_483_647;

/**
 * Labels that a job has taken from its template. Their identity with the template's would not do,
 * because a client in this process may send one object for both.
 */
const TAKEN_LABELS = new WeakSet<object>();

function withTakenLabels(metadata: Job["metadata"], ofTemplate: object): Job["metadata"] {
  const labels = { ...ofTemplate };
  TAKEN_LABELS.add(labels);
  return { ...metadata, labels };
}

function applyJobDefaults(job: Job): Job {
  const { spec, metadata } = job;
  if (!spec) return job;
  const { completions, parallelism, backoffLimitPerIndex, podFailurePolicy } = spec;
  const isSingle = completions === undefined && parallelism === undefined;
  const { labels = {} } = spec.template?.metadata ?? {};
  const isUnlabelled = Object.keys(metadata.labels ?? {}).length === 0;
  return {
    ...job,
    metadata:
      isUnlabelled && Object.keys(labels).length > 0 ? withTakenLabels(metadata, labels) : metadata,
    spec: {
      parallelism: 1,
      ...(isSingle ? { completions: 1 } : {}),
      backoffLimit: backoffLimitPerIndex === undefined ? 6 : MAX_INT32,
      completionMode: "NonIndexed",
      suspend: false,
      manualSelector: false,
      podReplacementPolicy: podFailurePolicy ? "Failed" : "TerminatingOrFailed",
      ...spec,
    },
  };
}

/**
 * Generates the job's selector and labels. They contain the job's uid, so the job never selects
 * another controller's pods. The name label is only for human readers.
 */
function withSelector(job: Job): Job {
  const { spec, metadata } = job;
  if (!spec || spec.manualSelector) return job;
  const { uid = "", name = "" } = metadata;
  const [uidLabel = ""] = CONTROLLER_UID_LABELS;
  const generated = Object.fromEntries([
    ...CONTROLLER_UID_LABELS.map((label) => [label, uid] as const),
    ...JOB_NAME_LABELS.map((label) => [label, name] as const),
  ]);
  // Labels from the client take precedence here. Validation refuses them if they are wrong.
  const labels = { ...generated, ...spec.template?.metadata?.labels };
  const matchLabels = { [uidLabel]: uid, ...spec.selector?.matchLabels };
  const template: JobSpec["template"] = {
    ...spec.template,
    metadata: { ...spec.template?.metadata, labels },
  };
  // A job without labels of its own shares those of its template, with the generated ones.
  const isShared = metadata.labels !== undefined && TAKEN_LABELS.has(metadata.labels);
  return {
    ...job,
    metadata: isShared ? { ...metadata, labels } : metadata,
    spec: { ...spec, selector: { ...spec.selector, matchLabels }, template },
  };
}

function statusText({ metadata, status: report = {} }: Job): string {
  if (hasCondition(report, "Complete")) return "Complete";
  if (hasCondition(report, "Failed")) return "Failed";
  if (metadata.deletionTimestamp !== undefined) return "Terminating";
  if (hasCondition(report, "Suspended")) return "Suspended";
  return hasCondition(report, "FailureTarget") ? "FailureTarget" : "Running";
}

function completionsText({ spec, status: { succeeded = 0 } = {} }: Job): string {
  const { completions, parallelism = 0 } = spec ?? {};
  if (completions !== undefined) return `${succeeded}/${completions}`;
  return parallelism > 1 ? `${succeeded}/1 of ${parallelism}` : `${succeeded}/1`;
}

function durationText({ status: { startTime, completionTime } = {} }: Job, nowMs: number): string {
  if (startTime === undefined) return "";
  const endMs = completionTime === undefined ? nowMs : Date.parse(completionTime);
  return humanDuration(endMs - Date.parse(startTime));
}
