/** Warnings that volumes of pods, persistent volumes and claims have in common. */
import type { PersistentVolumeClaimSpec, Volume } from "../gen/core-v1.ts";
import type { ObjectMeta } from "../gen/meta-v1.ts";
import { parseQuantity } from "../meta/quantity.ts";

/** Warns about deprecated types in a pod's volume or in a persistent volume's spec. */
export function volumeWarnings(volume: Partial<Volume>, at: string): string[] {
  return DEPRECATED_VOLUMES.filter(([source]) => volume[source] !== undefined).map(
    // Kubernetes' warning spells one field differently.
    ([source, why]) => `${at}.${source === "storageos" ? "storageOS" : source}: ${why}`,
  );
}

/** Warns about annotations below `volume.beta.kubernetes.io/` that fields have replaced. */
export function deprecatedAnnotationWarnings(
  { annotations = {} }: ObjectMeta,
  names: readonly (keyof typeof REPLACED)[],
): string[] {
  return names.flatMap((name) => {
    const key = `volume.beta.kubernetes.io/${name}`;
    return key in annotations ? `metadata.annotations[${key}]: ${REPLACED[name]}` : [];
  });
}

export function claimWarnings(spec: PersistentVolumeClaimSpec | undefined, at: string): string[] {
  return (["requests", "limits"] as const).flatMap((list) =>
    fractionWarnings(spec?.resources?.[list], ["storage"], `${at}.resources.${list}`),
  );
}

/** Warns about amounts of bytes that are not whole, such as `100m` in place of `100M`. */
export function fractionWarnings(
  amounts: Readonly<Record<string, string>> | undefined,
  names: readonly string[],
  at: string,
): string[] {
  return names.flatMap((name) => {
    const text = amounts?.[name];
    if (text === undefined || (parseQuantity(text) ?? 0n) % NANO_PER_UNIT === 0n) return [];
    return `${at}[${name}]: fractional byte value ${JSON.stringify(text)} is invalid, must be an integer`;
  });
}

const NANO_PER_UNIT = 1_000_000_000n;

const REPLACED = {
  "storage-class": 'deprecated since v1.8; use "storageClassName" attribute instead',
  "mount-options": 'deprecated since v1.31; use "mountOptions" attribute instead',
} as const;

const DEPRECATED_VOLUMES: readonly (readonly [source: keyof Volume, why: string])[] = [
  ["photonPersistentDisk", "deprecated in v1.11, non-functional in v1.16+"],
  ["gitRepo", "deprecated in v1.11, and disabled by default in v1.33+"],
  ["scaleIO", "deprecated in v1.16, non-functional in v1.22+"],
  ["flocker", "deprecated in v1.22, non-functional in v1.25+"],
  ["storageos", "deprecated in v1.22, non-functional in v1.25+"],
  ["quobyte", "deprecated in v1.22, non-functional in v1.25+"],
  ["glusterfs", "deprecated in v1.25, non-functional in v1.26+"],
  ["cephfs", "deprecated in v1.28, non-functional in v1.31+"],
  ["rbd", "deprecated in v1.28, non-functional in v1.31+"],
];
