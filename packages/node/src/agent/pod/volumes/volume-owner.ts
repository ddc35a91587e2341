/** Decides who owns the files of config maps, secrets and tokens. */
import { type FileOwner, parseVolumeOwners, VOLUME_OWNERS } from "@sagong/api/extensions";
import type { Pod } from "@sagong/api/gen/core-v1";
import { errorText } from "@sagong/base";
import { hasId, readIdMaps } from "@sagong/base/real";
import { VolumeError } from "./volume-context.ts";

/** Caches the result, so that each version of a pod is parsed once rather than once per volume. */
const PARSED = new WeakMap<Pod, ReadonlyMap<string, FileOwner> | undefined>();

/**
 * Returns the owner from the pod's annotation, or undefined if the agent remains the owner. If the
 * agent cannot assign an id to a file, it uses its own id instead, because no container can run
 * with the requested id either. Throws `VolumeError`.
 */
export function volumeOwner(pod: Pod, volume: string): FileOwner | undefined {
  if (!PARSED.has(pod)) PARSED.set(pod, readOwners(pod));
  const owner = PARSED.get(pod)?.get(volume);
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

function readOwners({ metadata, spec }: Pod): ReadonlyMap<string, FileOwner> | undefined {
  const text = metadata.annotations?.[VOLUME_OWNERS];
  if (text === undefined) return undefined;
  const known = new Set(
    (spec?.volumes ?? []).flatMap((one) => ((one.secret ?? one.configMap) ? one.name : [])),
  );
  try {
    const owners = parseVolumeOwners(text);
    const other = [...owners.keys()].find((name) => !known.has(name));
    if (other === undefined) return owners;
    throw new Error(`"${other}" is invalid, expected the name of a secret or configMap volume`);
  } catch (cause) {
    throw new VolumeError(`annotation ${VOLUME_OWNERS}: ${errorText(cause)}`, { cause });
  }
}
