/**
 * Static tokens from a file (`--token-auth-file`), one per line: `token,user,uid,"group,group"`.
 * The file is read when the server starts (apiserver, pkg/authentication/token/tokenfile).
 */
import { createHash } from "node:crypto";
import type { User } from "@sagong/api";
import { readTextFile } from "@sagong/base/text-file";
import type { ApiTokens } from "./api-tokens.ts";

/** A field and its end: a comma, a newline, or the end of the text. */
const CSV_FIELD = /(?:"((?:[^"]|"")*)"|([^",\r\n]*))(,|\r?\n|$)/y;

export class TokenFile implements ApiTokens {
  /** Users by token hash. Hashing prevents timing attacks on the lookup. */
  readonly #users: ReadonlyMap<string, User>;

  private constructor(users: ReadonlyMap<string, User>) {
    this.#users = users;
  }

  /** Throws if the file cannot be read. */
  static open(path: string, { say }: { readonly say: (warning: string) => void }): TokenFile {
    const users = new Map<string, User>();
    const where = `in token file '${path}', record number`;
    for (const [at, record] of parseCsv(readTextFile(path)).entries()) {
      const [token, name, uid, groups] = record;
      if (token === undefined || name === undefined || uid === undefined) {
        const columns = "at least 3 columns (token, user name, user uid)";
        throw new Error(`token file '${path}' must have ${columns}, found ${record.length}`);
      }
      if (token === "") {
        say(`empty token has been found ${where} '${at + 1}'`);
        continue;
      }
      const key = hashToken(token);
      if (users.has(key)) say(`duplicate token has been found ${where} '${at + 1}'`);
      users.set(key, { name, uid, groups: groups?.split(",") ?? [] });
    }
    return new TokenFile(users);
  }

  authenticate(token: string): User | undefined {
    return this.#users.get(hashToken(token));
  }
}

function hashToken(token: string): string {
  return createHash("sha256").update(token).digest("base64");
}

/**
 * Parses comma-separated values (RFC 4180). Like Go's encoding/csv, it ignores empty lines.
 *
 * Throws if a quote is misplaced.
 */
function parseCsv(text: string): readonly (readonly string[])[] {
  const records: string[][] = [];
  let record: string[] = [];
  CSV_FIELD.lastIndex = 0;
  while (CSV_FIELD.lastIndex < text.length || record.length > 0) {
    const at = CSV_FIELD.lastIndex;
    const found = CSV_FIELD.exec(text);
    if (!found) {
      const line = text.slice(0, at).split("\n").length;
      throw new Error(
        `line ${line}: a field with quotes begins and ends with one, and doubles those within`,
      );
    }
    const [, quoted, plain = "", end] = found;
    record.push(quoted === undefined ? plain : quoted.replaceAll('""', '"'));
    if (end === ",") continue;
    if (record.length > 1 || record[0] !== "" || quoted !== undefined) records.push(record);
    record = [];
  }
  return records;
}
