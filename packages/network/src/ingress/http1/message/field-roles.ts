/** Header fields that a proxy must understand. All other fields are forwarded unchanged. */

/**
 * `dropped`: not forwarded. `date`: forwarded, and its presence is recorded. The other roles
 * describe the connection or the message's framing; the proxy writes these fields itself.
 */
export type FieldRole =
  | "connection"
  | "content-length"
  | "date"
  | "dropped"
  | "expect"
  | "host"
  | "transfer-encoding"
  | "upgrade";

/**
 * Fields for a single connection (RFC 9110 §7.6.1). `proxy` is not an HTTP field, but CGI programs
 * would read it as a setting.
 */
const HOP_BY_HOP: readonly (readonly [string, FieldRole])[] = [
  ["connection", "connection"],
  ["content-length", "content-length"],
  ["transfer-encoding", "transfer-encoding"],
  ["upgrade", "upgrade"],
  ["expect", "expect"],
  ["http2-settings", "dropped"],
  ["keep-alive", "dropped"],
  ["proxy", "dropped"],
  ["proxy-authenticate", "dropped"],
  ["proxy-authorization", "dropped"],
  ["proxy-connection", "dropped"],
  ["te", "dropped"],
  ["trailer", "dropped"],
];

/**
 * Fields that describe the client. Servers trust them, so values from the client must be removed.
 */
const CLAIMS = [
  "forwarded",
  "x-forwarded-for",
  "x-forwarded-host",
  "x-forwarded-port",
  "x-forwarded-prefix",
  "x-forwarded-proto",
  "x-forwarded-scheme",
  "x-real-ip",
];

const HYPHEN = 45;
const UNDERSCORE = 95;
const LOWER_CASE = 32;

/** The roles by name. Names are compared in place, because a copy of each would be slow. */
export class FieldRoles {
  /** Names and roles, indexed by name length. */
  readonly #byLength: (readonly (readonly [string, FieldRole])[])[];

  constructor(roles: readonly (readonly [string, FieldRole])[]) {
    const lengthMax = Math.max(...roles.map(([name]) => name.length));
    this.#byLength = Array.from({ length: lengthMax + 1 }, (_, length) =>
      roles.filter(([name]) => name.length === length),
    );
  }

  /** The role of the field whose name is at `text.slice(from, to)`. */
  at(text: string, from: number, to: number): FieldRole | undefined {
    const known = this.#byLength[to - from];
    if (known === undefined) return undefined;
    for (const [name, role] of known) {
      if (isNameAt(text, from, name)) return hasUnderscore(text, from, to) ? "dropped" : role;
    }
    return undefined;
  }
}

/** Compares without regard to case. Underscores match hyphens, because some servers do the same. */
function isNameAt(text: string, from: number, name: string): boolean {
  for (let i = 0; i < name.length; i++) {
    const code = text.charCodeAt(from + i);
    const wanted = name.charCodeAt(i);
    if ((code | LOWER_CASE) !== wanted && (code !== UNDERSCORE || wanted !== HYPHEN)) return false;
  }
  return true;
}

function hasUnderscore(text: string, from: number, to: number): boolean {
  for (let at = from; at < to; at++) if (text.charCodeAt(at) === UNDERSCORE) return true;
  return false;
}

export const REQUEST_ROLES: FieldRoles = new FieldRoles([
  ...HOP_BY_HOP,
  ["host", "host"],
  ...CLAIMS.map((name) => [name, "dropped"] as const),
]);

export const RESPONSE_ROLES: FieldRoles = new FieldRoles([...HOP_BY_HOP, ["date", "date"]]);
