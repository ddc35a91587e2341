/**
 * Translates a securityContext: the user and groups of a container, and its isolation. Fields that
 * a runtime does not apply are listed, so that nobody relies on them. Pure.
 */
import { join } from "node:path";
import type { Container, Pod } from "@sagong/api/gen/core-v1";
import type { RuntimeImage } from "../runtime/image-service.ts";
import type {
  ContainerSecurity,
  ContainerUser,
  SecurityProfile,
} from "../runtime/model/container-config.ts";
import { RuntimeError } from "../runtime/runtime.ts";
import type { PodEvent } from "./pod-event.ts";
import type { ContainerSettings } from "./pod-rules.ts";

/**
 * Returns the user that a container runs as. The container's fields override the pod's, and both
 * override an add-on's settings. Undefined selects the runtime's default user. Throws `RuntimeError`
 * with the kubelet's message if runAsNonRoot forbids the user.
 */
export function containerUser(
  pod: Pod,
  container: Container,
  { runAs, addedGroups: added = [] }: ContainerSettings = {},
): ContainerUser | undefined {
  const context = {
    ...definedUserFields(pod.spec?.securityContext),
    ...definedUserFields(container.securityContext),
  };
  const { runAsNonRoot: nonRoot = false } = context;
  const [uid, user] = splitIdOrName(context.runAsUser ?? runAs?.user);
  const [gid, group] = splitIdOrName(context.runAsGroup ?? runAs?.group);
  if (nonRoot && uid === 0) {
    throw new RuntimeError(
      "CreateContainerConfigError",
      `container's runAsUser breaks non-root policy (pod: "${pod.metadata.name}_${pod.metadata.namespace}(${pod.metadata.uid})", container: ${container.name})`,
    );
  }
  const { fsGroup, supplementalGroups = [] } = pod.spec?.securityContext ?? {};
  const groups = [...supplementalGroups, fsGroup, ...added].filter((id) => typeof id === "number");
  // If a user has an explicit group, the user's groups from /etc/group are not added.
  const isStrict =
    pod.spec?.securityContext?.supplementalGroupsPolicy === "Strict" || runAs?.group !== undefined;
  const policy = isStrict ? { hasOnlyTheseGroups: true } : {};
  const names = { user, group, groups: added.filter((name) => typeof name === "string") };
  if ((user ?? group ?? names.groups[0]) !== undefined)
    return { uid, gid, nonRoot, groups, ...policy, names };
  if (groups.length > 0 || isStrict) return { uid, gid, nonRoot, groups, ...policy };
  return uid === undefined && gid === undefined && !nonRoot ? undefined : { uid, gid, nonRoot };
}

function splitIdOrName(
  given: number | string | undefined,
): readonly [id: number | undefined, name: string | undefined] {
  return typeof given === "string" ? [undefined, given] : [given, undefined];
}

/**
 * Checks the image's user if the pod requires a non-root user but sets none (the kubelet's
 * verifyRunAsNonRoot).
 */
export function checkImageUser(
  pod: Pod,
  container: Container,
  { user }: RuntimeImage,
  settings: ContainerSettings = {},
): void {
  const wanted = containerUser(pod, container, settings);
  // If the pod specifies the user by name, the runtime does this check.
  if (!wanted?.nonRoot || (wanted.uid ?? wanted.names?.user) !== undefined) return;
  const who = `(pod: "${pod.metadata.name}_${pod.metadata.namespace}(${pod.metadata.uid})", container: ${container.name})`;
  const refuse = (why: string): RuntimeError =>
    new RuntimeError(
      "CreateContainerConfigError",
      `container has runAsNonRoot and image ${why} ${who}`,
    );
  if (user && "name" in user) {
    throw refuse(`has non-numeric user (${user.name}), cannot verify user is non-root`);
  }
  if (!user || user.uid === 0) throw refuse("will run as root");
}

/**
 * Returns the isolation settings of a container. Its own fields override the pod's. Throws
 * `RuntimeError` for a Localhost profile without a name.
 */
export function containerSecurity(
  pod: Pod,
  { securityContext = {} }: Container,
  /** Folder of the seccomp profiles that pods refer to. */
  profileDir: string,
  { filtersSystemCalls }: ContainerSettings = {},
): ContainerSecurity {
  const ofPod = pod.spec?.securityContext;
  const usual = filtersSystemCalls ? { type: "RuntimeDefault" } : undefined;
  const seccomp = securityContext.seccompProfile ?? ofPod?.seccompProfile ?? usual;
  const appArmor = securityContext.appArmorProfile ?? ofPod?.appArmorProfile;
  const { add = [], drop = [] } = securityContext.capabilities ?? {};
  return {
    privileged: securityContext.privileged,
    readOnlyRootFilesystem: securityContext.readOnlyRootFilesystem,
    capabilities: { add, drop },
    seccomp: seccomp && profileOf(seccomp, (name) => join(profileDir, name)),
    appArmor: appArmor && profileOf(appArmor, (name) => name),
    noNewPrivileges: securityContext.allowPrivilegeEscalation === false,
    mayGainPrivileges: securityContext.allowPrivilegeEscalation,
    procMount: securityContext.procMount === "Unmasked" ? "Unmasked" : undefined,
  };
}

function profileOf(
  {
    type,
    localhostProfile = "",
  }: { readonly type: string; readonly localhostProfile?: string | undefined },
  nameOf: (profile: string) => string,
): SecurityProfile {
  if (type === "Localhost") {
    // Older kubelets treated a profile without a name as no profile (CVE-2023-2431).
    if (localhostProfile !== "") return { type, name: nameOf(localhostProfile) };
    const why = "localhostProfile must be set if the profile's type is Localhost";
    throw new RuntimeError("CreateContainerConfigError", why);
  }
  return { type: type === "Unconfined" ? "Unconfined" : "RuntimeDefault" };
}

interface UserFields {
  readonly runAsUser?: number | undefined;
  readonly runAsGroup?: number | undefined;
  readonly runAsNonRoot?: boolean | undefined;
}

function definedUserFields({ runAsUser, runAsGroup, runAsNonRoot }: UserFields = {}): UserFields {
  return {
    ...(runAsUser === undefined ? {} : { runAsUser }),
    ...(runAsGroup === undefined ? {} : { runAsGroup }),
    ...(runAsNonRoot === undefined ? {} : { runAsNonRoot }),
  };
}

/**
 * Returns the paths of security fields that are set but not in `applied`. Fields that request
 * nothing (false, an empty list or object) are skipped.
 */
export function ignoredSecurityFields({ spec }: Pod, applied: readonly string[]): string[] {
  return [
    ...ignoredFields("spec.securityContext", spec?.securityContext, applied),
    ...ignoredContainerFields({ spec }, "initContainers", applied),
    ...ignoredContainerFields({ spec }, "containers", applied),
  ];
}

/** Returns the paths of the ignored security fields for one list of containers. */
export function ignoredContainerFields(
  { spec }: Pick<Pod, "spec">,
  list: "containers" | "ephemeralContainers" | "initContainers",
  applied: readonly string[],
): string[] {
  return (spec?.[list] ?? []).flatMap(({ name, securityContext }) =>
    ignoredFields(`spec.${list}{${name}}.securityContext`, securityContext, applied),
  );
}

function ignoredFields(
  path: string,
  context: object | undefined,
  applied: readonly string[],
): string[] {
  return Object.entries(context ?? {}).flatMap(([field, value]) => {
    const isEmpty =
      value === undefined || (typeof value === "object" && Object.keys(value).length === 0);
    const asksForNothing = value === false && field !== "allowPrivilegeEscalation";
    return isEmpty || asksForNothing || applied.includes(field) ? [] : `${path}.${field}`;
  });
}

/** Returns a warning about fields that are not applied. */
export function notAppliedWarning(fields: readonly string[]): PodEvent {
  const message = `This node does not apply ${fields.join(", ")}`;
  return { type: "Warning", reason: "SecurityContextNotApplied", message };
}
