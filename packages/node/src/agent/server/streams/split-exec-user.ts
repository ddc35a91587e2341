import type { Container, Pod } from "@sagong/api/gen/core-v1";
import type { PodRules } from "../../pod/pod-rules.ts";
import type { ExecRequest } from "../../runtime/model/container-streams.ts";
import { UpgradeError } from "./upgrade.ts";

/**
 * Separates the user of `exec --user` from the command. Admission policies rely on the fields of a
 * security context, so an exec cannot override them. Throws `UpgradeError`.
 */
export function splitExecUser(
  words: readonly string[],
  pod: Pod,
  container: Container | undefined,
  rules: PodRules | undefined,
): Pick<ExecRequest, "command" | "user"> {
  const [first = "", ...command] = words;
  const user = command.length > 0 ? rules?.execUserOf(pod, first) : undefined;
  if (user === undefined) return { command: words };
  const isFixed = [pod.spec?.securityContext, container?.securityContext].some(
    (one) => one?.runAsNonRoot || (one?.runAsUser ?? one?.runAsGroup) !== undefined,
  );
  if (isFixed)
    throw new UpgradeError(
      403,
      "--user cannot override a numeric user or group of the service, or runAsNonRoot",
    );
  return { command, user };
}
