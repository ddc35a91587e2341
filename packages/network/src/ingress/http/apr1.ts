/** Apache's variant of the MD5 password hash, which is the default of `htpasswd`. */
import { createHash } from "node:crypto";
import { setImmediate } from "node:timers/promises";

const PREFIX = "$apr1$";
const ROUNDS = 1_000;
/** Number of rounds after which other requests are served. They take about 0.2 ms. */
const ROUNDS_PER_TURN = 100;
const ALPHABET = "./0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz";
/** Positions of the digest's bytes, in the groups in which they are encoded. */
const GROUPS = [[0, 6, 12], [1, 7, 13], [2, 8, 14], [3, 9, 15], [4, 10, 5], [11]] as const;

/** Returns the whole hash, in the form `$apr1$SALT$DIGEST`. */
export async function hashApr1(password: Buffer, salt: string): Promise<string> {
  const start = createHash("md5").update(password).update(PREFIX).update(salt);
  start.update(Buffer.alloc(password.length, md5(password, salt, password)));
  for (let bits = password.length; bits > 0; bits >>= 1)
    start.update(bits & 1 ? "\0" : password.subarray(0, 1));
  let digest: Buffer = start.digest();
  for (let round = 0; round < ROUNDS; round++) {
    if (round % ROUNDS_PER_TURN === 0) await setImmediate();
    const [first, last] = round % 2 === 1 ? [password, digest] : [digest, password];
    digest = md5(first, round % 3 === 0 ? "" : salt, round % 7 === 0 ? "" : password, last);
  }
  return `${PREFIX}${salt}$${GROUPS.map((group) => encodeGroup(digest, group)).join("")}`;
}

function md5(...parts: readonly (Buffer | string)[]): Buffer {
  return parts.reduce((hash, part) => hash.update(part), createHash("md5")).digest();
}

function encodeGroup(digest: Buffer, positions: readonly number[]): string {
  const bits = positions.reduce((sum, at) => (sum << 8) | digest.readUInt8(at), 0);
  return Array.from(
    { length: positions.length + 1 },
    (_, i) => ALPHABET[(bits >> (6 * i)) & 63],
  ).join("");
}
