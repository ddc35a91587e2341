/**
 * Parts of Sagong's own messages that another process reads from an event, a status or an error.
 * Earlier releases write and read them too, so never reword them.
 */
import type { ObjectKey } from "./resource.ts";

export const MESSAGE_PARTS = {
  annotation: "annotation ",
  asRoot: ", as root,",
  diskFull: "disk is full",
  historyStart: "starts later, at",
  hostPathCheck: "hostPath type check failed:",
  imageOwner: "Only pods of the namespace",
  imagePlatform: "is made for",
  listensOn: ", which listens on",
  logsAreGone: "has ended, and its logs no longer exist",
  needsRegistry: "without a registry",
  noAnswer: "does not answer",
  noImageSource: "No node can provide",
  notRunning: "not running",
  otherCluster: "of another cluster,",
  outsideCluster: "outside the cluster",
  portAnswered: "of this pod is answered by",
  silence: "nothing came for",
} as const;

/** The kubelet's FailedMount event. Readers pass patterns as the arguments. */
export function mountFailureText(volume: string, cause: string): string {
  return `MountVolume.SetUp failed for volume "${volume}" : ${cause}`;
}

/** A cause in a FailedMount event. Readers pass patterns as the arguments. */
export function wrongPathText(volume: string, path: string, expected: string): string {
  return `persistentvolume "${volume}": path "${path}" is not a ${expected}`;
}

/** The node's reason for giving a claim no pod. */
export function missingFilesText({ namespace, name }: ObjectKey, folder: string): string {
  return `the files of claim "${name}" are missing in "${folder}": restore them, or give them up with sagong backup start-empty ${name} -n ${namespace}`;
}
