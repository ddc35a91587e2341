/**
 * The annotation that gives the main containers of a pod one of Docker's restart policies: `no`,
 * `always`, `on-failure` or `on-failure:3`. Pure.
 */
import type { Pod } from "@sagong/api/gen/core-v1";

export const RESTART_POLICY = "sagong.dev/restart-policy";

export interface RestartPolicy {
  readonly when: "no" | "always" | "on-failure";
  /** Maximum number of restarts for `on-failure`. Default: no limit. */
  readonly retries?: number | undefined;
}

export const RESTART_POLICY_FORMS = "no, always, on-failure or on-failure:N";

/** Returns undefined if the text is invalid. `on-failure:0` has no limit, as in Docker. */
export function parseRestartPolicy(text: string): RestartPolicy | undefined {
  if (text === "no" || text === "always") return { when: text };
  const found = /^on-failure(?::(\d{1,9}))?$/.exec(text);
  if (!found) return undefined;
  const retries = Number(found[1] ?? 0);
  return { when: "on-failure", ...(retries > 0 ? { retries } : {}) };
}

export function restartPolicyText({ when, retries }: RestartPolicy): string {
  return retries === undefined ? when : `${when}:${retries}`;
}

/** Undefined without a valid annotation. The node reports an invalid one when a container starts. */
export function restartPolicyOf({ metadata }: Pod): RestartPolicy | undefined {
  const text = metadata.annotations?.[RESTART_POLICY];
  return text === undefined ? undefined : parseRestartPolicy(text);
}
