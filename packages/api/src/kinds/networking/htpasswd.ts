/** Reads the users of basic authentication from a secret. Errors never contain its data. */
import { decodeUtf8 } from "@sagong/base";
import { decodeBase64 } from "../../codec/base64.ts";
import type { Secret } from "../../gen/core-v1.ts";
import type { BasicAuthSettings } from "./nginx-annotations.ts";

/** Hashes of passwords, by the user's name. */
export type PasswordHashes = ReadonlyMap<string, string>;

/** bcrypt's cost is limited to 14, about a second, because all ingresses share one thread. */
const HASHES = [
  /^\$2[aby]\$(?:0[4-9]|1[0-4])\$[./A-Za-z\d]{53}$/,
  /^\$apr1\$[^$]{0,8}\$[./A-Za-z\d]{22}$/,
  /^\{SHA\}[+/A-Za-z\d]{27}=$/,
];
const EXPECTED = "expected a hash of htpasswd: bcrypt with a cost of up to 14, apr1 or SHA";

/** Returns the hashes, or a fault that is worded to follow the secret's name. */
export function readPasswordHashes(
  { data = {} }: Secret,
  type: BasicAuthSettings["secretType"],
): PasswordHashes | string {
  const file = data["auth"];
  if (type === "auth-file" && file === undefined)
    return "has no key auth, expected an htpasswd file there";
  const entries =
    type === "auth-file"
      ? entriesOfFile(decode(file ?? ""))
      : Object.entries(data).map(([user, value]) => ({
          user,
          hash: decode(value).trim(),
          place: "one of its keys",
        }));
  const hashes = new Map<string, string>();
  for (const { user, hash, place } of entries) {
    if (!HASHES.some((format) => format.test(hash)))
      return `has no usable hash in ${place}, ${EXPECTED}`;
    if (!hashes.has(user)) hashes.set(user, hash);
  }
  return hashes.size > 0 ? hashes : "has no users, expected at least one";
}

function entriesOfFile(text: string): readonly { user: string; hash: string; place: string }[] {
  return text.split("\n").flatMap((line, i) => {
    if (line.trim() === "" || line.startsWith("#")) return [];
    const [user = "", hash = ""] = line.trimEnd().split(":");
    return [{ user, hash, place: `line ${i + 1}` }];
  });
}

function decode(base64: string): string {
  return decodeUtf8(decodeBase64(base64));
}
