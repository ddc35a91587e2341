/** Finds the failed releases, crashes, failed jobs, missing backups and expiring certificates of one namespace. Pure. */
import {
  acmeRequestsOfGateway,
  acmeRequestsOfIngress,
  BACKUP_GRACE_MS,
  backupStateOf,
  NOTIFY_TEST,
  releaseSummaryOf,
} from "@sagong/addons/annotations";
import { CRON_JOBS, GATEWAYS, INGRESSES, PERSISTENT_VOLUME_CLAIMS, type Stored } from "@sagong/api";
import { RELEASE } from "@sagong/api/extensions";
import type { Secret } from "@sagong/api/gen/core-v1";
import { healthyAnswer, nameOf, problemAnswer } from "../why/answer.ts";
import type { Facts } from "../why/facts.ts";
import { explainAcme } from "../why/network/explain-acme.ts";
import { certificateState } from "../why/network/explain-certificate.ts";
import { withBackupState } from "../why/storage/explain-backups.ts";
import { explainBadRun } from "../why/workloads/explain-job.ts";
import { findCrashes } from "./crash-problems.ts";
import type { Problem } from "./plan-deliveries.ts";

export interface Project {
  readonly namespace: string;
  readonly webhook: Secret;
  readonly secrets: readonly Stored<Secret>[];
}

/** An unfinished release of this age no longer holds back messages about crashes. */
const RELEASE_MS = 600_000;
const EXPIRING_MS = 14 * 24 * 3_600_000;
/** Limit for short-lived certificates. Their renewal begins earlier. */
const EXPIRING_SHARE = 1 / 4;

export function findProjectProblems(facts: Facts, project: Project): readonly Problem[] {
  const name = project.webhook.metadata.annotations?.[NOTIFY_TEST];
  const answer = healthyAnswer("this webhook", "gets the project's notifications");
  return [
    ...(name === undefined ? [] : [{ kind: "test", name, answer } as const]),
    ...findFailedReleases(project),
    ...findReleasedCrashes(facts, project),
    ...findFailedJobs(facts, project),
    ...findMissingBackups(facts, project),
    ...project.secrets.flatMap((secret) => findExpiry(facts, secret) ?? []),
  ];
}

/** Begins with the release that has added the webhook. */
function findFailedReleases({ webhook, secrets }: Project): readonly Problem[] {
  const records = secrets.filter(({ type }) => type === RELEASE);
  const addedAt = webhook.metadata.creationTimestamp ?? "";
  const earlier = records.filter(({ metadata }) => (metadata.creationTimestamp ?? "") <= addedAt);
  const first = Math.max(0, ...earlier.map((record) => releaseSummaryOf(record)?.number ?? 0));
  return records.flatMap((record): readonly Problem[] => {
    const release = releaseSummaryOf(record);
    if (!release?.failure || release.number < first) return [];
    const { number, author, failure } = release;
    const more = { evidence: failure.details };
    const answer = problemAnswer(
      `release ${number} by ${author}`,
      `failed: ${failure.reason}`,
      more,
    );
    return [{ kind: "release-failed", name: String(number), answer }];
  });
}

/** A release reports the crash of one of its new pods itself, unless its command was killed. */
function findReleasedCrashes(facts: Facts, { namespace, secrets }: Project): readonly Problem[] {
  const isReleasing = secrets.some((secret) => {
    const { state } = (secret.type === RELEASE && releaseSummaryOf(secret)) || {};
    const ageMs = facts.nowMs - Date.parse(secret.metadata.creationTimestamp ?? "");
    return (state === "pending" || state === "reverting") && ageMs < RELEASE_MS;
  });
  return findCrashes(facts, namespace).map((one) =>
    isReleasing ? { ...one, answer: undefined } : one,
  );
}

function findFailedJobs(facts: Facts, { namespace }: Project): readonly Problem[] {
  return (facts.list(CRON_JOBS, namespace) ?? []).flatMap((cron) => {
    const answer = explainBadRun(facts, cron);
    return answer ? { kind: "job-failed", name: cron.metadata.name, answer } : [];
  });
}

function findMissingBackups(facts: Facts, { namespace }: Project): readonly Problem[] {
  return (facts.list(PERSISTENT_VOLUME_CLAIMS, namespace) ?? []).flatMap((claim) => {
    const { reason, dueAtMs = facts.nowMs } = backupStateOf(claim) ?? {};
    const hasFailed = reason === "BackupFailed" || reason === "FilesMissing";
    if (!hasFailed && facts.nowMs - dueAtMs <= BACKUP_GRACE_MS) return [];
    // The answer is well while no pod asks for backups, as during a restart.
    const answer = withBackupState(facts, claim, "");
    return {
      kind: "backup-overdue",
      name: claim.metadata.name,
      answer: answer.isWell ? undefined : answer,
    };
  });
}

function findExpiry(facts: Facts, secret: Stored<Secret>): Problem | undefined {
  const { name, namespace } = secret.metadata;
  const chain = secret.data?.["tls.crt"];
  const found = chain && facts.inspectCertificate?.(chain, "");
  if (!found) return undefined;
  const limitMs = Math.min(EXPIRING_MS, (found.notAfterMs - found.notBeforeMs) * EXPIRING_SHARE);
  if (found.notAfterMs - facts.nowMs > limitMs) return undefined;
  const users = [
    ...(facts.list(INGRESSES, namespace) ?? [])
      .filter(({ spec }) => spec?.tls?.some(({ secretName }) => secretName === name))
      .map((object) => ({
        object,
        about: nameOf("ingress", object),
        requests: acmeRequestsOfIngress(object),
      })),
    ...(facts.list(GATEWAYS, namespace) ?? [])
      .filter(({ spec }) =>
        spec.listeners.some(({ tls }) => tls?.certificateRefs?.some((one) => one.name === name)),
      )
      .map((object) => ({
        object,
        about: nameOf("gateway", object),
        requests: acmeRequestsOfGateway(object),
      })),
  ];
  const state = certificateState(facts, secret, []);
  if (!state || users.length === 0) return undefined;
  const causes = users
    .flatMap((user) =>
      explainAcme(
        facts,
        user,
        user.requests.filter(({ secretName }) => secretName === name),
      ),
    )
    .filter(({ isWell }) => !isWell);
  const answer = problemAnswer(nameOf("secret", secret), state.text, { causes });
  return { kind: "certificate-expiring", name, answer };
}
