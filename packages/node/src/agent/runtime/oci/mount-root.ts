/**
 * Mounts a container's root folder before its OCI runtime runs. crun cannot mount this folder, and
 * runc has refused to since 1.2.8 and 1.3.3. Pure.
 */
import { join } from "node:path";
import type { Bundle } from "./oci-container.ts";

/**
 * Returns the container with a command prefix (`entrance`) that mounts its root. Containers of pods
 * with a user namespace already have such a prefix and are returned unchanged.
 */
export function withRootMountPrefix(bundle: Bundle, folder: string): Bundle {
  const { spec } = bundle;
  const root = spec.mounts.find(({ destination }) => destination === "/");
  if (!root) return bundle;
  const mounts = spec.mounts.filter((mount) => mount !== root);
  // Only this command and the container see the mount.
  const isShared = spec.linux.rootfsPropagation === "rshared";
  const view = ["/usr/bin/unshare", "--mount", "--propagation", isShared ? "unchanged" : "slave"];
  const steps = [...(isShared ? [STOP_PROPAGATION] : []), 'cd "$0"', MOUNT, "shift", 'exec "$@"'];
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
 * Stops mount propagation only for the root folder, by mounting it on itself. The rest of its file
 * system may hold bidirectional volumes, which must stay shared with the machine. The machine gets
 * a copy of this empty mount, which `OciContainer` removes.
 */
const STOP_PROPAGATION = 'mount --bind --make-private "$0" "$0"';
/**
 * Paths in the options are relative to the root folder. The variable forces mount(2). Since 2.39,
 * mount(8) uses newer calls that accept only 256 bytes per option, which is enough for only 20
 * layers.
 */
const MOUNT = 'LIBMOUNT_FORCE_MOUNT2=always mount -t overlay -o "$1" overlay .';
