/** Explains volumes of a pod whose files are on a machine that has left the cluster. Pure. */
import { savedClaimsOf } from "@sagong/addons/annotations";
import { NODES, PERSISTENT_VOLUME_CLAIMS, PERSISTENT_VOLUMES } from "@sagong/api";
import type { EventDetails } from "@sagong/api/extensions";
import type { Pod } from "@sagong/api/gen/core-v1";
import { nodeNamesOfVolume, volumeClaimNames } from "@sagong/api/types";
import { type Answer, problemAnswer, withNamespace } from "../answer.ts";
import type { Facts } from "../facts.ts";
import { retainCommand } from "../storage/retain-command.ts";

const HOSTNAME = "kubernetes.io/hostname";

export function explainLostVolumes(facts: Facts, pod: Pod): readonly Answer[] {
  const { namespace = "" } = pod.metadata;
  return volumeClaimNames(pod).flatMap((claimName) => {
    const claim = facts.get(PERSISTENT_VOLUME_CLAIMS, { namespace, name: claimName });
    const { volumeName = "" } = claim?.spec ?? {};
    const volume = volumeName ? facts.get(PERSISTENT_VOLUMES, { name: volumeName }) : undefined;
    const [lost, ...others] = volume ? nodeNamesOfVolume(volume) : [];
    if (lost === undefined || others.length > 0) return [];
    const isLost = facts
      .list(NODES)
      ?.every(({ metadata }) => metadata.name !== lost && metadata.labels?.[HOSTNAME] !== lost);
    if (isLost !== true) return [];
    return problemAnswer(
      `persistentvolumeclaim/${claimName}`,
      `has its files on the machine ${lost}, which is no longer part of the cluster`,
      {
        field: "spec.volumeName",
        help: [
          `keep the files, let a machine with the name ${lost} join, and copy them to ${volume?.spec?.local?.path ?? "their former path"} on it`,
          ...restoreHelp(pod, claimName),
          // If the machine returns, it deletes the files of a released volume.
          emptyVolumeHelp(pod, claimName, `${retainCommand(volumeName)} && `),
        ],
      },
    );
  });
}

/** Solutions for a volume whose files are missing on its node, as after a restore of the cluster. */
export function missingFolderHelp(
  pod: Pod,
  { claim: claimName, path }: EventDetails,
): readonly string[] {
  if (claimName === undefined) return [];
  const node = pod.spec?.nodeName ?? "its node";
  return [
    ...restoreHelp(pod, claimName),
    `mount or copy the volume's files to ${path} on ${node}`,
    `if the files are lost: sagong backup start-empty ${withNamespace(claimName, pod)}`,
  ];
}

/** The way to another machine, for a pod whose node does not answer. */
export function lostNodeHelp(pod: Pod): readonly string[] {
  const names = savedClaimsOf(pod).map(({ claimName }) => claimName);
  if (names.length === 0) return [];
  const command = `sagong backup restore ${withNamespace(names.join(" "), pod)}`;
  return [`if the files on that machine are lost, restore the last backup: ${command}`];
}

function restoreHelp(pod: Pod, claimName: string): readonly string[] {
  if (!savedClaimsOf(pod).some((saved) => saved.claimName === claimName)) return [];
  return [`restore the last backup: sagong backup restore ${withNamespace(claimName, pod)}`];
}

function emptyVolumeHelp(
  { metadata: { namespace, name } }: Pod,
  claimName: string,
  precaution: string,
): string {
  return `if the files are lost, begin with an empty volume: ${precaution}kubectl delete pvc ${claimName} -n ${namespace} --wait=false; kubectl delete pod ${name} -n ${namespace}`;
}
