/** Creates the admission chain of an API server from its settings. */
import type { AdmissionPlugin } from "./admission.ts";
import { AdmissionChain } from "./admission-chain.ts";
import { type AdmissionSettings, checkPluginNames } from "./admission-settings.ts";
import { DENY_PRIVILEGED } from "./deny-privileged.ts";
import { DEVICE_ADMIN_ACCESS } from "./device-admin-access.ts";
import { podAnnotations } from "./pod-annotations.ts";
import { POD_CERTIFICATE_CONTENT } from "./pod-certificate-content.ts";
import { RESOURCE_CLAIM_STATUS } from "./resource-claim-status.ts";
import { pluginTable, type PluginDependencies } from "./plugin-table.ts";
import { TRUST_BUNDLE_CONTENT } from "./trust-bundle-content.ts";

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
  const { enabled = [], disabled = [], configurations, addOns = {} } = settings;
  const chosen = pluginTable(addOns).filter(({ name, isDefault }) =>
    isDefault ? !disabled.includes(name) : enabled.includes(name),
  );
  const plugins = chosen.flatMap(
    ({ name, make }) => make?.(dependencies, configurations?.get(name)) ?? [],
  );
  const names = chosen.map(({ name }) => name);
  const policy = settings.allowsPrivileged === false ? [DENY_PRIVILEGED] : [];
  const checks = addOns.findAnnotationError ? [podAnnotations(addOns.findAnnotationError)] : [];
  return new AdmissionChain([...OWN, ...checks, ...policy, ...plugins], names, addOns);
}
