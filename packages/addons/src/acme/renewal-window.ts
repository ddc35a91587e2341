/** Chooses a time in the authority's window for renewal (RFC 9773, 4.2). Pure. */
import { hashText, isRecord } from "@sagong/base";
import { AcmeError, type AcmeResponse } from "./acme-client.ts";

export interface RenewalChoice {
  readonly renewAtMs: number;
  /** Whether the whole window is before the planned time, as after a revocation. */
  readonly isUnexpected: boolean;
}

/** Returns undefined if the planned time stays. The authority cannot postpone a renewal. */
export function chooseInRenewalWindow(
  { json, headers }: Pick<AcmeResponse, "headers" | "json">,
  {
    id,
    plannedMs,
    nowMs,
  }: { readonly id: string; readonly plannedMs: number; readonly nowMs: number },
): RenewalChoice | undefined {
  const window = isRecord(json["suggestedWindow"]) ? json["suggestedWindow"] : {};
  const startMs = Date.parse(String(window["start"]));
  const endMs = Date.parse(String(window["end"]));
  if (!(startMs < endMs))
    throw new AcmeError(
      `suggestedWindow is ${JSON.stringify(window)}, expected a start before an end`,
    );
  // The hash spreads renewals over the window, and each check chooses the same time.
  const chosenMs = startMs + ((endMs - startMs) * hashText(id)) / 2 ** 32;
  // A clock that is far ahead would otherwise renew each new certificate at once.
  const isClockAhead = chosenMs <= nowMs && chosenMs > Date.parse(headers.date ?? "");
  if (isClockAhead || chosenMs >= plannedMs) return undefined;
  return { renewAtMs: Math.max(chosenMs, nowMs), isUnexpected: endMs < plannedMs };
}
