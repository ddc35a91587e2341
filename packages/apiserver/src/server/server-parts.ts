/** Dependencies of the request handlers. */
import type { Schema } from "@sagong/api/schema";
import type { Clock, HealthMetrics, Logger, MetricsRegistry, Random } from "@sagong/base";
import type { NodeClient } from "@sagong/client/agent";
import type { ZPages } from "@sagong/client/controller";
import type { AuditTrail } from "../audit/audit-trail.ts";
import type { AuthenticatorChain } from "../authentication/authenticator.ts";
import type { OpenIdOptions } from "../authentication/openid-documents.ts";
import type { ServerTokens } from "../authentication/server-tokens.ts";
import type { PriorityAndFairness } from "../fairness/priority-and-fairness.ts";
import type { HistoryReader } from "../history/past.ts";
import type { Registry } from "../registry/registry.ts";
import type { HealthCheck } from "./health.ts";
import type { KeySharing } from "./join-control-plane.ts";
import type { Aggregation } from "./parts/open-aggregation.ts";
import type { SharedDelay } from "./shared-delay.ts";

export interface ApiServerDependencies {
  readonly registry: Registry;
  readonly schema: Schema;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  /** Orders requests under load. If undefined, all requests are accepted up to `limits`. */
  readonly fairness?: PriorityAndFairness | undefined;
  /** See `ApiServerAddOns`. */
  readonly agentActions?: readonly string[] | undefined;
  /** Undefined: there is no audit log. */
  readonly audit?: AuditTrail | undefined;
  /** Additional metrics for `/metrics`. */
  readonly metrics?: MetricsRegistry | undefined;
  /** Whether the store answers. */
  readonly isStoreReady: () => Promise<boolean>;
  /** Health checks of the server's parts. Default: none. */
  readonly partChecks?: readonly HealthCheck[] | undefined;
  /** Returns a promise if a request to this API group must wait for the group's first objects. */
  readonly prepareGroup?: ((group: string) => Promise<void> | undefined) | undefined;
  /** Authenticates requests. By default, client certificates and `tokens` are used. */
  readonly authenticator?: AuthenticatorChain | undefined;
  /**
   * Whether the client certificate with this serial number is revoked. By default, no certificate
   * is revoked.
   */
  readonly isRevoked?: ((serialNumber: string) => boolean) | undefined;
  /** APIs that other servers provide. Undefined: none. */
  readonly aggregation?: Aggregation | undefined;
  /** Settings for the OpenID documents about the server's own tokens. */
  readonly openId?: Omit<OpenIdOptions, "address"> | undefined;
  /** Undefined if there is no signing key. */
  readonly tokens?: ServerTokens | undefined;
  /** Client certificate for the servers of node agents. */
  readonly nodeClient: NodeClient;
  /** Undefined if past states are not available. */
  readonly past?: HistoryReader | undefined;
  /** Shares the keys with machines that join the control plane. Undefined: no machine may join. */
  readonly keySharing?: KeySharing | undefined;
}

/** Everything that handlers share. */
export interface HandlerDependencies extends ApiServerDependencies {
  readonly metrics: MetricsRegistry;
  readonly healthMetrics: HealthMetrics;
  readonly zpages: ZPages;
  readonly watchPause: SharedDelay;
}
