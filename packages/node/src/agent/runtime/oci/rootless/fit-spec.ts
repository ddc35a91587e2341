/**
 * Adapts a container's configuration to a user namespace. In a user namespace, the kernel refuses
 * mounts that expose more than the namespace owns. Pure.
 */
import { hasId, type IdMaps } from "@sagong/base/real";
import { RuntimeError } from "../../runtime.ts";
import type { MountSpec, NamespaceSpec, RuntimeSpec } from "../spec/runtime-spec.ts";

/** Mounts that are only possible if the container has its own namespace of this type. */
const OWNERS: Readonly<Record<string, NamespaceSpec["type"]>> = {
  "/proc": "pid",
  "/sys": "network",
};

const NOTHING: readonly string[] = ["nosuid", "noexec", "nodev", "ro", "mode=755"];

export interface UserNamespace {
  readonly ids: IdMaps;
  /** Returns the options that must be kept when a folder of the machine is mounted (locked-options.ts). */
  readonly lockedOptions: (path: string) => readonly string[];
}

/** Throws `RuntimeError` if the container's user does not exist in the namespace. */
export function adaptToUserNamespace(spec: RuntimeSpec, namespace: UserNamespace): RuntimeSpec {
  const { ids } = namespace;
  const { uid, gid } = spec.process.user;
  for (const [what, id, map] of [
    ["user", uid, ids.users],
    ["group", gid, ids.groups],
  ] as const) {
    if (!hasId(map, id))
      throw new RuntimeError("CreateContainerError", unmappedIdMessage(what, id));
  }
  const own = new Set(spec.linux.namespaces.map(({ type }) => type));
  // Without its own control group, the container would see the agent's.
  if (spec.linux.cgroupsPath === undefined) own.delete("cgroup");
  const mounts = spec.mounts
    // Without its own IPC namespace, a container would need the machine's mqueue mount, which some
    // machines lack.
    .filter(({ type }) => type !== "mqueue" || own.has("ipc"))
    .map((mount) => adaptMount(mount, { ...namespace, own }));
  return { ...spec, mounts };
}

function unmappedIdMessage(what: string, id: number): string {
  return `the container's ${what} is ${id}, which this node's user namespace does not have: install newuidmap (Debian: uidmap) and give the node's user ids in /etc/subuid and /etc/subgid, or set runAsUser and runAsGroup to 0, which is the node's user itself`;
}

function adaptMount(
  mount: MountSpec,
  { ids, lockedOptions, own }: UserNamespace & { readonly own: ReadonlySet<NamespaceSpec["type"]> },
): MountSpec {
  const { destination, type, options } = mount;
  // Whiteouts in layers use `user.` attributes, because only root may set other attributes
  // (overlayfs.rst, "User xattr").
  if (type === "overlay") return { ...mount, options: [...options, "userxattr"] };
  if (type === "devpts") {
    const isKnown = (option: string): boolean =>
      !option.startsWith("gid=") || hasId(ids.groups, Number(option.slice("gid=".length)));
    return { ...mount, options: options.filter(isKnown) };
  }
  // Otherwise the container would see the machine's groups.
  if (type === "cgroup" && !own.has("cgroup"))
    return { ...mount, type: "tmpfs", source: "tmpfs", options: NOTHING };
  if (type === "bind") return { ...mount, options: [...options, ...lockedOptions(mount.source)] };
  const owner = OWNERS[destination];
  if (owner === undefined || own.has(owner)) return mount;
  return { ...mount, type: "bind", source: destination, options: ["rbind", ...options] };
}
