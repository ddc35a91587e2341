/**
 * The configuration of one member of the store: etcd's settings, with etcd's names, defaults and
 * limits. `loadStoreConfig` creates it from flags and environment. Programs and tests may write it
 * by hand and check it with `checkStoreConfig`. Each part is defined in `flags/`, beside its flags.
 */
import type { FlagGroup } from "./flag-group.ts";
import type { StoreFlags } from "./flag-table.ts";
import { AUTH, type AuthConfig } from "./flags/auth.ts";
import { CLUSTERING, type ClusteringConfig } from "./flags/clustering.ts";
import { DISCOVERY, type DiscoveryConfig } from "./flags/discovery.ts";
import { EXPERIMENTAL, type ExperimentalConfig } from "./flags/experimental.ts";
import { FOLLOW, type FollowConfig } from "./flags/follow.ts";
import { LOGGING, type LoggingConfig } from "./flags/logging.ts";
import { MAINTENANCE, type MaintenanceConfig } from "./flags/maintenance.ts";
import { MEMBER, type MemberConfig } from "./flags/member.ts";
import { SECURITY, type SecurityConfig } from "./flags/security.ts";

export type { TlsFiles, TlsSide } from "./flags/tls-files.ts";
export { STORE_DEFAULTS } from "./store-defaults.ts";

export interface StoreConfig
  extends
    MemberConfig,
    ClusteringConfig,
    DiscoveryConfig,
    SecurityConfig,
    AuthConfig,
    LoggingConfig,
    MaintenanceConfig,
    FollowConfig,
    ExperimentalConfig {}

/** Each group defines a part of `StoreConfig`. Listed in the order shown by `--help`. */
export const CONFIG_GROUPS: readonly ConfigGroup[] = [
  MEMBER,
  CLUSTERING,
  DISCOVERY,
  SECURITY,
  AUTH,
  LOGGING,
  MAINTENANCE,
  FOLLOW,
  EXPERIMENTAL,
];

type ConfigGroup = FlagGroup<Record<never, never>, Partial<StoreConfig>, StoreFlags, StoreConfig>;

/** Returns the first error in `config` as one sentence, or undefined if a member can be started with it. */
export function checkStoreConfig(config: StoreConfig): string | undefined {
  for (const group of CONFIG_GROUPS) {
    const wrong = group.check?.(config);
    if (wrong !== undefined) return wrong;
  }
  return undefined;
}
