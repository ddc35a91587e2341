/** Moves the parts of commands that come from variables out of the pod spec, into its Secret. Pure. */
import { BACKUP_DUMP, BACKUP_RESTORE, parseBackupHook } from "@sagong/addons/annotations";
import { withPipefail } from "@sagong/api/extensions";
import { shellQuoted } from "@sagong/base";
import type { ComposeProject } from "../compose/load-project.ts";
import { memberPath } from "../source/fields.ts";
import type { Remarks } from "../source/remarks.ts";
import { asMap, entryOf } from "../source/source-tree.ts";
import type { Variable, Workload } from "../workload.ts";

const HEALTH_TEST = "SAGONG_HEALTH_TEST";
const HOOKS = [
  ["post_start", "postStart"],
  ["pre_stop", "preStop"],
] as const;
const BACKUP_HOOKS = [
  ["dump", BACKUP_DUMP],
  ["restore", BACKUP_RESTORE],
] as const;
const NEEDS_SHELL =
  "has the value of a variable, which /bin/sh reads from a Secret: for an image without a shell, write the value in the Compose file";

export function withSecretCommands(
  workload: Workload,
  { services, substitutions }: ComposeProject,
  remarks: Remarks,
): Workload {
  const { path } = workload;
  let { container, annotations } = workload;
  const service = asMap(entryOf(services, workload.sourceName));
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
  /** Kubernetes expands no secret in probes and hooks, so a shell in the container does. */
  const hide = (command: readonly string[], name: string, at: string): readonly string[] => {
    variables.push({ name, value: command.map(shellQuoted).join(" "), isSecret: true });
    remarks.addNote(at, NEEDS_SHELL);
    return ["/bin/sh", "-c", `eval "exec $${name}"`];
  };
  for (const [key, field] of HOOKS) {
    const given = container.lifecycle?.[field]?.exec?.command;
    if (!given || !substitutions.has(key, service[key])) continue;
    const command = hide(given, `SAGONG_${key.toUpperCase()}`, memberPath(path, key));
    container = {
      ...container,
      lifecycle: { ...container.lifecycle, [field]: { exec: { command } } },
    };
  }
  for (const [key, annotation] of BACKUP_HOOKS) {
    const given = annotations[annotation];
    if (!given || !substitutions.has(key, asMap(service["x-backup"])[key])) continue;
    // The node cannot see a pipeline in the Secret.
    const hook = withPipefail(parseBackupHook(given));
    const command = hide(hook, `SAGONG_BACKUP_${key.toUpperCase()}`, `${path}.x-backup.${key}`);
    annotations = { ...annotations, [annotation]: JSON.stringify(command) };
  }
  const test = container.readinessProbe?.exec?.command ?? [];
  if (substitutions.has("test", test)) {
    const [shell = "", flag = "", script = ""] = test;
    const isScript = test.length === 3 && flag === "-c" && /(?:^|\/)(?:ba)?sh$/.test(shell);
    if (isScript) variables.push({ name: HEALTH_TEST, value: script, isSecret: true });
    const command = isScript
      ? [shell, flag, `eval "$${HEALTH_TEST}"`]
      : hide(test, HEALTH_TEST, `${path}.healthcheck.test`);
    container = {
      ...container,
      readinessProbe: { ...container.readinessProbe, exec: { command } },
    };
  }
  return { ...workload, variables, container, annotations };
}
