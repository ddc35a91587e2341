import type { PersistentVolume, PersistentVolumeClaim } from "../gen/core-v1.ts";

/** The legacy storage class annotation, which predates the field. */
const OLD_CLASS = "volume.beta.kubernetes.io/storage-class";

export function classNameOf({
  metadata,
  spec,
}: PersistentVolume | PersistentVolumeClaim): string | undefined {
  return metadata.annotations?.[OLD_CLASS] ?? spec?.storageClassName;
}
