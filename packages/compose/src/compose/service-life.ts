/** Converts the restart policy of a service. */
import type { Workload } from "../workload.js";
import type { NamedService } from "./compose-context.js";

/**
 * Whether the service runs forever or completes. This follows from the conditions of dependent
 * services and from its restart policy.
 */
export function lifeOf(
  { name, service, needs }: NamedService,
  isServer: boolean,
): Pick<Workload, "runs" | "retries"> {
  const deploy = service.fields("deploy");
  const policy = deploy.fields("restart_policy");
  const mode = deploy.text("mode") ?? "replicated";
  const restart = policy.text("condition") ?? service.text("restart");
  const attempts =
    policy.integer("max_attempts") ?? Number(/^on-failure:(\d+)$/.exec(restart ?? "")?.[1] ?? 0);
  policy.pass("delay", "window");
  policy.loseRest();
  const conditions = needs.get(name) ?? new Set();
  const isOnce =
    mode.endsWith("-job") ||
    conditions.has("service_completed_successfully") ||
    (/^(?:no|none|false)$/.test(restart ?? "") && !isServer && conditions.size === 0);
  if (isOnce) return { runs: "once", ...(attempts > 0 ? { retries: attempts } : {}) };
  return { runs: mode === "global" ? "on-every-node" : "always" };
}
