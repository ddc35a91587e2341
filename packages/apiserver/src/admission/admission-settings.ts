/** Settings of the admission plug-ins, with the meaning of kube-apiserver's flags. */
import { PLUGIN_TABLE } from "./plugin-table.ts";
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
}

/** Throws `AdmissionSettingsError`. */
export function checkPluginNames({ enabled = [], disabled = [] }: AdmissionSettings): void {
  parsePluginNames("enable-admission-plugins", enabled.join());
  parsePluginNames("disable-admission-plugins", disabled.join());
  const both = enabled.filter((name) => disabled.includes(name));
  if (both.length === 0) return;
  const flags = "enable-admission-plugins and disable-admission-plugins";
  throw new AdmissionSettingsError(`[${both.join(" ")}] in ${flags} overlapped`);
}

/** Parses a comma-separated list of plug-ins. Throws `AdmissionSettingsError` if one is unknown. */
export function parsePluginNames(flag: string, text: string): readonly string[] {
  const names = text.split(",").filter((name) => name !== "");
  for (const name of names) {
    const plugin = PLUGIN_TABLE.find((one) => one.name === name);
    if (!plugin)
      throw new AdmissionSettingsError(`${flag} plugin ${JSON.stringify(name)} is unknown`);
    if (!plugin.make && flag.startsWith("enable"))
      throw new AdmissionSettingsError(`${flag} plugin ${JSON.stringify(name)} is not in Sagong`);
  }
  return names;
}

/** Returns plug-in names for the flags' help text. */
export function pluginNames(isDefault: boolean): readonly string[] {
  return PLUGIN_TABLE.flatMap((one) => (one.isDefault === isDefault && one.make ? one.name : []));
}
