/**
 * Gives a pod's processes their own host name, /etc/hosts, /etc/resolv.conf and service account
 * folder. Also protects read-only volumes, and hides some of the machine's files. The pod's files are
 * mounted over the machine's in a mount namespace, so no other process sees them. Needs Linux and
 * permission to mount.
 */
import { existsSync, mkdirSync } from "node:fs";
import { join } from "node:path";
import { ACCOUNT_FOLDER } from "@sagong/api";
import { ignoreCodes } from "@sagong/base";
import { mayMount } from "../../mounts.ts";
import type { MountAccess } from "./mount-access.ts";

export interface PodNameFiles {
  /** The host name. Default: the machine's name. */
  readonly hostname: string | undefined;
  /** Path of the file. Undefined: the machine's file. The same applies to `resolvConf`. */
  readonly hosts: string | undefined;
  readonly resolvConf: string | undefined;
  /** Folder with the token of the pod's service account. Undefined if there is none. */
  readonly account?: string | undefined;
}

export interface HiddenFiles {
  /** Files and sockets that appear empty to the pod. */
  readonly files: readonly string[];
  /** A folder in which the pod sees only the listed paths. The paths are relative to the folder. */
  readonly home?: { readonly path: string; readonly visible: readonly string[] } | undefined;
  /** Replaces /etc/passwd. */
  readonly passwd?: string | undefined;
}

const UNSHARE = "/usr/bin/unshare";

/**
 * The script's arguments are a host name, a folder with its visible paths, pairs of a mode and a
 * path (mount-access.ts), pairs of files, and the command.
 * Writing the kernel's hostname file sets the name in this namespace only. The root user
 * of a user namespace may not write that file, and uses hostname(1) instead.
 *
 * An empty folder is mounted over the hidden folder, and the visible paths are mounted into it. The
 * original paths are reached through a descriptor, which is closed afterwards.
 */
const ENTER = `
[ -z "$1" ] || { echo "$1" >/proc/sys/kernel/hostname; } 2>/dev/null || hostname "$1" || exit 125
home=$2
shift 2
here=$(pwd -P)
if [ -n "$home" ]; then
  exec 9<"$home"
  /bin/mount -t tmpfs -o mode=0755,size=1m tmpfs "$home" || exit 125
  while [ "$1" != -- ]; do
    if [ -d "/proc/self/fd/9/$1" ]; then
      mkdir -p "$home/$1"
    else
      mkdir -p "$(dirname "$home/$1")" && : >"$home/$1"
    fi
    /bin/mount --no-canonicalize --rbind "/proc/self/fd/9/$1" "$home/$1" || exit 125
    shift
  done
  exec 9<&-
fi
shift
while [ "$1" != -- ]; do
  [ "$2" = / ] || /bin/mount --rbind "$2" "$2" || exit 125
  # A second call, because only a remount keeps the flags that a user namespace may not remove.
  [ "$1" = rw ] || /bin/mount -o remount,bind,ro "$2" || exit 125
  shift 2
done
shift
cd "$here" || exit 125
while [ "$1" != -- ]; do
  /bin/mount --bind "$1" "$2" || exit 125
  shift 2
done
shift
exec "$@"
`;

export function canOverrideFiles(): boolean {
  return existsSync(UNSHARE) && mayMount();
}

/** Returns a command that runs `command` with these files in place of the machine's. */
export function withFileOverrides(
  { hostname, hosts, resolvConf, account }: PodNameFiles,
  {
    files: hidden,
    home,
    passwd,
    access,
  }: HiddenFiles & { readonly access: readonly MountAccess[] },
  command: readonly string[],
): readonly string[] {
  const files = [
    ...hidden.map((path) => ["/dev/null", path]),
    [passwd, "/etc/passwd"],
    [hosts, "/etc/hosts"],
    [resolvConf, "/etc/resolv.conf"],
    [account, account && serviceAccountMountPoint()],
  ].flatMap(([own, machines]) => (own && machines && existsSync(machines) ? [own, machines] : []));
  if (hostname === undefined && files.length === 0 && access.length === 0 && !home) return command;
  const namespaces = ["--mount", ...(hostname === undefined ? [] : ["--uts"])];
  const visible = home?.visible.filter((path) => existsSync(join(home.path, path))) ?? [];
  const modes = access.flatMap(({ mode, path }) => [mode, path]);
  const words = [
    hostname ?? "",
    home?.path ?? "",
    ...visible,
    "--",
    ...modes,
    "--",
    ...files,
    "--",
  ];
  const program = ["/bin/sh", "-c", ENTER, "sagong-view", ...words];
  // Later mounts of the machine become visible, but mounts made here do not become visible on the
  // machine.
  return [UNSHARE, ...namespaces, "--propagation", "slave", ...program, ...command];
}

/**
 * Returns the host folder over which the service account is mounted. The folder is created if it is
 * missing, and is empty outside of pods. Returns undefined if the folder cannot be created.
 * Programs then find the account only through $KUBECONFIG.
 */
function serviceAccountMountPoint(): string | undefined {
  return ignoreCodes(["EACCES", "EROFS", "EPERM"], () => {
    mkdirSync(ACCOUNT_FOLDER, { recursive: true });
    return ACCOUNT_FOLDER;
  });
}
