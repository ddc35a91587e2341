/**
 * Labels that identify a job's pods. The unprefixed names are older, but some clients still use
 * them.
 */
export const CONTROLLER_UID_LABELS: readonly string[] = [
  "batch.kubernetes.io/controller-uid",
  "controller-uid",
];
export const JOB_NAME_LABELS: readonly string[] = ["batch.kubernetes.io/job-name", "job-name"];
