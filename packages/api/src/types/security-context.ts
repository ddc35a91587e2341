/** Users, groups and privileges of containers (k8s.io/kubernetes ValidateSecurityContext). */
import type {
  AppArmorProfile,
  PodSecurityContext,
  SeccompProfile,
  SecurityContext,
  WindowsSecurityContextOptions,
} from "../gen/core-v1.ts";
import { relativePathErrors } from "../meta/formats.ts";
import { dnsSubdomainErrors } from "../meta/names.ts";
import {
  combineChecks,
  checkRange,
  type Check,
  checkEach,
  checkFields,
  checkFormat,
  oneOf,
} from "../validation/checks.ts";
import type { FieldErrors } from "../validation/field-errors.ts";

/** User and group ids: non-negative int32 values. */
const ID = checkRange(0, 0x7fff_ffff);
const PROFILES = ["Localhost", "RuntimeDefault", "Unconfined"];

interface Profile {
  readonly type: string;
  readonly localhostProfile?: string | undefined;
}

/** Seccomp and AppArmor profiles. A custom profile is a file on the node. */
function profileCheck(
  { system, field }: { readonly system: string; readonly field: string },
  checkPath: Check<string>,
): Check<Profile> {
  return ({ type, localhostProfile: path }, at, errors) => {
    if (!type) return errors.required(`${at}.type`, `type is required when ${field} is set`);
    if (!PROFILES.includes(type)) return errors.notSupported(`${at}.type`, type, PROFILES);
    const isOwn = type === "Localhost";
    if (isOwn && path === undefined)
      errors.required(`${at}.localhostProfile`, `must be set when ${system} type is Localhost`);
    else if (isOwn && path !== undefined) checkPath(path, `${at}.localhostProfile`, errors);
    else if (path !== undefined) {
      const why = `can only be set when ${system} type is Localhost`;
      errors.invalid(
        `${at}.localhostProfile`,
        system === "seccomp" ? { type, localhostProfile: path } : path,
        why,
      );
    }
  };
}

const SECCOMP: Check<SeccompProfile> = profileCheck(
  { system: "seccomp", field: "seccompProfile" },
  checkFormat(relativePathErrors),
);

const MAX_PROFILE_BYTES = 4_095;

const APP_ARMOR: Check<AppArmorProfile> = profileCheck(
  { system: "AppArmor", field: "appArmorProfile" },
  (path, at, errors) => {
    if (path !== path.trim()) errors.invalid(at, path, "must not be padded with whitespace");
    else if (path === "") errors.required(at, "must be set when AppArmor type is Localhost");
    if (path.length > MAX_PROFILE_BYTES) errors.tooLong(at, MAX_PROFILE_BYTES);
  },
);

const WINDOWS = checkFields<WindowsSecurityContextOptions>({
  gmsaCredentialSpecName: checkFormat(dnsSubdomainErrors),
});

const SHARED = {
  runAsUser: ID,
  runAsGroup: ID,
  seccompProfile: SECCOMP,
  windowsOptions: WINDOWS,
  appArmorProfile: APP_ARMOR,
};

export const checkSecurityContext: Check<SecurityContext> = combineChecks(
  checkFields<SecurityContext>({ ...SHARED, procMount: oneOf("Default", "Unmasked") }),
  checkPrivilegeEscalation,
);

function checkPrivilegeEscalation(context: SecurityContext, at: string, errors: FieldErrors): void {
  if (context.allowPrivilegeEscalation !== false) return;
  const cannot = (what: string): void =>
    errors.invalid(at, context, `cannot set \`allowPrivilegeEscalation\` to false and ${what}`);
  if (context.privileged) cannot("`privileged` to true");
  if (context.capabilities?.add?.includes("CAP_SYS_ADMIN"))
    cannot("`capabilities.Add` CAP_SYS_ADMIN");
}

export const checkPodSecurityContext: Check<PodSecurityContext> = checkFields<PodSecurityContext>({
  fsGroup: ID,
  ...SHARED,
  supplementalGroups: checkEach(ID),
  fsGroupChangePolicy: oneOf("Always", "OnRootMismatch"),
  supplementalGroupsPolicy: oneOf("Merge", "Strict"),
  seLinuxChangePolicy: oneOf("MountOption", "Recursive"),
});
