/** Adjusts variables and mounts that Docker accepts but Kubernetes refuses. Pure. */
import { configKeyErrors, variableNameErrors } from "@sagong/api/meta";
import type { Remarks } from "../source/remarks.ts";
import type { Mount, Workload } from "../workload.ts";

export function dropInvalidSettings(workload: Workload, remarks: Remarks): Workload {
  const variables = workload.variables.filter(({ name }) => {
    if (name !== "" && variableNameErrors(name).length === 0) return true;
    const why = `the variable ${JSON.stringify(name)} is left out: names must be printable ASCII`;
    remarks.addWarning(workload.path, why);
    return false;
  });
  return {
    ...workload,
    variables,
    mounts: distinctMounts(workload, remarks),
  };
}

const MAX_KEY = 253;

/**
 * Returns the Secret key for a variable. Keys allow a smaller set of characters than variable names
 * do.
 */
export function secretKeyOf(name: string): string {
  if (configKeyErrors(name).length === 0) return name;
  const escaped = name.replaceAll(/\W/g, (character) => `.${character.charCodeAt(0)}.`);
  return escaped.slice(0, MAX_KEY);
}

function distinctMounts({ mounts, path }: Workload, remarks: Remarks): readonly Mount[] {
  return mounts.filter((mount, at) => {
    if (mounts.findIndex((other) => other.path === mount.path) === at) return true;
    remarks.addWarning(path, `${mount.path} is mounted twice: only the first mount is used`);
    return false;
  });
}
