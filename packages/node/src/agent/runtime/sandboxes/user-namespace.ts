/**
 * User namespaces for pods (user_namespaces(7)). The pod's user 0 maps to an unprivileged user on
 * the machine. This namespace owns the pod's other resources, mainly its network.
 */
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { IdRange } from "../model/pod-sandbox.ts";
import {
  isNamespace,
  createPersistentNamespace,
  removeNamespace,
} from "../network/keep-namespace.ts";

/** Accessible to everybody, because a pod's own users must pass through it to reach their mounts. */
const FOLDER = "/run/sagong-users";
/**
 * An empty folder for a container's id-mapped mounts. The mounts are visible only in the mount
 * namespace where the container is created.
 */
export const USERS_MOUNTS: string = join(FOLDER, "mounts");
/**
 * Root folder of a container in `USERS_MOUNTS`. runc also checks the path later, when only the
 * empty folder exists.
 */
export const USERS_ROOT: string = join(USERS_MOUNTS, "root");

function userNamespacePath(sandboxId: string): string {
  return join(FOLDER, sandboxId);
}

/** Creates the namespace and returns its path. Idempotent. */
export async function openUserNamespace(
  sandboxId: string,
  { hostId, length }: IdRange,
): Promise<string> {
  const path = userNamespacePath(sandboxId);
  if (isNamespace(path)) return path;
  await removeNamespace(path); // The file may be left from another mount namespace.
  mkdirSync(USERS_ROOT, { recursive: true, mode: 0o755 });
  await createPersistentNamespace(path, {
    type: "user",
    prepare: (pid) => {
      for (const map of ["uid_map", "gid_map"]) {
        writeFileSync(`/proc/${pid}/${map}`, `0 ${hostId} ${length}`);
      }
    },
  });
  return path;
}

/** Removes the sandbox's user namespace. Calling it twice is safe. */
export async function removeUserNamespace(sandboxId: string): Promise<void> {
  await removeNamespace(userNamespacePath(sandboxId));
}
