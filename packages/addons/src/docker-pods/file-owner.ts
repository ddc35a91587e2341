/** Reads the annotation `sagong.dev/volume-owners`. Pure. */
import type { Pod } from "@sagong/api/gen/core-v1";
import { errorText } from "@sagong/base";
import { VolumeError } from "@sagong/node/for-add-ons";
import { type FileOwner, parseVolumeOwners, VOLUME_OWNERS } from "../annotations/index.ts";

/** Caches the result, so that each version of a pod is parsed once rather than once per volume. */
const PARSED = new WeakMap<Pod, ReadonlyMap<string, FileOwner> | undefined>();

/** Throws `VolumeError` if the annotation is invalid. */
export function fileOwnerOf(pod: Pod, volume: string): FileOwner | undefined {
  if (!PARSED.has(pod)) PARSED.set(pod, readOwners(pod));
  return PARSED.get(pod)?.get(volume);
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
