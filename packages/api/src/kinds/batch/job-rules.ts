/** Validation of jobs and of the job templates of cron jobs (k8s.io/kubernetes pkg/apis/batch/validation). */
import type { Job, JobSpec } from "../../gen/batch-v1.ts";
import { dnsLabelError, dnsSubdomainError } from "../../meta/names.ts";
import { matchesLabels } from "../../selectors/label-selector.ts";
import { checkPodTemplate } from "../../types/pod-template.ts";
import type { FieldErrors } from "../../validation/field-errors.ts";
import { checkFieldsNotNegative } from "../../validation/validate-amount.ts";
import { CONTROLLER_UID_LABELS, JOB_NAME_LABELS } from "./job-labels.ts";
import { validateFailurePolicy, validateSuccessPolicy } from "./job-policy-rules.ts";

export function validateJob(job: Job, errors: FieldErrors): void {
  const { spec } = job;
  if (!spec) return errors.required("spec");
  validateGeneratedSelector(job, errors);
  validateJobSpec(spec, "spec", errors);
  const { selector, template, completionMode, completions = 0 } = spec;
  const labels = template?.metadata?.labels;
  if (!selector) errors.required("spec.selector");
  if (!matchesLabels(selector, labels)) {
    const why = "`selector` does not match template `labels`";
    errors.invalid("spec.template.metadata.labels", labels, why);
  }
  if (completionMode !== "Indexed" || completions <= 0) return;
  const { name = "" } = job.metadata;
  const longest = `${name}-${completions - 1}`;
  if (dnsLabelError(longest) === undefined) return;
  const why = `will not able to create pod with invalid DNS label: ${longest}`;
  errors.invalid("metadata.name", name, why);
}

/**
 * The server generates the selector and its labels. Values sent by a client must match the
 * generated values.
 */
function validateGeneratedSelector({ metadata, spec }: Job, errors: FieldErrors): void {
  if (!spec || spec.manualSelector || !spec.selector) return;
  const { uid = "", name = "" } = metadata;
  const expected = Object.fromEntries([
    ...CONTROLLER_UID_LABELS.map((label) => [label, uid] as const),
    ...JOB_NAME_LABELS.map((label) => [label, name] as const),
  ]);
  const labels = spec.template?.metadata?.labels ?? {};
  for (const [label, value] of Object.entries(expected)) {
    const at = `spec.template.metadata.labels[${label}]`;
    if (labels[label] === undefined) errors.required(at, `must be '${value}'`);
    else if (labels[label] !== value) errors.invalid(at, labels, `must be '${value}'`);
  }
  if (!matchesLabels(spec.selector, expected))
    errors.invalid("spec.selector", spec.selector, "`selector` not auto-generated");
}

const COUNTS = [
  "parallelism",
  "completions",
  "activeDeadlineSeconds",
  "backoffLimit",
  "ttlSecondsAfterFinished",
  "backoffLimitPerIndex",
  "maxFailedIndexes",
];
const MODES = ["NonIndexed", "Indexed"];
const REPLACEMENTS = ["Failed", "TerminatingOrFailed"];

/** Checks everything except the selector, which the template of a cron job does not have. */
export function validateJobSpec(spec: JobSpec, at: string, errors: FieldErrors): void {
  const { completionMode: mode = "NonIndexed", podReplacementPolicy: replacement } = spec;
  checkFieldsNotNegative(spec, COUNTS, { at, errors });
  if (spec.maxFailedIndexes !== undefined && spec.backoffLimitPerIndex === undefined)
    errors.required(`${at}.backoffLimitPerIndex`, "when maxFailedIndexes is specified");
  if (spec.managedBy !== undefined) validateManagedBy(spec.managedBy, `${at}.managedBy`, errors);
  if (!MODES.includes(mode)) errors.notSupported(`${at}.completionMode`, mode, MODES);
  else if (mode === "Indexed") validateIndexedJob(spec, at, errors);
  else {
    for (const field of ["backoffLimitPerIndex", "maxFailedIndexes", "successPolicy"] as const) {
      if (spec[field] !== undefined)
        errors.invalid(`${at}.${field}`, spec[field], "requires indexed completion mode");
    }
  }
  if (spec.podFailurePolicy) validateFailurePolicy(spec, `${at}.podFailurePolicy`, errors);
  if (spec.successPolicy && mode === "Indexed")
    validateSuccessPolicy(spec, `${at}.successPolicy`, errors);
  const replacements = spec.podFailurePolicy ? ["Failed"] : REPLACEMENTS;
  if (replacement !== undefined && !replacements.includes(replacement))
    errors.notSupported(`${at}.podReplacementPolicy`, replacement, replacements);
  const { template } = spec;
  checkPodTemplate(template ?? {}, `${at}.template`, errors);
  validateRestartPolicy(spec, `${at}.template.spec.restartPolicy`, errors);
}

const ENDING = ["OnFailure", "Never"];

/** A job must set the restart policy, because with the default `Always` its pods would never end. */
function validateRestartPolicy(
  { template, podFailurePolicy }: JobSpec,
  at: string,
  errors: FieldErrors,
): void {
  const policy = template?.spec?.restartPolicy ?? "Always";
  if (policy === "Always") errors.required(at, 'valid values: "OnFailure", "Never"');
  else if (!ENDING.includes(policy)) errors.notSupported(at, policy, ENDING);
  else if (podFailurePolicy && policy !== "Never")
    errors.invalid(at, policy, 'only "Never" is supported when podFailurePolicy is specified');
}

const MAX_INDEXED_PARALLELISM = 100_000;
const MAX_FAILED_INDEXES = 100_000;
/**
 * Above this number of completions, the per-index status becomes large. Lower limits for
 * parallelism and failed indexes then apply.
 */
const MANY_COMPLETIONS = 100_000;
const MAX_OF_MANY = 10_000;

function validateIndexedJob(spec: JobSpec, at: string, errors: FieldErrors): void {
  const { completions, parallelism = 0, maxFailedIndexes } = spec;
  const failed = maxFailedIndexes ?? 0;
  const atMost = (field: string, value: number, why: string): void =>
    errors.invalid(`${at}.${field}`, value, `must be less than or equal to ${why}`);
  if (completions === undefined)
    errors.required(`${at}.completions`, "when completion mode is Indexed");
  if (parallelism > MAX_INDEXED_PARALLELISM) {
    const why = `${MAX_INDEXED_PARALLELISM} when completion mode is Indexed`;
    atMost("parallelism", parallelism, why);
  }
  if (completions !== undefined && failed > completions)
    atMost("maxFailedIndexes", failed, "completions");
  if (failed > MAX_FAILED_INDEXES) atMost("maxFailedIndexes", failed, String(MAX_FAILED_INDEXES));
  if ((completions ?? 0) <= MANY_COMPLETIONS || spec.backoffLimitPerIndex === undefined) return;
  const why = `${MAX_OF_MANY} when completions are above ${MANY_COMPLETIONS} and used with backoff limit per index`;
  if (maxFailedIndexes === undefined) {
    const when = `must be specified when completions is above ${MANY_COMPLETIONS}`;
    errors.required(`${at}.maxFailedIndexes`, when);
  }
  if (parallelism > MAX_OF_MANY) atMost("parallelism", parallelism, why);
  if (failed > MAX_OF_MANY) atMost("maxFailedIndexes", failed, why);
}

const MAX_MANAGER_BYTES = 63;
const PATH = /^[A-Za-z0-9/\-._~%!$&'()*+,;=:]+$/;

/**
 * Checks the name of the external controller that manages the job, for example
 * `example.com/controller`.
 */
function validateManagedBy(manager: string, at: string, errors: FieldErrors): void {
  const slash = manager.indexOf("/");
  const [host, path] = [manager.slice(0, Math.max(slash, 0)), manager.slice(slash + 1)];
  const hostError = dnsSubdomainError(host);
  if (manager === "") errors.required(at);
  else if (host === "" || path === "")
    errors.invalid(at, manager, 'must be a domain-prefixed path (such as "acme.io/foo")');
  else if (hostError !== undefined) errors.invalid(at, host, hostError);
  else if (!PATH.test(path)) {
    const why = `Invalid path (regex used for validation is '${PATH.source.slice(1, -1)}')`;
    errors.invalid(at, path, why);
  }
  if (manager.length > MAX_MANAGER_BYTES) errors.tooLong(at, MAX_MANAGER_BYTES);
}
