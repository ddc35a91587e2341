/**
 * Reads kube-apiserver's `--admission-control-config-file`. The file is an AdmissionConfiguration,
 * which holds each plug-in's configuration inline or as a file name.
 */
import { dirname, resolve } from "node:path";
import { parseKubernetesYaml } from "@sagong/api/codec";
import { errorText } from "@sagong/base";
import { readTextFile } from "@sagong/base/text-file";
import type { ApiServerAddOns } from "./add-ons.ts";
import { pluginTable } from "./plugin-table.ts";
import { AdmissionSettingsError } from "./settings-error.ts";

const VERSIONS: readonly unknown[] = ["apiserver.config.k8s.io/v1", "apiserver.k8s.io/v1alpha1"];

/** Throws `AdmissionSettingsError`, with the file's name. */
export function readAdmissionFile(
  path: string,
  addOns?: ApiServerAddOns,
): ReadonlyMap<string, unknown> {
  const {
    kind,
    apiVersion,
    plugins = [],
  } = Object(readYamlFile(path)) as Readonly<Record<string, unknown>>;
  const error = (why: string): AdmissionSettingsError =>
    new AdmissionSettingsError(`${path}: ${why}`);
  if (kind !== "AdmissionConfiguration" || !VERSIONS.includes(apiVersion))
    throw error(`expected kind AdmissionConfiguration of ${String(VERSIONS[0])}`);
  if (!Array.isArray(plugins)) throw error("plugins: expected a list");
  const configurations = new Map<string, unknown>();
  for (const [i, plugin] of (plugins as readonly unknown[]).entries()) {
    const { name, path: file, configuration } = Object(plugin) as Readonly<Record<string, unknown>>;
    const known = pluginTable(addOns).find((one) => one.name === name);
    if (!known)
      throw error(`plugins[${i}].name: there is no admission plug-in ${JSON.stringify(name)}`);
    if (file !== undefined && typeof file !== "string")
      throw error(`plugins[${i}].path: expected a text`);
    const own = configuration ?? (file ? readYamlFile(resolve(dirname(path), file)) : undefined);
    configurations.set(known.name, own);
  }
  return configurations;
}

function readYamlFile(path: string): unknown {
  try {
    return parseKubernetesYaml(readTextFile(path));
  } catch (error) {
    throw new AdmissionSettingsError(`${path}: ${errorText(error)}`);
  }
}
