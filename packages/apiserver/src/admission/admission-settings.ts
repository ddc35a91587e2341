/** Settings of the admission plug-ins, with the meaning of kube-apiserver's flags. */
import type { ApiServerAddOns } from "./add-ons.ts";
import { pluginTable } from "./plugin-table.ts";
import { AdmissionSettingsError } from "./settings-error.ts";

export interface AdmissionSettings {
  /** `--enable-admission-plugins`: plug-ins in addition to the default ones. */
  readonly enabled?: readonly string[] | undefined;
  /** The value of `--disable-admission-plugins`. */
  readonly disabled?: readonly string[] | undefined;
  /** The value of `--allow-privileged`. Default: true. */
  readonly allowsPrivileged?: boolean | undefined;
  /** Parsed configurations by plug-in name, from `--admission-control-config-file`. */
  readonly configurations?: ReadonlyMap<string, unknown> | undefined;
  readonly addOns?: ApiServerAddOns | undefined;
}

/** Throws `AdmissionSettingsError`. */
export function checkPluginNames({ enabled = [], disabled = [], addOns }: AdmissionSettings): void {
  parsePluginNames("enable-admission-plugins", enabled.join(), addOns);
  parsePluginNames("disable-admission-plugins", disabled.join(), addOns);
  const both = enabled.filter((name) => disabled.includes(name));
  if (both.length === 0) return;
  const flags = "enable-admission-plugins and disable-admission-plugins";
  throw new AdmissionSettingsError(`[${both.join(" ")}] in ${flags} overlapped`);
}

/** Parses a comma-separated list of plug-ins. Throws `AdmissionSettingsError` if one is unknown. */
export function parsePluginNames(
  flag: string,
  text: string,
  addOns?: ApiServerAddOns,
): readonly string[] {
  const names = text.split(",").filter((name) => name !== "");
  for (const name of names) {
    const plugin = pluginTable(addOns).find((one) => one.name === name);
    if (!plugin)
      throw new AdmissionSettingsError(`${flag} plugin ${JSON.stringify(name)} is unknown`);
    if (!plugin.make && flag.startsWith("enable"))
      throw new AdmissionSettingsError(`${flag} plugin ${JSON.stringify(name)} is not in Sagong`);
  }
  return names;
}

/** Returns plug-in names for the flags' help text. */
export function pluginNames(isDefault: boolean, addOns?: ApiServerAddOns): readonly string[] {
  return pluginTable(addOns).flatMap((one) =>
    one.isDefault === isDefault && one.make ? one.name : [],
  );
}
