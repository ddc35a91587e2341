/**
 * Parts of Sagong's own messages that another process reads from an event, a status or an error.
 * Earlier releases write and read them too, so never reword them.
 */
export const MESSAGE_PARTS = {
  annotation: "annotation ",
  asRoot: ", as root,",
  diskFull: "disk is full",
  historyStart: "starts later, at",
  imageOwner: "Only pods of the namespace",
  imagePlatform: "is made for",
  needsRegistry: "without a registry",
  noAnswer: "does not answer",
  noImageSource: "No node can provide",
  portAnswered: "of this pod is answered by",
  silence: "nothing came for",
} as const;
