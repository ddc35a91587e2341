/**
 * Converts `healthcheck` to the settings of a check by Docker's rules, and to a readiness probe with
 * its command. A liveness probe would be wrong: Docker does not restart an unhealthy container, but
 * only delays the services that depend on it.
 */
import { HEALTH_DEFAULTS, type HealthSettings } from "@sagong/addons/annotations";
import type { Probe } from "@sagong/api/gen/core-v1";
import { parseDurationMs } from "@sagong/base";
import { type Fields, unexpectedValueError } from "../source/fields.ts";
import type { NamedService } from "./compose-context.ts";

export interface ServiceHealth {
  /** Undefined if all health checks are disabled, including the image's check. */
  readonly health?: HealthSettings;
  /** Undefined if the service has no test of its own. */
  readonly readinessProbe?: Probe;
}

export function healthOf({ name, service, needs }: NamedService): ServiceHealth {
  const check = service.fields("healthcheck");
  const test = check.texts("test");
  const isOff = check.flag("disable") === true || test[0] === "NONE";
  const health: HealthSettings = {
    intervalMs: readMs(check, "interval"),
    timeoutMs: readMs(check, "timeout"),
    startPeriodMs: readMs(check, "start_period"),
    startIntervalMs: readMs(check, "start_interval"),
    retries: check.integer("retries") || undefined,
  };
  check.reportUnreadFields();
  const isAwaited = needs.get(name)?.has("service_healthy") === true;
  if (isOff) {
    if (isAwaited)
      check.remarks.addWarning(
        check.path,
        "is turned off, so services that need it healthy only wait until it runs",
      );
    return {};
  }
  if (test.length > 0)
    return { health, readinessProbe: probeOf(commandOf(test, check.at("test")), health) };
  if (isAwaited || check.keys.length > 0)
    check.remarks.addPortabilityNote(
      check.path,
      "uses the test of the image, which other clusters do not run",
    );
  return { health };
}

/** A duration in whole seconds, as the fields of Kubernetes require. */
export function durationSeconds(text: string, path: string): number {
  return toSeconds(parseMs(text, path));
}

/**
 * Only other clusters use the probe's timings. Kubernetes' default timeout of one second would be
 * too short.
 */
function probeOf(command: readonly string[], health: HealthSettings): Probe {
  const {
    intervalMs,
    timeoutMs = HEALTH_DEFAULTS.timeoutMs,
    retries = HEALTH_DEFAULTS.retries,
  } = health;
  return {
    exec: { command },
    ...(intervalMs === undefined ? {} : { periodSeconds: toSeconds(intervalMs) }),
    timeoutSeconds: toSeconds(timeoutMs),
    ...(retries === HEALTH_DEFAULTS.retries ? {} : { failureThreshold: retries }),
  };
}

function commandOf(test: readonly string[], path: string): readonly string[] {
  const [kind, ...words] = test;
  if (kind === "CMD" && words.length > 0) return words;
  if (kind === "CMD-SHELL" && words.length > 0) return ["/bin/sh", "-c", ...words];
  throw unexpectedValueError(path, test, `a text, or a list that begins with "CMD" or "CMD-SHELL"`);
}

/** Zero counts as missing, as in Docker. */
function readMs(fields: Fields, key: string): number | undefined {
  const text = fields.text(key);
  if (text === undefined || text === "") return undefined;
  return Math.ceil(parseMs(text, fields.at(key))) || undefined;
}

function parseMs(text: string, path: string): number {
  const ms = parseDurationMs(/^\d+$/.test(text) ? `${text}s` : text);
  if (ms === undefined || ms < 0)
    throw unexpectedValueError(path, text, "a duration such as 30s or 1m30s");
  return ms;
}

function toSeconds(ms: number): number {
  return Math.max(1, Math.ceil(ms / 1_000));
}
