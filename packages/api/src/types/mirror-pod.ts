/** Marks the API object of a static pod, which a node agent runs from a file. Only this agent may change it. */
export const MIRROR_ANNOTATION = "kubernetes.io/config.mirror";
