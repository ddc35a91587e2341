/** Reads HEALTHCHECK and SHELL from the configuration of an image. Invalid values count as missing. Pure. */
import type { ImageConfig } from "../../../../images/format/manifest.ts";
import type { RuntimeImage } from "../../image-service.ts";

const NS_PER_MS = 1_000_000;

export function imageHealthCheck({
  config,
}: ImageConfig): Pick<RuntimeImage, "healthCheck" | "shell"> {
  const { Healthcheck: check, Shell: shell } = config ?? {};
  const ofShell = isNonEmptyStringArray(shell) ? { shell } : {};
  if (!check) return ofShell;
  const settings = {
    intervalMs: Number(check.Interval) / NS_PER_MS,
    timeoutMs: Number(check.Timeout) / NS_PER_MS,
    startPeriodMs: Number(check.StartPeriod) / NS_PER_MS,
    startIntervalMs: Number(check.StartInterval) / NS_PER_MS,
    retries: Number(check.Retries),
  };
  // Zero stands for the default. Docker refuses times below a millisecond.
  const given = Object.fromEntries(Object.entries(settings).filter(([, value]) => value >= 1));
  return {
    ...ofShell,
    healthCheck: { ...given, test: isNonEmptyStringArray(check.Test) ? check.Test : [] },
  };
}

function isNonEmptyStringArray(value: unknown): value is readonly string[] {
  return Array.isArray(value) && value.length > 0 && value.every((one) => typeof one === "string");
}
