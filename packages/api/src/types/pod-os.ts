/** Fields that apply to only one operating system (k8s.io/kubernetes validateOS). */
import type { PodSecurityContext, PodSpec, SecurityContext } from "../gen/core-v1.ts";
import type { Check } from "../validation/checks.ts";

const NAMES = ["linux", "windows"];

const NOT_OF_WINDOWS_PODS: readonly (keyof PodSpec)[] = [
  "hostUsers",
  "hostPID",
  "hostIPC",
  "shareProcessNamespace",
];
const SHARED = [
  "appArmorProfile",
  "seLinuxOptions",
  "seccompProfile",
  "runAsUser",
  "runAsGroup",
] as const;
const NOT_OF_WINDOWS_CONTEXTS: readonly (keyof PodSecurityContext)[] = [
  ...SHARED,
  "fsGroup",
  "fsGroupChangePolicy",
  "sysctls",
  "supplementalGroups",
  "supplementalGroupsPolicy",
  "seLinuxChangePolicy",
];
const NOT_OF_WINDOWS_CONTAINERS: readonly (keyof SecurityContext)[] = [
  ...SHARED,
  "capabilities",
  "readOnlyRootFilesystem",
  "privileged",
  "allowPrivilegeEscalation",
  "procMount",
];

export const checkOs: Check<PodSpec> = (spec, at, errors) => {
  if (!spec.os) return;
  const { name } = spec.os;
  if (!name) return errors.required(`${at}.os.name`);
  if (!NAMES.includes(name)) return errors.notSupported(`${at}.os`, name, NAMES);
  const isWindows = name === "windows";
  const why = isWindows
    ? "cannot be set for a windows pod"
    : "windows options cannot be set for a linux pod";
  const refuse = <T extends object>(
    value: T | undefined,
    field: string,
    names: readonly (keyof T & string)[],
  ): void => {
    for (const one of names)
      if (value?.[one] !== undefined) errors.forbidden(`${field}.${one}`, why);
  };
  if (isWindows) refuse(spec, at, NOT_OF_WINDOWS_PODS);
  refuse(
    spec.securityContext,
    `${at}.securityContext`,
    isWindows ? NOT_OF_WINDOWS_CONTEXTS : ["windowsOptions"],
  );
  for (const list of ["initContainers", "containers", "ephemeralContainers"] as const) {
    for (const [i, { securityContext }] of (spec[list] ?? []).entries()) {
      const names = isWindows ? NOT_OF_WINDOWS_CONTAINERS : (["windowsOptions"] as const);
      refuse(securityContext, `${at}.${list}[${i}].securityContext`, names);
    }
  }
};
