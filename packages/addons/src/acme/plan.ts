/** Decides the next step for one certificate. Pure. */
import type { Secret } from "@sagong/api/gen/core-v1";
import { backoffMs, type BackoffPolicy, hashText } from "@sagong/base";
import { type IssuedCertificate, readIssuedCertificate } from "../annotations/index.ts";
import { findReachedLimit, newPastOrder, type PastOrder } from "./order-limits.ts";
import type { WantedCertificate } from "./wanted-certificates.ts";

/** The tries to get one certificate. It is removed when the certificate is stored. */
export interface Attempt {
  /** Hash of the server, the hosts and the annotation for retries. A change ends the back-off. */
  readonly input: number;
  readonly server: string;
  /** Number of orders so far. An order counts from its start, so that a crash cannot hide it. */
  readonly tries: number;
  readonly startedMs: number;
  readonly retryAtMs: number;
  /** End of the wait that the authority has asked for. Only another server ends it earlier. */
  readonly limitedUntilMs?: number | undefined;
  /** The cause of the last failure. */
  readonly problem?: string | undefined;
  readonly order?: OpenOrder | undefined;
}

export interface OpenOrder {
  readonly url: string;
  /** The key of the new certificate, in PEM format. */
  readonly privateKey: string;
  /** Answers to the order's challenges, by host. */
  readonly answers: Readonly<Record<string, string>>;
  /** URLs of the started challenges. Let's Encrypt reports them as `pending` until their checks end. */
  readonly startedChallenges?: readonly string[];
}

export interface CertificateFacts {
  readonly secret: Secret | undefined;
  readonly attempt: Attempt | undefined;
  readonly history: readonly PastOrder[];
  readonly server: string;
  readonly nowMs: number;
}

export type CertificateStep =
  /** The secret belongs to someone else. */
  | { readonly type: "leave" }
  | { readonly type: "keep"; readonly secret: Secret; readonly issued: IssuedCertificate }
  | { readonly type: "wait"; readonly untilMs: number; readonly why: string }
  | {
      readonly type: "order";
      readonly attempt: Attempt;
      readonly entry: PastOrder;
      /** Holds the same authority's certificate for some of the hosts. */
      readonly replaced: Secret | undefined;
    }
  | { readonly type: "continue"; readonly attempt: Attempt; readonly order: OpenOrder };

/** Four orders in the first hour. Let's Encrypt never pauses a host that fails once a day. */
const RETRY: BackoffPolicy = { firstMs: 120_000, factor: 3, maxMs: 86_400_000 };

export function planCertificate(
  wanted: WantedCertificate,
  { secret, attempt: known, history, server, nowMs }: CertificateFacts,
): CertificateStep {
  const issued = secret && readIssuedCertificate(secret);
  if (secret && !issued) return { type: "leave" };
  const isComplete =
    issued?.server === server && wanted.hosts.every((host) => issued.hosts.includes(host));
  if (secret && isComplete && nowMs < issued.renewAtMs) return { type: "keep", secret, issued };
  const input = hashText(JSON.stringify([server, wanted.hosts, wanted.retry]));
  const attempt = known?.input === input ? known : undefined;
  if (attempt?.order) {
    const { order, limitedUntilMs: untilMs = 0, problem: why = "" } = attempt;
    return untilMs > nowMs ? { type: "wait", untilMs, why } : { type: "continue", attempt, order };
  }
  const isRenewal = isComplete && issued.hosts.length === wanted.hosts.length;
  const entry = newPastOrder(wanted, { atMs: nowMs, server, isRenewal });
  const limit = findReachedLimit(entry, history);
  const limitedUntilMs = known?.server === server ? known.limitedUntilMs : undefined;
  const untilMs = Math.max(attempt?.retryAtMs ?? 0, limitedUntilMs ?? 0, limit?.untilMs ?? 0);
  if (untilMs > nowMs) {
    const reasons = [
      known && (known.problem ?? "the last order was interrupted"),
      limit && `Sagong makes at most ${limit.text}, to stay below the authority's limits`,
    ];
    return { type: "wait", untilMs, why: reasons.filter(Boolean).join("; ") };
  }
  const tries = (attempt?.tries ?? 0) + 1;
  const retryAtMs = nowMs + backoffMs(RETRY, tries);
  const isReplacement =
    issued?.server === server && wanted.hosts.some((host) => issued.hosts.includes(host));
  return {
    type: "order",
    attempt: { input, server, tries, startedMs: nowMs, retryAtMs },
    entry,
    replaced: isReplacement ? secret : undefined,
  };
}

/**
 * A certificate is renewed after two thirds of its lifetime, as Let's Encrypt recommends. If this
 * machine's clock is far ahead, a new certificate still rests for a tenth of its lifetime.
 */
export function renewalTimeOf(
  { notBeforeMs, notAfterMs }: { readonly notBeforeMs: number; readonly notAfterMs: number },
  nowMs: number,
): number {
  const lifetimeMs = notAfterMs - notBeforeMs;
  return Math.max(notBeforeMs + (lifetimeMs * 2) / 3, nowMs + lifetimeMs / 10);
}
