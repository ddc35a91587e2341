/** Creates the admission chain of an API server from its settings. */
import type { AdmissionPlugin } from "./admission.js";
import { AdmissionChain } from "./admission-chain.js";
import { type AdmissionSettings, checkPluginNames } from "./admission-settings.js";
import { DENY_PRIVILEGED } from "./deny-privileged.js";
import { DEVICE_ADMIN_ACCESS } from "./device-admin-access.js";
import { POD_CERTIFICATE_CONTENT } from "./pod-certificate-content.js";
import { RESOURCE_CLAIM_STATUS } from "./resource-claim-status.js";
import { PLUGIN_TABLE, type PluginDependencies } from "./plugin-table.js";
import { TRUST_BUNDLE_CONTENT } from "./trust-bundle-content.js";

/** Plug-ins that belong to a kind and cannot be disabled. */
const OWN: readonly AdmissionPlugin[] = [
  DEVICE_ADMIN_ACCESS,
  POD_CERTIFICATE_CONTENT,
  RESOURCE_CLAIM_STATUS,
  TRUST_BUNDLE_CONTENT,
];

/** Throws `AdmissionSettingsError`. */
export function createAdmission(
  settings: AdmissionSettings,
  dependencies: PluginDependencies,
): AdmissionChain {
  checkPluginNames(settings);
  const { enabled = [], disabled = [], configurations } = settings;
  const chosen = PLUGIN_TABLE.filter(({ name, isDefault }) =>
    isDefault ? !disabled.includes(name) : enabled.includes(name),
  );
  const plugins = chosen.flatMap(
    ({ name, make }) => make?.(dependencies, configurations?.get(name)) ?? [],
  );
  const names = chosen.map(({ name }) => name);
  const policy = settings.allowsPrivileged === false ? [DENY_PRIVILEGED] : [];
  return new AdmissionChain([...OWN, ...policy, ...plugins], names);
}
