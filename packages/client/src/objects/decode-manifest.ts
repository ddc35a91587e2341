import { decodeText } from "@sagong/base";
import { ObjectError } from "./object-error.ts";

/** Decodes the bytes of a manifest. Throws `ObjectError`. */
export function decodeManifest(bytes: Uint8Array, source: string): string {
  const decoded = decodeText(bytes);
  if (decoded.ok) return decoded.text;
  throw new ObjectError(`cannot read ${source}: ${decoded.error}`);
}
