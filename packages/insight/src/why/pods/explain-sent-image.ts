/** Explains why a node cannot provide an image that `sagong deploy` has sent. Pure. */
import type { SentImageCause } from "@sagong/addons/annotations";

export interface SentImageTrouble {
  /** The name of the image follows this text. */
  readonly reason: string;
  readonly help: readonly string[];
}

const SEND_AGAIN = "sagong deploy, in the project's folder, builds and sends the image again";

const TROUBLES: ReadonlyMap<string | undefined, SentImageTrouble> = new Map(
  Object.entries({
    DiskFull: {
      reason: "the disk of its node is too full for the image",
      help: ["free space on the node; it then tries again by itself"],
    },
    OtherNamespace: {
      reason: "another namespace owns the image",
      help: ["send the image for the pod's namespace with sagong deploy, or use a registry"],
    },
    NeedsRegistry: {
      reason: "the container runtime of its node needs a registry for the image",
      help: ["push the image to a registry, and use that name"],
    },
    WrongPlatform: {
      reason: "the processor of its node cannot run the image",
      help: ["build the image for the node, or add a nodeSelector for kubernetes.io/arch"],
    },
    NoHolder: { reason: "no node has the image", help: [SEND_AGAIN] },
    NoAnsweringHolder: {
      reason: "no node that answers has the image",
      help: [
        "start the nodes that do not answer, and open port 10250 between the nodes",
        `or: ${SEND_AGAIN}`,
      ],
    },
  } satisfies Record<SentImageCause, SentImageTrouble>),
);

/** `cause` comes from the details of the node's event. */
export function explainSentImage(cause: string | undefined): SentImageTrouble {
  return TROUBLES.get(cause) ?? { reason: "its node cannot get the image", help: [SEND_AGAIN] };
}
