/** Unpacks the record of a release. Only the Secrets in a record are secret, not its dates and texts. */
import { unpackReleaseContent } from "@sagong/addons/release-content";
import { RELEASE } from "@sagong/api/extensions";
import type { Secret } from "@sagong/api/gen/core-v1";
import { isRecord } from "@sagong/base";

/** The Secrets that a release has applied. Undefined for any other Secret, and for a damaged record. */
export function releasedSecretsOf(secret: Secret): readonly Secret[] | undefined {
  if (secret.type !== RELEASE) return undefined;
  try {
    const content = unpackReleaseContent(secret);
    const objects: unknown = isRecord(content) ? content["objects"] : undefined;
    if (!Array.isArray(objects)) return undefined;
    return objects.filter((one): one is Secret => isRecord(one) && one["kind"] === "Secret");
  } catch {
    // The caller then masks all of the record. `sagong deploy` reports the damage.
    return undefined;
  }
}
