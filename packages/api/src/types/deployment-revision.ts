/** The annotation with the revision of a deployment or replica set. */
import { type Integer, parseInteger } from "../codec/integer.ts";
import type { KubeObject } from "../resource.ts";

export const REVISION_ANNOTATION = "deployment.kubernetes.io/revision";

/** The revision. 0 if it is missing or not a number. */
export function revisionOf({ metadata }: KubeObject): Integer {
  return parseInteger(metadata.annotations?.[REVISION_ANNOTATION] ?? "") ?? 0;
}
