/**
 * All flags of `sagong store`, combined from the groups in `flags/`. The environment variable of a
 * flag is `ETCD_` and its name in capitals, as in etcd.
 */
import { GATES_BY_FLAG } from "./feature-gates.ts";
import type { FlagSpec, GivenFlags, UnusedFlag } from "./flag-group.ts";
import { type FlagKind, SWITCH } from "./flag-kinds.ts";
import { UNSUPPORTED } from "./flags/unsupported.ts";
import type { AuthFlags } from "./flags/auth.ts";
import type { ClusteringFlags } from "./flags/clustering.ts";
import type { DiscoveryFlags } from "./flags/discovery.ts";
import type { ExperimentalFlags } from "./flags/experimental.ts";
import type { FollowFlags } from "./flags/follow.ts";
import type { LoggingFlags } from "./flags/logging.ts";
import type { MaintenanceFlags } from "./flags/maintenance.ts";
import type { MemberFlags } from "./flags/member.ts";
import type { SecurityFlags } from "./flags/security.ts";
import { CONFIG_GROUPS, type StoreConfig } from "./store-config.ts";

/** The value of every flag, by the flag's name. */
export interface StoreFlags
  extends
    MemberFlags,
    ClusteringFlags,
    DiscoveryFlags,
    SecurityFlags,
    AuthFlags,
    LoggingFlags,
    MaintenanceFlags,
    FollowFlags,
    ExperimentalFlags {}

export type FlagName = keyof StoreFlags;

interface TitledFlags {
  readonly title: string;
  readonly flags: Readonly<Record<string, FlagSpec>>;
  readonly unused?: Readonly<Record<string, UnusedFlag>>;
}

/** Listed in the order shown by `--help`. */
export const FLAG_GROUPS: readonly TitledFlags[] = [...CONFIG_GROUPS, UNSUPPORTED];

export const STORE_FLAGS: ReadonlyMap<string, FlagSpec> = new Map(
  FLAG_GROUPS.flatMap(({ flags }) => Object.entries(flags)),
);

export const UNUSED_FLAGS: ReadonlyMap<string, UnusedFlag> = new Map(
  FLAG_GROUPS.flatMap(({ unused = {} }) => Object.entries(unused)),
);

/** Maps the names of etcd 3.5 to the current ones. */
export const RENAMED_FLAGS: ReadonlyMap<string, string> = new Map(
  [...STORE_FLAGS, ...UNUSED_FLAGS].flatMap(([name, { formerly }]) =>
    formerly === undefined ? [] : [[formerly, name] as const],
  ),
);

/** The type of every accepted flag, by name. Includes the old names. */
export const FLAG_KINDS: ReadonlyMap<string, FlagKind<unknown>> = new Map([
  ...[...STORE_FLAGS, ...UNUSED_FLAGS].flatMap(([name, { kind, formerly }]) =>
    [name, formerly ?? name].map((each) => [each, kind] as const),
  ),
  ...[...GATES_BY_FLAG.keys()].map((name) => [name, SWITCH] as const),
]);

/** Throws `ConfigError`. */
export function buildConfig(flags: StoreFlags, isGiven: GivenFlags<StoreFlags>): StoreConfig {
  const config: Partial<StoreConfig> = {};
  for (const group of CONFIG_GROUPS) Object.assign(config, group.read(flags, isGiven));
  // `StoreConfig` consists of the parts that the groups return.
  return config as StoreConfig;
}

export function environmentName(flag: string): string {
  return `ETCD_${flag.replaceAll("-", "_").toUpperCase()}`;
}
