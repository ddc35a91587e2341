/** Flags for users: the type of login tokens, and the cost of password hashes. */
import { type AuthTokenConfig, parseAuthToken } from "../auth-token.ts";
import { checkRanges, type FlagGroup } from "../flag-group.ts";
import { NATURAL, SWITCH } from "../flag-kinds.ts";
import { STORE_DEFAULTS } from "../store-defaults.ts";

export interface AuthFlags {
  readonly "auth-token": AuthTokenConfig;
  readonly "auth-token-ttl": number;
  readonly "bcrypt-cost": number;
  readonly "require-auth": boolean;
}

export interface AuthConfig {
  /** The type of login tokens. Default: simple tokens. */
  readonly authToken?: AuthTokenConfig | undefined;
  /** Time after which an unused simple token expires. Default: 5 minutes, as in etcd. */
  readonly authTokenTtlMs?: number | undefined;
  /** Cost of a password hash. Each increment doubles the work. Default: 10, as in etcd. */
  readonly bcryptCost?: number | undefined;
  /** While users are off, only the certificate of `root` is served. Default: every client is. */
  readonly requireAuth?: boolean | undefined;
}

/** The range that bcrypt supports. */
const BCRYPT_COSTS = { least: 4, most: 31 } as const;

export const AUTH: FlagGroup<AuthFlags, AuthConfig> = {
  title: "Auth",
  flags: {
    "auth-token": {
      kind: { parse: parseAuthToken },
      default: STORE_DEFAULTS.authToken.kind,
      help: "Type of login tokens: simple, or jwt,sign-method=RS256,priv-key=FILE,pub-key=FILE,ttl=5m.",
    },
    "auth-token-ttl": {
      kind: NATURAL,
      default: String(STORE_DEFAULTS.authTokenTtlMs / 1_000),
      help: "Seconds without use after which a simple token expires.",
    },
    "bcrypt-cost": {
      kind: NATURAL,
      default: String(STORE_DEFAULTS.bcryptCost),
      caveat: (cost) =>
        isValidBcryptCost(cost)
          ? undefined
          : `expected 4 to 31, so that ${STORE_DEFAULTS.bcryptCost} is used`,
      help: "Cost of hashing a password, from 4 to 31. Each step doubles the work.",
    },
    "require-auth": {
      kind: SWITCH,
      default: "false",
      help: "While users are off, serve only the client certificate with the name root.",
    },
  },
  read: (flags) => ({
    authToken: flags["auth-token"],
    requireAuth: flags["require-auth"],
    // etcd uses its default if the value is 0.
    authTokenTtlMs: flags["auth-token-ttl"] * 1_000 || STORE_DEFAULTS.authTokenTtlMs,
    bcryptCost: isValidBcryptCost(flags["bcrypt-cost"])
      ? flags["bcrypt-cost"]
      : STORE_DEFAULTS.bcryptCost,
  }),
  check: ({
    bcryptCost = STORE_DEFAULTS.bcryptCost,
    authTokenTtlMs = STORE_DEFAULTS.authTokenTtlMs,
  }) =>
    checkRanges([
      ["bcrypt-cost", bcryptCost, BCRYPT_COSTS.least, BCRYPT_COSTS.most],
      ["auth-token-ttl", authTokenTtlMs / 1_000, 1, Number.MAX_SAFE_INTEGER],
    ]),
};

function isValidBcryptCost(cost: number): boolean {
  return cost >= BCRYPT_COSTS.least && cost <= BCRYPT_COSTS.most;
}
