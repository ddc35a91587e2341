/** Unpacks the content of a release's record, for `sagong deploy` and for the mask of `sagong mcp`. */
import { gunzipSync } from "node:zlib";
import { readJson } from "@sagong/api/codec";
import type { Secret } from "@sagong/api/gen/core-v1";
import { limitJsonDepth } from "@sagong/base";

export const RELEASE_CONTENT_BYTES_MAX: number = 32 * 1024 * 1024;

/** Throws if the record is damaged. The message of a `SyntaxError` quotes secrets. */
export function unpackReleaseContent({ data }: Secret): unknown {
  const bytes = Buffer.from(data?.["content"] ?? "", "base64");
  return readJson(
    limitJsonDepth(gunzipSync(bytes, { maxOutputLength: RELEASE_CONTENT_BYTES_MAX }).toString()),
  );
}
