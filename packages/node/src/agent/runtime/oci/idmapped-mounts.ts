/**
 * Maps file owners for pods with their own user namespace. Inside the containers, files that user 0
 * owns on disk belong to the pod's user 0. Files that containers write to volumes are mapped back
 * to the machine's users, so the next pod can read them with any user range.
 *
 * The kernel maps the owners of a mount on request (mount_setattr(2), MOUNT_ATTR_IDMAP). runc
 * supports this since 1.2, and mount(8) since 2.39. To work with older versions, the calls are made
 * from Perl, which every Debian system has. The Perl script runs in a mount namespace that ends
 * with `runc create`, so that no other mount on the machine changes. By then, the container has
 * taken over its mounts.
 */
import { join } from "node:path";
import { USERS_MOUNTS, USERS_ROOT } from "../sandboxes/user-namespace.ts";
import type { MountSpec, RuntimeSpec } from "./spec/runtime-spec.ts";

export interface IdmappedMounts {
  /** Path of the pod's user namespace. */
  readonly userNamespace: string;
  /** The machine's user id for the pod's user 0. */
  readonly rootId: number;
  /**
   * The container's folder with `upper` and `work`. It is not mapped: overlayfs writes there as the
   * machine's user 0.
   */
  readonly folder: string;
  /** Folders of the image's layers, the topmost first. */
  readonly layers: readonly string[];
  /** Files and folders of the machine that the container uses. */
  readonly sources: readonly string[];
}

/** Returns the container with its file paths replaced by the id-mapped mounts. Pure. */
export function mapMounts(
  spec: RuntimeSpec,
  place: Omit<IdmappedMounts, "sources">,
): { readonly spec: RuntimeSpec; readonly mapped: IdmappedMounts } {
  const sources: string[] = [];
  const firstSource = place.layers.length;
  const mounts = spec.mounts.flatMap((mount): readonly MountSpec[] => {
    if (mount.destination === "/") return [];
    if (mount.type !== "bind") return [mount];
    sources.push(mount.source);
    return [{ ...mount, source: mappedMountPath(firstSource + sources.length - 1) }];
  });
  const hasOwnNetwork = spec.linux.namespaces.some(({ type }) => type === "network");
  return {
    spec: {
      ...spec,
      root: { ...spec.root, path: USERS_ROOT },
      mounts: hasOwnNetwork ? mounts : mounts.map(toHostSysMount),
    },
    mapped: { ...place, sources },
  };
}

function mappedMountPath(index: number): string {
  return join(USERS_MOUNTS, String(index));
}

/**
 * Mounts the machine's /sys instead of a new sysfs, because only the owner of a network namespace
 * may mount a sysfs for it.
 */
function toHostSysMount(mount: MountSpec): MountSpec {
  if (mount.type !== "sysfs") return mount;
  return { ...mount, type: "bind", source: "/sys", options: ["rbind", ...mount.options] };
}

/** Returns a command prefix that creates the id-mapped mounts. */
export function idmapCommandPrefix(mounts: IdmappedMounts): readonly string[] {
  const { userNamespace, rootId, folder, layers, sources } = mounts;
  const numbers = [rootId, layers.length].map(String);
  const words = [userNamespace, USERS_MOUNTS, ...numbers, folder, ...layers, ...sources, "--"];
  const view = ["/usr/bin/unshare", "--mount", "--propagation", "slave", "--"];
  return [...view, "perl", "-e", MOUNT, ...words];
}

/**
 * Perl script that creates the mounts. The numbers are from Linux' headers and are equal on all
 * processors. All sources are opened before the target folder is covered, because some of them may
 * be inside it.
 */
const MOUNT = `
use strict;
my ($users, $place, $root, $layers, $own, @rest) = @ARGV;
my ($open_tree, $move_mount, $mount_setattr) = (428, 429, 442);
my ($clone_recursive, $recursive_fd, $from_fd, $idmap, $here) = (0x88001, 0x9000, 4, 0x100000, -100);
my $none = "";
open(my $namespace, "<", $users) or die "$users: $!\\n";
my $map = pack("Q4", $idmap, 0, 0, fileno($namespace));
sub take {
  my ($path) = @_;
  my $tree = syscall($open_tree, $here, $path, $clone_recursive);
  $tree >= 0 or die "$path: $!\\n";
  return $tree;
}
my @trees;
while (@rest and (my $path = shift @rest) ne "--") {
  my ($tree, $is_folder) = (take($path), -d $path);
  syscall($mount_setattr, $tree, $none, $recursive_fd, $map, length $map) == 0
    or die "$path cannot be mounted for the pod's own users (hostUsers: false): $!\\n";
  push @trees, ["" . @trees, $tree, $is_folder];
}
push @trees, ["own", take($own), 1];
system("mount", "-t", "tmpfs", "-o", "mode=755", "tmpfs", $place) == 0 or exit 1;
chdir $place or die "$place: $!\\n";
for (@trees) {
  my ($target, $tree, $is_folder) = @$_;
  if ($is_folder) { mkdir $target } else { open(my $file, ">", $target) }
  syscall($move_mount, $tree, $none, $here, $target, $from_fd) == 0 or die "$place/$target: $!\\n";
}
mkdir "root";
chown $root, $root, "own/upper" or die "upper: $!\\n";
my $options = "lowerdir=" . join(":", 0 .. $layers - 1) . ",upperdir=own/upper,workdir=own/work";
$ENV{LIBMOUNT_FORCE_MOUNT2} = "always"; # See mount-root.ts.
system("mount", "-t", "overlay", "-o", $options, "overlay", "root") == 0 or exit 1;
exec @rest or die "$rest[0]: $!\\n";
`;
