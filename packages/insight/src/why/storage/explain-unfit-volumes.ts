/** Explains why the volumes of a claim's class are not bound to it. Pure. */
import type { Stored } from "@sagong/api";
import type { PersistentVolume, PersistentVolumeClaim } from "@sagong/api/gen/core-v1";
import { matchesLabels, selectorText } from "@sagong/api/selectors";
import { classNameOf, findVolume, isVolumeReservedFor } from "@sagong/api/types";
import { type Answer, nameOf, problemAnswer } from "../answer.ts";

const MAX_VOLUMES = 3;

/** Volumes that other claims hold come last. */
export function explainUnfitVolumes(
  claim: PersistentVolumeClaim,
  volumes: readonly Stored<PersistentVolume>[],
): readonly Answer[] {
  const { volumeName } = claim.spec ?? {};
  const ofClass = volumes.filter((volume) =>
    volumeName ? volumeName === volume.metadata.name : classText(volume) === classText(claim),
  );
  return [
    ...ofClass.flatMap((volume) => explainReleased(claim, volume) ?? []),
    ...ofClass.flatMap((volume) => explainDifferent(claim, volume) ?? []),
    ...ofClass.flatMap((volume) => explainHeld(claim, volume) ?? []),
  ].slice(0, MAX_VOLUMES);
}

function explainReleased(
  claim: PersistentVolumeClaim,
  volume: Stored<PersistentVolume>,
): Answer | undefined {
  const { claimRef, ...spec } = volume.spec ?? {};
  if (volume.status?.phase !== "Released" || !findVolume(claim, [{ ...volume, spec }]))
    return undefined;
  const about = nameOf("persistentvolume", volume);
  const text = `would fit, but is released: it still belongs to the deleted claim ${claimRef?.namespace}/${claimRef?.name}`;
  return problemAnswer(about, text, {
    field: "spec.claimRef",
    help: [
      `if the new claim may have its data: kubectl patch ${about} -p '{"spec":{"claimRef":null}}'`,
    ],
  });
}

function explainHeld(
  claim: PersistentVolumeClaim,
  volume: Stored<PersistentVolume>,
): Answer | undefined {
  const { claimRef, ...spec } = volume.spec ?? {};
  if (!claimRef || volume.status?.phase === "Released" || isVolumeReservedFor(volume, claim))
    return undefined;
  if (!claim.spec?.volumeName && !findVolume(claim, [{ ...volume, spec }])) return undefined;
  const holder = `persistentvolumeclaim/${claimRef.name}`;
  const text = `is ${claimRef.uid ? "held by" : "reserved for"} ${holder} of ${claimRef.namespace}, and a volume serves only one claim`;
  const canShare = claimRef.namespace === claim.metadata.namespace;
  return problemAnswer(nameOf("persistentvolume", volume), text, {
    field: "spec.claimRef",
    help: canShare ? [`if the pods are meant to share the data: let them use ${holder}`] : [],
  });
}

function classText(object: PersistentVolume | PersistentVolumeClaim): string {
  const name = classNameOf(object);
  return name ? `the class ${name}` : "no class";
}

function explainDifferent(
  claim: PersistentVolumeClaim,
  volume: Stored<PersistentVolume>,
): Answer | undefined {
  const wanted = claim.spec;
  const { claimRef, accessModes = [], capacity, volumeMode = "Filesystem" } = volume.spec ?? {};
  if (claimRef) return undefined;
  const about = nameOf("persistentvolume", volume);
  if (classText(volume) !== classText(claim)) {
    const text = `is free, but has ${classText(volume)}, and the claim has ${classText(claim)}`;
    return problemAnswer(about, text, { field: "spec.storageClassName" });
  }
  if (volumeMode !== (wanted?.volumeMode ?? "Filesystem"))
    return problemAnswer(about, `is free, but has the mode ${volumeMode}`, {
      field: "spec.volumeMode",
    });
  if (wanted?.selector && !matchesLabels(wanted.selector, volume.metadata.labels)) {
    const text = `is free, but does not match the claim's selector ${selectorText(wanted.selector)}`;
    return problemAnswer(about, text, { field: "metadata.labels" });
  }
  const mode = wanted?.accessModes?.find((one) => !accessModes.includes(one));
  if (mode !== undefined) {
    const text = `is free, but has ${accessModes.join(", ")}, not ${mode}`;
    return problemAnswer(about, text, { field: "spec.accessModes" });
  }
  const { resources: _size, ...anySize } = wanted ?? {};
  if (!findVolume({ metadata: {}, spec: anySize }, [volume])) return undefined;
  const text = `is free, but has only ${capacity?.["storage"]} of ${wanted?.resources?.requests?.["storage"]}`;
  return problemAnswer(about, text, { field: "spec.capacity.storage" });
}
