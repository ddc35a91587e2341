/**
 * Mounts a container's root folder before its OCI runtime runs. crun cannot mount it, and runc
 * refuses to since 1.2.8 and 1.3.3. Pure.
 */
import { join } from "node:path";
import type { Bundle } from "./oci-container.js";

/**
 * Returns the container with a command prefix (`entrance`) that mounts its root. Containers of pods
 * with a user namespace already have such a prefix and are returned unchanged.
 */
export function mountRootFirst(bundle: Bundle, folder: string): Bundle {
  const { spec } = bundle;
  const root = spec.mounts.find(({ destination }) => destination === "/");
  if (!root) return bundle;
  const mounts = spec.mounts.filter((mount) => mount !== root);
  // The mount is visible to this command only, and to the container.
  const isShared = spec.linux.rootfsPropagation === "rshared";
  const view = ["/usr/bin/unshare", "--mount", "--propagation", isShared ? "unchanged" : "slave"];
  const steps = ['cd "$0"', ...(isShared ? [STOP_PROPAGATION] : []), MOUNT, "shift", 'exec "$@"'];
  const words = [
    "/bin/sh",
    "-c",
    steps.join(" && "),
    join(folder, "rootfs"),
    root.options.join(","),
  ];
  return { ...bundle, spec: { ...spec, mounts }, entrance: [...view, "--", ...words] };
}

/**
 * Stops mount propagation only for the file system that contains the root folder. Bidirectional
 * volumes must stay shared with the machine.
 */
const STOP_PROPAGATION = 'mount --make-slave "$(findmnt -fno TARGET -T .)"';
/**
 * The options contain paths that start at the root folder. The variable selects mount(2): the newer
 * calls that mount(8) uses since 2.39 take only 256 bytes per option, which is 20 layers.
 */
const MOUNT = 'LIBMOUNT_FORCE_MOUNT2=always mount -t overlay -o "$1" overlay .';
