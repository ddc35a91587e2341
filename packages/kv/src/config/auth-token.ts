/** Parses `--auth-token`, which determines the type of login tokens, in etcd's form `type,option=value,…`. */
import { parseDurationMs } from "@sagong/base";
import type { ParseResult } from "./store-url.ts";

export interface JwtConfig {
  readonly kind: "jwt";
  /** JOSE name of the signature algorithm: RS256, ES256, HS256 and similar ones. */
  readonly method: string;
  /** Path of a PEM file. For HS256 and similar algorithms, the file contains the shared secret itself. */
  readonly privateKeyFile?: string | undefined;
  readonly publicKeyFile?: string | undefined;
  readonly ttlMs: number;
}

export type AuthTokenConfig = { readonly kind: "simple" } | JwtConfig;

const METHODS = /^(?:(?:RS|PS|ES|HS)(?:256|384|512)|EdDSA)$/;
const OPTIONS: ReadonlySet<string> = new Set(["pub-key", "priv-key", "sign-method", "ttl"]);
/** The lifetime of a token. etcd has the same default. */
const TTL_MS = 300_000;

export function parseAuthToken(text: string): ParseResult<AuthTokenConfig> {
  const [kind, ...rows] = text.split(",");
  if (kind === "simple" && rows.length === 0) return { ok: true, value: { kind } };
  if (kind !== "jwt") return refuse("expected simple, or jwt with its options");
  const options = new Map<string, string>();
  for (const row of rows) {
    const [name = "", value, ...more] = row.split("=");
    if (!OPTIONS.has(name) || !value || more.length > 0 || options.has(name)) {
      return refuse(`has "${row}", expected each of ${[...OPTIONS].join(", ")} once at most`);
    }
    options.set(name, value);
  }
  const method = options.get("sign-method") ?? "";
  if (!METHODS.test(method)) {
    return refuse(`sign-method is "${method}", expected RS256, PS256, ES256, HS256 or EdDSA`);
  }
  const ttl = options.get("ttl");
  const ttlMs = ttl === undefined ? TTL_MS : parseDurationMs(ttl);
  if (ttlMs === undefined || ttlMs <= 0)
    return refuse(`ttl is "${ttl}", expected a duration such as 5m`);
  return {
    ok: true,
    value: {
      kind,
      method,
      ttlMs,
      privateKeyFile: options.get("priv-key"),
      publicKeyFile: options.get("pub-key"),
    },
  };
}

function refuse(error: string): ParseResult<AuthTokenConfig> {
  return { ok: false, error };
}
