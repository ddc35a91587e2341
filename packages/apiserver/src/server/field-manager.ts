/**
 * The field manager of a write: the name given in the request, or else the client's program name.
 */
import type { FieldErrors } from "@sagong/api/validation";

const MAX_BYTES = 128;
/** Characters that Go's unicode.IsPrint accepts. */
const PRINTABLE = /^[\p{L}\p{M}\p{N}\p{P}\p{S} ]$/u;

export function checkFieldManager(
  name: string,
  { isRequired }: { readonly isRequired: boolean },
  errors: FieldErrors,
): void {
  if (name === "" && isRequired) errors.required("fieldManager", "is required for apply patch");
  if (Buffer.byteLength(name) > MAX_BYTES) errors.tooLong("fieldManager", MAX_BYTES);
  let at = 0;
  for (const character of name) {
    if (!PRINTABLE.test(character)) {
      const code = (character.codePointAt(0) ?? 0).toString(16).toUpperCase().padStart(4, "0");
      errors.invalid("fieldManager", name, `invalid character U+${code} (at position ${at})`);
    }
    at += Buffer.byteLength(character);
  }
}

/** The first part of a User-Agent: `kubelet/v1.35.2 (linux/amd64)` becomes `kubelet`. */
export function managerOfUserAgent(userAgent = ""): string {
  let name = "";
  for (const character of userAgent.split("/", 1)[0] ?? "") {
    if (!PRINTABLE.test(character)) continue;
    if (Buffer.byteLength(name + character) > MAX_BYTES) break;
    name += character;
  }
  return name || "unknown";
}
