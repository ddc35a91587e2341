/** Unpacks the record of a release. Only the Secrets in a record are secret, not its dates and texts. */
import { gunzipSync } from "node:zlib";
import { RELEASE } from "@sagong/api/extensions";
import type { Secret } from "@sagong/api/gen/core-v1";
import { isRecord } from "@sagong/base";

const CONTENT_BYTES_MAX = 32 * 1024 * 1024;

/** The Secrets that a release has applied. Undefined for any other Secret, and for a damaged record. */
export function releasedSecretsOf({ type, data }: Secret): readonly Secret[] | undefined {
  if (type !== RELEASE) return undefined;
  try {
    const bytes = Buffer.from(data?.["content"] ?? "", "base64");
    const text = gunzipSync(bytes, { maxOutputLength: CONTENT_BYTES_MAX }).toString();
    const { objects }: { readonly objects: readonly unknown[] } = JSON.parse(text);
    return objects.filter((one): one is Secret => isRecord(one) && one["kind"] === "Secret");
  } catch {
    // The caller then masks all of the record. `sagong deploy` reports the damage.
    return undefined;
  }
}
