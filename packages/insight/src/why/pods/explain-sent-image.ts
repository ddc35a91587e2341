/** Explains why a node cannot provide an image that `sagong deploy` has sent. Pure. */
import { MESSAGE_PARTS } from "@sagong/api";

export interface SentImageTrouble {
  /** The name of the image follows this text. */
  readonly reason: string;
  readonly help: readonly string[];
}

const SEND_AGAIN = "sagong deploy, in the project's folder, builds and sends the image again";

/** `message` comes from a node agent. */
export function explainSentImage(message: string): SentImageTrouble {
  if (message.includes(MESSAGE_PARTS.diskFull)) {
    const help = ["free space on the node; it then tries again by itself"];
    return { reason: "the disk of its node is too full for the image", help };
  }
  if (message.includes(MESSAGE_PARTS.imageOwner)) {
    const help = ["send the image for the pod's namespace with sagong deploy, or use a registry"];
    return { reason: "another namespace owns the image", help };
  }
  if (message.includes(MESSAGE_PARTS.needsRegistry)) {
    const help = ["push the image to a registry, and use that name"];
    return { reason: "the container runtime of its node needs a registry for the image", help };
  }
  if (message.includes(MESSAGE_PARTS.imagePlatform)) {
    const help = ["build the image for the node, or add a nodeSelector for kubernetes.io/arch"];
    return { reason: "the processor of its node cannot run the image", help };
  }
  if (!message.includes(MESSAGE_PARTS.noImageSource))
    return { reason: "its node cannot get the image", help: [SEND_AGAIN] };
  if (!message.includes(MESSAGE_PARTS.noAnswer))
    return { reason: "no node has the image", help: [SEND_AGAIN] };
  const start = "start the nodes that do not answer, and open port 10250 between the nodes";
  return { reason: "no node that answers has the image", help: [start, `or: ${SEND_AGAIN}`] };
}
