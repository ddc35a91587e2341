/** Converts the restart policy of a service. Pure. */
import { parseRestartPolicy, type RestartPolicy } from "@sagong/addons/annotations";
import { type Fields, unexpectedValueError } from "../source/fields.ts";
import type { Workload } from "../workload.ts";
import type { NamedService } from "./compose-context.ts";
import { durationSeconds } from "./healthcheck.ts";

/**
 * Alternative names for restart policies. A stopped container stays stopped under every policy, so
 * `unless-stopped` means `always`.
 */
const SYNONYMS: ReadonlyMap<string, string> = new Map([
  ["none", "no"],
  ["false", "no"],
  ["any", "always"],
  ["unless-stopped", "always"],
]);

/**
 * Returns the service's restart policy, and whether the service becomes a Job. The Job decision
 * depends on the conditions of dependent services and on an explicit `restart: "no"`.
 */
export function runPolicyOf(
  { name, service, needs }: NamedService,
  isServer: boolean,
): Pick<Workload, "runs" | "restart"> {
  const { remarks } = service;
  const mode = service.fields("deploy").text("mode") ?? "replicated";
  const given = policyOf(service);
  const restart = given ?? { when: "no" };
  const conditions = needs.get(name) ?? new Set();
  const isOnce =
    mode.endsWith("-job") ||
    conditions.has("service_completed_successfully") ||
    (given?.when === "no" && !isServer && conditions.size === 0);
  if (!isOnce) {
    if (restart.when !== "always")
      remarks.addPortabilityNote(
        "services",
        "other clusters restart each one that ends, whatever its restart policy",
      );
    return { runs: mode === "global" ? "on-every-node" : "always", restart };
  }
  if (restart.when !== "no")
    remarks.addPortabilityNote(
      service.at("restart"),
      "other clusters do not try this Job again after a failure",
    );
  if (restart.when !== "always") return { runs: "once", restart };
  remarks.addWarning(
    service.at("restart"),
    "the service has to complete, so it only restarts after a failure",
  );
  return { runs: "once", restart: { when: "on-failure" } };
}

/** Endless retries, or a run that hangs, would keep a scheduled job from its next run. */
export function scheduledPolicyOf(
  service: Fields,
): Pick<Workload, "runs" | "restart" | "deadlineSeconds"> {
  const deadline = service.text("x-deadline") ?? "24h";
  const deadlineSeconds = durationSeconds(deadline, service.at("x-deadline"));
  if (deadlineSeconds <= 1)
    throw unexpectedValueError(
      service.at("x-deadline"),
      deadline,
      "more than a second, such as 72h",
    );
  const given = policyOf(service);
  const isLimited = given?.when === "on-failure" && Boolean(given.retries);
  return { runs: "once", restart: isLimited ? given : { when: "no" }, deadlineSeconds };
}

/**
 * Each value in `deploy.restart_policy` replaces its part of `restart`. Undefined if the service
 * names no policy.
 */
function policyOf(service: Fields): RestartPolicy | undefined {
  const plain = readPolicy(service, "restart");
  const fields = service.fields("deploy").fields("restart_policy");
  if (fields.keys.length === 0) return plain;
  const policy = readPolicy(fields, "condition") ?? plain;
  if (!policy)
    fields.remarks.addNote(
      fields.path,
      "has no condition, so the service does not restart, as with Docker Compose",
    );
  const retries = fields.integer("max_attempts");
  for (const key of ["delay", "window"]) {
    if (fields.text(key) !== undefined)
      fields.remarks.addNote(fields.at(key), "has no effect, as with Docker Compose");
  }
  fields.reportUnreadFields();
  if (policy?.when === "on-failure")
    return { ...policy, retries: (retries ?? plain?.retries) || undefined };
  if (policy?.when === "always" && retries)
    fields.remarks.addWarning(
      fields.at("max_attempts"),
      "only applies to the condition on-failure",
    );
  return policy;
}

function readPolicy(fields: Fields, key: string): RestartPolicy | undefined {
  const text = fields.text(key);
  if (text === undefined || text === "") return undefined;
  const policy = parseRestartPolicy(SYNONYMS.get(text) ?? text);
  if (policy) return policy;
  const expected =
    key === "restart"
      ? "no, always, unless-stopped, on-failure or on-failure:N"
      : "none, on-failure or any";
  throw unexpectedValueError(fields.at(key), text, expected);
}
