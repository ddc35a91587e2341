import type { PersistentVolume } from "../gen/core-v1.ts";

/** The legacy annotation, which predates the field and overrides it. */
const OLD_OPTIONS = "volume.beta.kubernetes.io/mount-options";

export function mountOptionsOf({ metadata, spec }: PersistentVolume): readonly string[] {
  const annotated = metadata.annotations?.[OLD_OPTIONS];
  return annotated?.split(",").filter(Boolean) ?? spec?.mountOptions ?? [];
}
