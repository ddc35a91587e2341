/**
 * Judges the machine's clock by comparing it with the cluster's certificates and the registries'
 * clocks. Pure.
 */
import { humanDuration } from "@sagong/api/meta";
import type { ListedCertificate } from "@sagong/client/pki";
import {
  commandFor,
  type Finding,
  okFinding,
  problemFinding,
  skippedFinding,
  warningFinding,
  withSudoIfNeeded,
} from "./finding.ts";
import type { DoctorTarget, MachineFacts } from "./machine-facts.ts";

export interface ClockFacts {
  readonly nowMs: number;
  readonly certificates: readonly ListedCertificate[];
  /** This machine's time minus a registry's time. Undefined if no registry has answered. */
  readonly registry: { readonly host: string; readonly aheadMs: number } | undefined;
}

export const SET_CLOCK = "timedatectl set-ntp true";
/** Smallest difference that is reported. Tokens have less tolerance than that. */
const SKEW_MS_MAX = 60_000;

export function diagnoseClock(
  { nowMs, certificates, registry }: ClockFacts,
  { target, machine }: { readonly target: DoctorTarget; readonly machine: MachineFacts },
): Finding {
  const fix = withSudoIfNeeded(SET_CLOCK, machine);
  const isRight = registry !== undefined && Math.abs(registry.aheadMs) < SKEW_MS_MAX;
  const invalid = certificates.find(({ startMs, endMs }) => nowMs < startMs || nowMs > endMs);
  if (invalid) {
    const { name, startMs, endMs } = invalid;
    const isEarly = nowMs < startMs;
    const [side, limit] = isEarly ? ["behind the start", startMs] : ["past the end", endMs];
    const found = `The clock (${timeText(nowMs)}) is ${side} of the certificate ${name} (${timeText(limit)})`;
    if (isEarly && !isRight)
      return problemFinding(
        "clock",
        `${found}. If the clock is right, the next start renews the certificate`,
        fix,
      );
    const start = commandFor(target, target.machine === undefined ? "start" : "init");
    return problemFinding(
      "clock",
      `${found}. A start renews it`,
      target.process ? `${commandFor(target, "stop")} && ${start}` : start,
    );
  }
  if (registry && !isRight) {
    const { host, aheadMs } = registry;
    const side = aheadMs > 0 ? "ahead of" : "behind";
    const message = `The clock is ${humanDuration(Math.abs(aheadMs))} ${side} that of ${host}, so tokens and certificates may be refused`;
    return warningFinding("clock", message, fix);
  }
  const witnesses = [
    ...(registry ? [registry.host] : []),
    ...(certificates.length > 0 ? ["the cluster's certificates"] : []),
  ];
  return witnesses.length > 0
    ? okFinding("clock", `The clock agrees with ${witnesses.join(" and ")}`)
    : skippedFinding(
        "clock",
        "There is neither a certificate nor an answer of a registry to compare the clock with",
      );
}

function timeText(ms: number): string {
  return new Date(ms).toISOString().replace(/\.\d+/, "");
}
