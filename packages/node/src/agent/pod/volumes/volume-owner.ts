/** Decides who owns the files of config maps, secrets and tokens. */
import type { Pod } from "@sagong/api/gen/core-v1";
import { hasId, readIdMaps } from "@sagong/base/real";
import type { FileOwner } from "./atomic-writer.ts";
import type { VolumeContext } from "./volume-context.ts";

/**
 * Returns the owner that an add-on's rules give, or undefined if the agent remains the owner. If the
 * agent cannot assign an id to a file, it uses its own id instead, because no container can run
 * with the requested id either. Throws `VolumeError`.
 */
export function volumeOwner({ pod, node }: VolumeContext, volume: string): FileOwner | undefined {
  const owner = node.rules?.fileOwnerOf(pod, volume);
  if (!owner || process.geteuid?.() !== 0) return undefined;
  const ids = readIdMaps();
  if (!ids) return owner;
  const { uid, gid } = owner;
  return { uid: hasId(ids.users, uid) ? uid : 0, gid: hasId(ids.groups, gid) ? gid : 0 };
}

/**
 * Returns the `runAsUser` that all containers of the pod share (the kubelet's FsUserFrom). Undefined
 * if there is none, or if the agent cannot give files to this user.
 */
export function tokenOwner({ spec }: Pod): number | undefined {
  const { containers = [], initContainers = [], ephemeralContainers = [] } = spec ?? {};
  const [uid, ...others] = new Set(
    [...containers, ...initContainers, ...ephemeralContainers].map(
      ({ securityContext }) => securityContext?.runAsUser ?? spec?.securityContext?.runAsUser,
    ),
  );
  if (uid === undefined || others.length > 0 || process.geteuid?.() !== 0) return undefined;
  const ids = readIdMaps();
  return !ids || hasId(ids.users, uid) ? uid : undefined;
}
