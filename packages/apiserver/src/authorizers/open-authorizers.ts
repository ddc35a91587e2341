/** Creates the authorizers from the server's settings, in their order. */
import { ALLOW_ALL, type Authorizer } from "@sagong/api/access";
import type { Clock, Logger } from "@sagong/base";
import type { AuthorizerSettings } from "./authorizer-settings.ts";
import { WebhookAuthorizer } from "./webhook-authorizer.ts";

/** `Node` and `RBAC` need the cluster's objects, so the caller creates them. */
export type OpenedAuthorizer = Authorizer | "Node" | "RBAC";

const ALL = ["*"];
const DENY_ALL: Authorizer = {
  decide: () => ({ verdict: "none", reason: "Everything is forbidden." }),
  rulesOf: () => ({ resourceRules: [], nonResourceRules: [], incomplete: false }),
};

/** Rejects with `AuthorizationSettingsError`. */
export function openAuthorizers(
  settings: readonly AuthorizerSettings[],
  dependencies: { readonly clock: Clock; readonly logger: Logger },
): Promise<readonly OpenedAuthorizer[]> {
  return Promise.all(
    settings.map(async (one): Promise<OpenedAuthorizer> => {
      switch (one.type) {
        case "Node":
        case "RBAC":
          return one.type;
        case "AlwaysDeny":
          return DENY_ALL;
        case "AlwaysAllow":
          return {
            ...ALLOW_ALL,
            rulesOf: () => ({
              resourceRules: [{ verbs: ALL, apiGroups: ALL, resources: ALL }],
              nonResourceRules: [{ verbs: ALL, nonResourceURLs: ALL }],
              incomplete: false,
            }),
          };
        case "Webhook": {
          const { matchConditions } = one.webhook;
          const conditions =
            matchConditions.length === 0
              ? undefined
              : (await import("./request-conditions.ts")).compileRequestConditions(matchConditions);
          return new WebhookAuthorizer(one.webhook, { ...dependencies, conditions });
        }
      }
    }),
  );
}
