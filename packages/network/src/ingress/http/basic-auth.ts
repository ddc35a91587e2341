/**
 * Checks the passwords of basic authentication (RFC 7617).
 *
 * BA1 One hash runs at a time, and never blocks the event loop. The store may share the thread pool.
 * BA2 Namespaces take turns, so that wrong passwords for one do not lock out the users of another.
 * BA3 A correct password is hashed once. Its users are served however many hashes wait.
 */
import { createHash, createHmac, randomBytes, timingSafeEqual } from "node:crypto";
import type { PasswordHashes } from "@sagong/api/kinds";
import { BoundedMap, KeyMutex, Mutex } from "@sagong/base";
import { hashApr1 } from "./apr1.ts";

export type LoginResult = "accepted" | "refused" | "busy";

/** The limit of `htpasswd`. */
const PASSWORD_BYTES_MAX = 255;
/** Maximum number of waiting hashes per namespace. */
const WAITING_MAX = 64;
const REMEMBERED_MAX = 10_000;

export class BasicAuth {
  /** Key of the fingerprints, so that no password stays in memory. */
  readonly #key = randomBytes(32);
  /** Fingerprints of correct passwords. They include the hash, so a changed secret applies at once. */
  readonly #correct = new BoundedMap<string, true>(REMEMBERED_MAX);
  /** Unfinished checks, by namespace and fingerprint. */
  readonly #waiting = new Map<string, Map<string, Promise<boolean>>>();
  readonly #namespaceTurn = new KeyMutex();
  readonly #turn = new Mutex();

  async check(
    authorization: string | undefined,
    users: PasswordHashes,
    namespace: string,
  ): Promise<LoginResult> {
    const given = parseCredentials(authorization);
    if (!given) return "refused";
    // An unknown user is checked against another hash, so that the time does not reveal the names.
    const [anyHash = ""] = users.values();
    const hash = users.get(given.user) ?? anyHash;
    const fingerprint = createHmac("sha256", this.#key)
      .update(`${hash}:`)
      .update(given.password)
      .digest("base64");
    const isCorrect =
      this.#correct.has(fingerprint) ||
      (await this.#enqueue(namespace, fingerprint, () => matchesHash(given.password, hash)));
    if (isCorrect === undefined) return "busy";
    return isCorrect && users.has(given.user) ? "accepted" : "refused";
  }

  /** Resolves with undefined if too many checks wait. */
  async #enqueue(
    namespace: string,
    fingerprint: string,
    matches: () => Promise<boolean>,
  ): Promise<boolean | undefined> {
    const waiting = this.#waiting.get(namespace) ?? new Map<string, Promise<boolean>>();
    const same = waiting.get(fingerprint);
    if (same || waiting.size >= WAITING_MAX) return await same;
    const result = this.#namespaceTurn.run(namespace, () => this.#turn.run(matches));
    this.#waiting.set(namespace, waiting.set(fingerprint, result));
    try {
      if (!(await result)) return false;
      this.#correct.set(fingerprint, true);
      return true;
    } finally {
      waiting.delete(fingerprint);
      if (waiting.size === 0) this.#waiting.delete(namespace);
    }
  }
}

/** The value of the header `WWW-Authenticate`, with one character for each byte. */
export function challengeOf(realm: string): string {
  return `Basic realm="${Buffer.from(realm).toString("latin1").replaceAll(/["\\]/g, "\\$&")}"`;
}

function parseCredentials(authorization = ""): { user: string; password: Buffer } | undefined {
  const bytes = Buffer.from(/^basic +([\w+/]+=*)$/i.exec(authorization)?.[1] ?? "", "base64");
  const colon = bytes.indexOf(":");
  const password = bytes.subarray(colon + 1);
  if (colon < 1 || password.length > PASSWORD_BYTES_MAX || password.includes(0)) return undefined;
  return { user: bytes.toString("utf8", 0, colon), password };
}

async function matchesHash(password: Buffer, hash: string): Promise<boolean> {
  if (hash.startsWith("$2")) {
    const { default: bcrypt } = await import("bcrypt"); // Few ingresses need it.
    // `$2y$` of htpasswd and `$2b$` are two names of one algorithm.
    return await bcrypt.compare(password, hash.replace("$2y$", "$$2b$$"));
  }
  const computed = hash.startsWith("{SHA}")
    ? `{SHA}${createHash("sha1").update(password).digest("base64")}`
    : await hashApr1(password, hash.split("$")[2] ?? "");
  return timingSafeEqual(Buffer.from(computed), Buffer.from(hash));
}
