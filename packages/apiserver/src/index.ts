/** The API server and its settings. */
export type { AdmissionReader, AdmissionRequest } from "./admission/admission.js";
export { AdmissionChain } from "./admission/admission-chain.js";
export { checkPluginNames, parsePluginNames, pluginNames } from "./admission/admission-settings.js";
export { createAdmission } from "./admission/create-admission.js";
export { loadMutatingPolicyCode } from "./admission/policies/mutating-policies.js";
export { loadValidatingPolicyCode } from "./admission/policies/validating-policies.js";
export { readAdmissionFile } from "./admission/read-admission-file.js";
export { AdmissionSettingsError } from "./admission/settings-error.js";
export { type AuditSettings, readAuditPolicy } from "./audit/open-audit.js";
export type {
  AuthenticationOptions,
  RequestHeaderSettings,
} from "./authentication/authentication-options.js";
export { BootstrapTokenAuthenticator } from "./authentication/bootstrap-tokens.js";
export type { JwtAuthenticator } from "./authentication/oidc/authentication-configuration.js";
export { SIGNING_ALGORITHMS } from "./authentication/oidc/signing-algorithms.js";
export { API_AUDIENCE, ServiceAccountTokens } from "./authentication/service-account-tokens.js";
export { addDefaults } from "./authorization/defaults/add-defaults.js";
export {
  JOINING_CONTROL_PLANES,
  JOINING_NODES,
} from "./authorization/defaults/bootstrap-token-roles.js";
export { RbacPolicy } from "./authorization/rbac/rbac-policy.js";
export { findUncoveredRules } from "./authorization/rbac/rule-coverage.js";
export {
  AUTHORIZATION_MODES,
  type AuthorizationMode,
  AuthorizationSettingsError,
  type AuthorizerSettings,
  WEBHOOK_DEFAULTS,
} from "./authorizers/authorizer-settings.js";
export { readAuthorizationFile } from "./authorizers/read-authorization-file.js";
export { CustomResources } from "./custom-resources/custom-resources.js";
export { History } from "./history/history.js";
export { createObjectService } from "./object-service/object-service.js";
export { ApiServer } from "./server/api-server.js";
export type { StartApiServerOptions } from "./server/api-server-options.js";
export { type ControlPlaneSecrets, KEYS_PATH } from "./server/join-control-plane.js";
export { OWN_PATHS } from "./server/own-paths.js";
export { type RunningApiServer, startApiServer } from "./server/start-api-server.js";
export { WebhookClient } from "./webhook/webhook-client.js";
