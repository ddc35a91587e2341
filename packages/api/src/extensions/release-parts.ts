/** Recognizes the objects that a release tool, Sagong's or Helm, writes for its own use. Pure. */
import type { Secret } from "../gen/core-v1.ts";

/** Label of a release's Secret. Its value is the release's number. */
export const RELEASE = "sagong.dev/release";
/** Label of the objects that releases have created. Its value is the project's namespace. */
export const RELEASED_BY = "sagong.dev/released-by";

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
