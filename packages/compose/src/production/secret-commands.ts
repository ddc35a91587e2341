/** Moves the parts of commands that come from variables out of the pod spec, into its Secret. Pure. */
import type { ComposeProject } from "../compose/load-project.js";
import { memberPath } from "../source/fields.js";
import type { Remarks } from "../source/remarks.js";
import { asMap, entryOf } from "../source/source-tree.js";
import type { Variable, Workload } from "../workload.js";

const HEALTH_TEST = "SAGONG_HEALTH_TEST";
/** Kubernetes expands no secret in probes and hooks, and the image may have no shell to do it. */
const STAYS_VISIBLE =
  "has the value of a variable, which everyone who may read pods can see: for a secret, set it in environment, and write $$NAME in a shell command";

export function withSecretCommands(
  workload: Workload,
  { services, substitutions }: ComposeProject,
  remarks: Remarks,
): Workload {
  const { container, path } = workload;
  const service = asMap(entryOf(services, workload.sourceName));
  for (const key of ["post_start", "pre_stop", "x-backup"])
    if (substitutions.has(key, service[key]))
      remarks.addWarning(memberPath(path, key), STAYS_VISIBLE);
  const words = [...(container.command ?? []), ...(container.args ?? [])].filter(
    (word) => substitutions.has("entrypoint", word) || substitutions.has("command", word),
  );
  const variables = workload.variables.concat(
    [...new Set(words)].map((value, at): Variable => ({
      name: `SAGONG_ARGUMENT_${at + 1}`,
      value,
      isSecret: true,
      isArgument: true,
    })),
  );
  const test = container.readinessProbe?.exec?.command ?? [];
  if (!substitutions.has("test", test)) return { ...workload, variables };
  const [shell = "", flag, script = ""] = test;
  if (test.length !== 3 || flag !== "-c" || !/(?:^|\/)(?:ba)?sh$/.test(shell)) {
    remarks.addWarning(`${path}.healthcheck.test`, STAYS_VISIBLE);
    return { ...workload, variables };
  }
  const exec = { command: [shell, flag, `eval "$${HEALTH_TEST}"`] };
  return {
    ...workload,
    variables: [...variables, { name: HEALTH_TEST, value: script, isSecret: true }],
    container: { ...container, readinessProbe: { ...container.readinessProbe, exec } },
  };
}
