/**
 * Docker-style health checks for pods with the annotation `sagong.dev/health-check`. Decides which
 * command runs when, and what its results mean. Pure.
 */
import type { Container, Pod } from "@sagong/api/gen/core-v1";
import {
  type ImageHealthCheck,
  type Outcome,
  probeCommand,
  type RuntimeImage,
} from "@sagong/node/for-add-ons";
import type { ContainerState } from "@sagong/node/runtime";
import {
  type Health,
  HEALTH_CHECK,
  HEALTH_DEFAULTS,
  type HealthSettings,
  parseHealthCheck,
} from "../annotations/index.ts";
import { readContainerAnnotation } from "./read-annotation.ts";

/** The complete check, stored with the container for the next agent. */
const CHECK_ANNOTATION = "sagong.dev/complete-health-check";
const DEFAULT_SHELL = ["/bin/sh", "-c"];
/** Maximum length of a check's output in the pod's condition. */
const OUTPUT_LENGTH_MAX = 1_024;
/**
 * Minimum time between two checks. Each check costs the node a process that runs outside the pod's
 * limits.
 */
const DELAY_MS_MIN = 500;

export interface HealthCheck extends Readonly<Record<keyof HealthSettings, number>> {
  readonly command: readonly string[];
}

export interface HealthProgress {
  readonly health: Health;
  /** Number of failures in a row. */
  readonly failures: number;
  readonly wasHealthy: boolean;
}

/** Annotations for a new container. Throws `RuntimeError` if the pod's annotation is invalid. */
export function healthAnnotations(
  pod: Pod,
  container: Container,
  image: Pick<RuntimeImage, "healthCheck" | "shell"> | undefined,
): Readonly<Record<string, string>> {
  const settings = readContainerAnnotation(pod, container, HEALTH_CHECK, parseHealthCheck);
  if (!settings) return {};
  const { healthCheck: { test, ...ofImage } = NO_CHECK, shell = DEFAULT_SHELL } = image ?? {};
  const [kind, ...words] = container.readinessProbe ? toDockerHealthTest(container) : test;
  if ((kind !== "CMD" && kind !== "CMD-SHELL") || words.length === 0) return {};
  const command = kind === "CMD" ? words : [...shell, ...words];
  const check: HealthCheck = {
    ...HEALTH_DEFAULTS,
    ...ofImage,
    ...settings,
    command,
  } as HealthCheck; // No setting is undefined.
  return { [CHECK_ANNOTATION]: JSON.stringify(check) };
}

/** Undefined if the container has no check of this kind. */
export function healthCheckOf({ annotations }: ContainerState): HealthCheck | undefined {
  const text = annotations[CHECK_ANNOTATION];
  return text === undefined ? undefined : (JSON.parse(text) as HealthCheck); // Written above.
}

/** Time between two checks. `ageMs` is the time since the container started. */
export function checkDelayMs(check: HealthCheck, { state }: Health, ageMs: number): number {
  const isStarting = state === "starting" && ageMs < check.startPeriodMs;
  return Math.max(DELAY_MS_MIN, isStarting ? check.startIntervalMs : check.intervalMs);
}

/** Applies the result of a check that began `ageMs` after the container had started. */
export function applyOutcome(
  progress: HealthProgress,
  outcome: Outcome,
  { check, ageMs }: { readonly check: HealthCheck; readonly ageMs: number },
): HealthProgress {
  const { health, wasHealthy } = progress;
  if (outcome.ok) {
    const isLate = health.state === "late" || (health.state === "unhealthy" && !wasHealthy);
    return { health: { state: isLate ? "late" : "healthy" }, failures: 0, wasHealthy: true };
  }
  if (health.state === "starting" && ageMs < check.startPeriodMs) return progress;
  const failures = progress.failures + 1;
  // Keep the first output, so that a check that prints the time does not keep changing the pod's
  // status.
  if (failures < check.retries || health.state === "unhealthy") return { ...progress, failures };
  const output = outcome.message.trim().slice(-OUTPUT_LENGTH_MAX);
  return { health: { state: "unhealthy", output }, failures, wasHealthy };
}

export function isHealthy({ state }: Health): boolean {
  return state === "healthy" || state === "late";
}

const NO_CHECK: ImageHealthCheck = { test: [] };

/**
 * Converts the probe to a Docker health test, so that a shell command runs in the image's SHELL.
 * Empty if the probe has no command.
 */
function toDockerHealthTest(container: Container): readonly string[] {
  const words = probeCommand(container.readinessProbe?.exec ?? {}, container);
  const isLine = words.length === 3 && DEFAULT_SHELL.every((word, at) => words[at] === word);
  return isLine ? ["CMD-SHELL", ...words.slice(2)] : ["CMD", ...words];
}
