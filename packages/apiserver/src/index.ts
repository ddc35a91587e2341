/** The API server and its settings. */
export type { ApiServerAddOns } from "./admission/add-ons.ts";
export { admissionForbidden } from "./admission/admission-forbidden.ts";
export type { AdmissionPlugin, AdmissionReader, AdmissionRequest } from "./admission/admission.ts";
export { AdmissionChain } from "./admission/admission-chain.ts";
export { checkPluginNames, parsePluginNames, pluginNames } from "./admission/admission-settings.ts";
export { createAdmission } from "./admission/create-admission.ts";
export { loadMutatingPolicyCode } from "./admission/policies/mutating-policies.ts";
export { loadValidatingPolicyCode } from "./admission/policies/validating-policies.ts";
export { readAdmissionFile } from "./admission/read-admission-file.ts";
export { AdmissionSettingsError } from "./admission/settings-error.ts";
export { type AuditSettings, readAuditPolicy } from "./audit/open-audit.ts";
export type {
  AuthenticationOptions,
  RequestHeaderSettings,
} from "./authentication/authentication-options.ts";
export { BootstrapTokenAuthenticator } from "./authentication/bootstrap-tokens.ts";
export type { JwtAuthenticator } from "./authentication/oidc/authentication-configuration.ts";
export { SIGNING_ALGORITHMS } from "./authentication/oidc/signing-algorithms.ts";
export { API_AUDIENCE, ServiceAccountTokens } from "./authentication/service-account-tokens.ts";
export { addDefaults } from "./authorization/defaults/add-defaults.ts";
export {
  JOINING_CONTROL_PLANES,
  JOINING_NODES,
} from "./authorization/defaults/bootstrap-token-roles.ts";
export type { AddedRoles } from "./authorization/defaults/default-policy.ts";
export { EVENTS, resourceRule } from "./authorization/defaults/rules.ts";
export { serviceAccountSubject, userSubject } from "./authorization/defaults/subjects.ts";
export { RbacPolicy } from "./authorization/rbac/rbac-policy.ts";
export { findUncoveredRules } from "./authorization/rbac/rule-coverage.ts";
export {
  AUTHORIZATION_MODES,
  type AuthorizationMode,
  AuthorizationSettingsError,
  type AuthorizerSettings,
  WEBHOOK_DEFAULTS,
} from "./authorizers/authorizer-settings.ts";
export { readAuthorizationFile } from "./authorizers/read-authorization-file.ts";
export { CustomResources } from "./custom-resources/custom-resources.ts";
export { History } from "./history/history.ts";
export { createObjectService } from "./object-service/object-service.ts";
export { ApiServer } from "./server/api-server.ts";
export type { StartApiServerOptions } from "./server/api-server-options.ts";
export { type ControlPlaneSecrets, KEYS_PATH } from "./server/join-control-plane.ts";
export { OWN_PATHS } from "./server/own-paths.ts";
export { type RunningApiServer, startApiServer } from "./server/start-api-server.ts";
export { WebhookClient } from "./webhook/webhook-client.ts";
