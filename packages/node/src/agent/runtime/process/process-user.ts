/**
 * Determines the user of a host process. Uses the user and group from the container's configuration
 * if this agent may switch to them. Otherwise the container is refused, because it must never run
 * as a different user than the spec says.
 */
import { existsSync, readFileSync } from "node:fs";
import { CAPABILITIES, shortName } from "../capability-names.ts";
import { asHostUser } from "../host-user.ts";
import type { ContainerSecurity, ContainerUser } from "../model/container-config.ts";
import type { ProcessUser } from "../model/container-state.ts";
import { readOwnCapabilities } from "../proc-files.ts";
import { configError } from "../runtime.ts";
import { POD_USER, podGroups } from "./pod-user.ts";

export interface ProcessUserContext {
  /** User id of the agent. */
  readonly ownUid: number;
  readonly ownGid: number;
  /** Group that gives users other than root access to the pod's folders (`PodSandbox.group`). */
  readonly podGroup: number | undefined;
  /** Content of /etc/passwd, for finding a user's primary group. */
  readonly passwd: string;
}

/** Returns undefined if the process keeps the agent's own user. Throws `RuntimeError`. */
export function processUser(
  wanted: ContainerUser | undefined,
  place: ProcessUserContext,
): ProcessUser | undefined {
  if (!wanted) return undefined;
  const { ownUid, ownGid, podGroup } = place;
  const uid = wanted.uid ?? ownUid;
  if (wanted.nonRoot && uid === 0) {
    throw configError(
      "container has runAsNonRoot and would run as root, as this node agent does: set runAsUser",
    );
  }
  const gid = wanted.gid ?? (wanted.uid === undefined ? ownGid : primaryGroup(uid, place.passwd));
  const { groups = [] } = wanted;
  const isOwn = uid === ownUid && gid === ownGid;
  // Groups alone are no reason to refuse a container. `features` tells whether they are applied.
  if (isOwn && (groups.length === 0 || ownUid !== 0)) return undefined;
  if (ownUid !== 0) {
    throw configError(
      `Cannot run container as user ${uid} and group ${gid}: this node agent runs as user ${ownUid}, expected root, which alone may change users`,
    );
  }
  return { uid, gid, groups: [...podGroups(podGroup), ...groups] };
}

/** Throws `RuntimeError` if the user or a group is given as a name from an image. */
export function refuseUserNames({ names }: Pick<ContainerUser, "names"> = {}): void {
  const name = names?.user ?? names?.group ?? names?.groups[0];
  if (name === undefined) return;
  throw configError(
    `Cannot look up the user or group "${name}": a host process has no image, expected an id`,
  );
}

/** `hostUser` is the user who started an agent that is in a user namespace (host-user.ts). */
export function readUserContext(
  podGroup: number | undefined,
  hostUser: ProcessUser | undefined,
): ProcessUserContext {
  return {
    podGroup,
    ownUid: hostUser?.uid ?? process.getuid?.() ?? 0,
    ownGid: hostUser?.gid ?? process.getgid?.() ?? 0,
    passwd: existsSync("/etc/passwd") ? readFileSync("/etc/passwd", "utf8") : "",
  };
}

/**
 * Returns a command that changes to `user`, gives up the dropped capabilities, and then executes
 * `command`. Uses setpriv of util-linux, because the shell that watches the process must keep the
 * agent's user. Throws `RuntimeError` if setpriv is missing.
 */
export function wrapAsUser(
  user: ProcessUser | undefined,
  command: readonly string[],
  { hostUser, security }: { hostUser: ProcessUser | undefined; security: ContainerSecurity },
): string[] {
  if (hostUser && !user) return asHostUser(hostUser, command);
  const dropped = dropsCapabilities(security) && mayDropCapabilities() ? droppedBits(security) : [];
  if (!user && dropped.length === 0) return [...command];
  const setpriv = findSetpriv();
  if (setpriv === undefined) {
    throw configError(
      `Cannot run container as user ${user?.uid}: none of ${SETPRIV.join(", ")} is on this host, expected util-linux's setpriv`,
    );
  }
  // Root regains its bounding and inheritable sets with each program that it executes.
  const removals = dropped.map((bit) => `-cap_${bit}`);
  const mayBindPorts =
    user?.uid === POD_USER &&
    hasBit("CapPrm", NET_BIND_SERVICE) &&
    !dropped.includes(NET_BIND_SERVICE);
  const inherited = [...removals, ...(mayBindPorts ? ["+net_bind_service"] : [])];
  return [
    setpriv,
    ...(user ? userFlags(user) : []),
    ...(removals.length > 0 ? [`--bounding-set=${removals.join(",")}`] : []),
    ...(inherited.length > 0 ? [`--inh-caps=${inherited.join(",")}`] : []),
    // Pods may listen at ports below 1024, as containers from images may.
    ...(mayBindPorts ? ["--ambient-caps=+net_bind_service"] : []),
    "--",
    ...command,
  ];
}

/** Whether a container ends up without the capabilities that it drops. Only root has any. */
export function appliesDroppedCapabilities(hostUser: ProcessUser | undefined): boolean {
  return hostUser !== undefined || process.getuid?.() !== 0 || mayDropCapabilities();
}

/**
 * Returns a command that cannot gain rights through setuid programs or file capabilities
 * (no_new_privs). Applies if the container asks for it, or if root starts the container as another
 * user. Other containers can still use `sudo`, because they already have the rights of the person
 * who started the node.
 */
export function withoutNewPrivileges(
  command: readonly string[],
  security: ContainerSecurity,
  user?: ProcessUser,
): readonly string[] {
  const { noNewPrivileges, mayGainPrivileges, privileged } = security;
  const isOtherUser = user !== undefined && user.uid !== 0;
  // Without root, only this keeps a setuid program from bringing dropped capabilities back.
  const isNeeded = noNewPrivileges || (dropsCapabilities(security) && !mayDropCapabilities());
  if (!isNeeded && (!isOtherUser || mayGainPrivileges || privileged)) return command;
  // Without setpriv, an event says that the field is not applied.
  const setpriv = findSetpriv();
  return setpriv === undefined ? command : [setpriv, "--no-new-privs", "--", ...command];
}

export function findSetpriv(): string | undefined {
  return SETPRIV.find((path) => existsSync(path));
}

const NET_BIND_SERVICE = CAPABILITIES.indexOf("NET_BIND_SERVICE");
const SETPCAP = CAPABILITIES.indexOf("SETPCAP");

function userFlags({ uid, gid, groups }: ProcessUser): readonly string[] {
  const groupsFlag = groups.length === 0 ? "--clear-groups" : `--groups=${groups.join(",")}`;
  return [`--reuid=${uid}`, `--regid=${gid}`, groupsFlag];
}

function dropsCapabilities({ privileged, capabilities }: ContainerSecurity): boolean {
  return !privileged && capabilities !== undefined && capabilities.drop.length > 0;
}

/** Returns the numbers of the agent's capabilities that the container drops, and does not add. */
function droppedBits({ capabilities }: ContainerSecurity): readonly number[] {
  const added = capabilities?.add.map(shortName) ?? [];
  const dropped = capabilities?.drop.map(shortName) ?? [];
  const dropsAll = dropped.includes("ALL") && !added.includes("ALL");
  return CAPABILITIES.flatMap((name, bit) =>
    (dropsAll || dropped.includes(name)) && !added.includes(name) && hasBit("CapBnd", bit)
      ? bit
      : [],
  );
}

function mayDropCapabilities(): boolean {
  return findSetpriv() !== undefined && hasBit("CapPrm", SETPCAP);
}

function hasBit(set: "CapBnd" | "CapPrm", bit: number): boolean {
  return ((readOwnCapabilities(set) >> BigInt(bit)) & 1n) === 1n;
}

const SETPRIV: readonly string[] = ["/usr/bin/setpriv", "/bin/setpriv"];

/**
 * Returns the primary group in passwd(5) (name:password:uid:gid:…). An unknown user gets the group
 * with the same number.
 */
function primaryGroup(uid: number, passwd: string): number {
  const line = passwd.split("\n").find((text) => text.split(":")[2] === String(uid));
  const gid = Number(line?.split(":")[3]);
  return Number.isInteger(gid) && line !== undefined ? gid : uid;
}
