/** Recognizes the objects that `sagong deploy` and Helm write for their own use. Pure. */
import type { Secret } from "../../gen/core-v1.ts";
import { RELEASE, RELEASED_BY } from "./release-summary.ts";

/** A copy is a numbered ConfigMap or Secret, such as `api-secrets-r3`. */
export type ReleasePart = "record" | "helm-record" | "copy" | "migration";

const HELM_RELEASE = "helm.sh/release.v1";
const COPY_NAME = /-r\d+$/;

/** Undefined for any other object, such as a released deployment. */
export function releasePartOf(
  kind: string,
  { metadata, type }: Pick<Secret, "metadata" | "type">,
): ReleasePart | undefined {
  if (kind === "Secret" && type === RELEASE) return "record";
  if (kind === "Secret" && type === HELM_RELEASE) return "helm-record";
  if (metadata.labels?.[RELEASED_BY] === undefined) return undefined;
  if (kind === "Job") return "migration";
  const isConfig = kind === "Secret" || kind === "ConfigMap";
  return isConfig && COPY_NAME.test(metadata.name ?? "") ? "copy" : undefined;
}
