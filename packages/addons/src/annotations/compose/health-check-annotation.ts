/**
 * This annotation enables Docker-style health checks for a pod's first container. The value is
 * `default`, or settings such as `interval=5s,retries=10`. The command comes from the container's
 * readiness probe, or else from the image's HEALTHCHECK. The result is reported as a pod condition.
 * Pure.
 */
import type { Pod, PodCondition } from "@sagong/api/gen/core-v1";
import { parseDurationMs } from "@sagong/base";

export const HEALTH_CHECK = "sagong.dev/health-check";
/** The condition's type. The condition exists while a container with a health check runs. */
export const HEALTH_CONDITION = "sagong.dev/Healthy";

/** A missing setting falls back to the image's value, and then to Docker's default. */
export interface HealthSettings {
  readonly intervalMs?: number | undefined;
  readonly timeoutMs?: number | undefined;
  readonly startPeriodMs?: number | undefined;
  readonly startIntervalMs?: number | undefined;
  readonly retries?: number | undefined;
}

/** Docker's defaults. */
export const HEALTH_DEFAULTS: Readonly<Record<keyof HealthSettings, number>> = {
  intervalMs: 30_000,
  timeoutMs: 30_000,
  startPeriodMs: 0,
  startIntervalMs: 5_000,
  retries: 3,
};

export interface Health {
  /** The state "late" means healthy now, but unhealthy before the first successful check. */
  readonly state: "starting" | "healthy" | "late" | "unhealthy";
  /** Output of the check that made the container unhealthy. */
  readonly output?: string | undefined;
}

const SETTINGS = [
  ["interval", "intervalMs"],
  ["timeout", "timeoutMs"],
  ["retries", "retries"],
  ["start-period", "startPeriodMs"],
  ["start-interval", "startIntervalMs"],
] as const;
const NO_SETTINGS = "default";

const FINDINGS = [
  { state: "starting", status: "Unknown", reason: "Starting" },
  { state: "healthy", status: "True", reason: "Healthy" },
  { state: "late", status: "True", reason: "HealthyTooLate" },
  { state: "unhealthy", status: "False", reason: "Unhealthy" },
] as const;

/** Throws an error that names the invalid entry. */
export function parseHealthCheck(text: string): HealthSettings {
  if (text === NO_SETTINGS) return {};
  const entries = text.split(",").map((entry) => {
    const [, name, given = ""] = /^([a-z-]+)=(.+)$/.exec(entry.trim()) ?? [];
    const [, key] = SETTINGS.find(([known]) => known === name) ?? [];
    const value = key === "retries" ? parseCount(given) : parseDurationMs(given);
    if (key !== undefined && value !== undefined && value >= 1) return [key, value] as const;
    const names = SETTINGS.map(([known]) => known).join(", ");
    throw new Error(
      `${JSON.stringify(entry.trim())} is invalid, expected ${NO_SETTINGS}, or NAME=VALUE with ${names} and a value above 0, such as interval=5s,retries=10`,
    );
  });
  return Object.fromEntries(entries);
}

export function healthCheckText(settings: HealthSettings): string {
  const entries = SETTINGS.flatMap(([name, key]) => {
    const value = settings[key];
    if (value === undefined) return [];
    if (key === "retries") return `${name}=${value}`;
    return value % 1_000 === 0 ? `${name}=${value / 1_000}s` : `${name}=${value}ms`;
  });
  return entries.join(",") || NO_SETTINGS;
}

/** The fields of the pod's condition for this health. */
export function healthConditionFields(
  health: Health,
): Pick<PodCondition, "status" | "reason" | "message"> {
  const { status, reason } = FINDINGS.find(({ state }) => state === health.state) ?? FINDINGS[0];
  return { status, reason, ...(health.output ? { message: health.output } : {}) };
}

/** Undefined if no container with a health check runs. `sinceMs` is the time of the last change. */
export function healthOf({ status }: Pod): (Health & { readonly sinceMs: number }) | undefined {
  const condition = status?.conditions?.find(({ type }) => type === HEALTH_CONDITION);
  const { state } = FINDINGS.find(({ reason }) => reason === condition?.reason) ?? {};
  const sinceMs = Date.parse(condition?.lastTransitionTime ?? "");
  return state && { state, output: condition?.message, sinceMs };
}

function parseCount(text: string): number | undefined {
  return /^\d{1,9}$/.test(text) ? Number(text) : undefined;
}
