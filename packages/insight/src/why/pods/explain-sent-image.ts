/** Explains why a node cannot provide an image that `sagong deploy` has sent. Pure. */

export interface SentImageTrouble {
  /** The name of the image follows this text. */
  readonly reason: string;
  readonly help: readonly string[];
}

const SEND_AGAIN = "sagong deploy, in the project's folder, builds and sends the image again";

/** The messages of node agents, each with its explanation. The first match counts. */
const TROUBLES: readonly (readonly [RegExp, SentImageTrouble])[] = [
  [
    /disk is full/,
    {
      reason: "the disk of its node is too full for the image",
      help: ["free space on the node; it then tries again by itself"],
    },
  ],
  [
    /Only pods of the namespace/,
    {
      reason: "another namespace owns the image",
      help: ["send the image for the pod's namespace with sagong deploy, or use a registry"],
    },
  ],
  [
    /without a registry/,
    {
      reason: "the container runtime of its node needs a registry for the image",
      help: ["push the image to a registry, and use that name"],
    },
  ],
  [
    /is made for/,
    {
      reason: "the processor of its node cannot run the image",
      help: ["build the image for the node, or add a nodeSelector for kubernetes.io/arch"],
    },
  ],
  [
    /No node can provide.*does not answer/,
    {
      reason: "no node that answers has the image",
      help: [
        "start the nodes that do not answer, and open port 10250 between the nodes",
        `or: ${SEND_AGAIN}`,
      ],
    },
  ],
  [/No node can provide/, { reason: "no node has the image", help: [SEND_AGAIN] }],
];

export function explainSentImage(message: string): SentImageTrouble {
  const [, known] = TROUBLES.find(([pattern]) => pattern.test(message)) ?? [];
  return known ?? { reason: "its node cannot get the image", help: [SEND_AGAIN] };
}
