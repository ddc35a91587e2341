/**
 * Selects the plugins of a profile for each extension point (kube-scheduler's mergePlugins and
 * expandMultiPointPlugins). Pure.
 *
 *   multiPoint    the default plugins, without the disabled ones, plus the enabled ones
 *   filter, …     the plugins enabled there, plus the ones of multiPoint that support this extension
 *                 point and are not disabled there
 */
import type { FieldErrors } from "@sagong/api/validation";
import { EXTENSION_POINTS, type ExtensionPoint, PLUGINS } from "../plugins/plugin-definitions.ts";
import type { PluginChoice, PluginsConfiguration } from "./configuration.ts";

export interface ChosenPlugin {
  readonly name: string;
  readonly weight: number;
}

export type ChosenPlugins = Readonly<Record<ExtensionPoint, readonly ChosenPlugin[]>>;

const DEFAULTS: readonly Required<PluginChoice>[] = [...PLUGINS].map(([name, { weight = 1 }]) => ({
  name,
  weight,
}));

export function choosePlugins(
  plugins: PluginsConfiguration,
  at: string,
  errors: FieldErrors,
): ChosenPlugins {
  for (const point of [...EXTENSION_POINTS, "multiPoint"] as const)
    checkEnabled(plugins[point]?.enabled ?? [], { point, at: `${at}.${point}.enabled` }, errors);
  const everywhere = multiPointPlugins(plugins.multiPoint ?? {});
  const chosen = Object.fromEntries(
    EXTENSION_POINTS.map((point) => [point, pluginsAtPoint(point, plugins, everywhere)]),
  ) as ChosenPlugins; // The object has an entry for every extension point.
  checkSupported(chosen, at, errors);
  return chosen;
}

function checkEnabled(
  enabled: readonly PluginChoice[],
  { point, at }: { readonly point: ExtensionPoint | "multiPoint"; readonly at: string },
  errors: FieldErrors,
): void {
  const acts = (name: string): boolean =>
    point === "multiPoint" ? PLUGINS.has(name) : hasExtensionPoint(name, point);
  const known = [...PLUGINS.keys()].filter(acts);
  for (const [i, { name = "", weight = 0 }] of enabled.entries()) {
    const path = `${at}[${i}]`;
    if (name === "") errors.required(`${path}.name`);
    else if (!acts(name)) errors.notSupported(`${path}.name`, name, known);
    else if (enabled.findIndex((one) => one.name === name) < i)
      errors.duplicate(`${path}.name`, name);
    if (weight < 0) errors.invalid(`${path}.weight`, weight, "must not be negative");
  }
}

function hasExtensionPoint(name: string, point: ExtensionPoint): boolean {
  return PLUGINS.get(name)?.points.includes(point) === true;
}

function multiPointPlugins({
  enabled = [],
  disabled = [],
}: NonNullable<PluginsConfiguration["multiPoint"]>): readonly PluginChoice[] {
  const isOff = (name: string): boolean =>
    disabled.some((one) => one.name === name || one.name === "*");
  const kept = DEFAULTS.filter(({ name }) => !isOff(name));
  // A default plugin that is configured again keeps its position.
  const told = kept.map((one) => enabled.find(({ name }) => name === one.name) ?? one);
  const added = enabled.filter(({ name }) => !kept.some((one) => one.name === name));
  return [...told, ...added];
}

function pluginsAtPoint(
  point: ExtensionPoint,
  plugins: PluginsConfiguration,
  everywhere: readonly PluginChoice[],
): readonly ChosenPlugin[] {
  const { enabled = [], disabled = [] } = plugins[point] ?? {};
  const isOff = (name: string): boolean =>
    disabled.some((one) => one.name === name || one.name === "*");
  const inherited = disabled.some(({ name }) => name === "*")
    ? []
    : everywhere.filter(({ name = "" }) => hasExtensionPoint(name, point) && !isOff(name));
  const isInherited = ({ name }: PluginChoice): boolean =>
    inherited.some((one) => one.name === name);
  const isEnabled = ({ name }: PluginChoice): boolean => enabled.some((one) => one.name === name);
  // Inherited plugins that are configured again come first, in their configured order.
  const ordered = [
    ...enabled.filter(isInherited),
    ...inherited.filter((one) => !isEnabled(one)),
    ...enabled.filter((one) => !isInherited(one)),
  ];
  return ordered.map(({ name = "", weight = 0 }) => ({ name, weight: weight === 0 ? 1 : weight }));
}

/**
 * Reports combinations that this scheduler does not support, instead of applying them partially.
 */
function checkSupported(chosen: ChosenPlugins, at: string, errors: FieldErrors): void {
  const has = (point: ExtensionPoint, name: string): boolean =>
    chosen[point].some((one) => one.name === name);
  for (const [name, { points, isFixed }] of PLUGINS) {
    const missing = points.filter((point) => !has(point, name));
    const [first] = missing;
    if (isFixed && first) {
      const why = `${name} cannot be disabled: it is built into this scheduler`;
      errors.forbidden(`${at}.${first}`, why);
      continue;
    }
    for (const [before, point] of [
      ["preFilter", "filter"],
      ["preScore", "score"],
    ] as const) {
      if (points.includes(before) && has(before, name) !== has(point, name)) {
        const why = `${name} cannot be separated from its ${before} here: enable or disable both`;
        errors.forbidden(`${at}.${point}`, why);
      }
    }
  }
}
