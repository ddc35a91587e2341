/**
 * The configuration of the plug-in PodSecurity: `PodSecurityConfiguration` of
 * pod-security.admission.config.k8s.io.
 */
import { writeJson } from "@sagong/api/codec";
import { FieldErrors } from "@sagong/api/validation";
import type { AnnotatedPrivileges } from "../add-ons.ts";
import { AdmissionSettingsError } from "../settings-error.ts";
import {
  isVersion,
  type Level,
  LEVEL_FORM,
  levelOf,
  type LevelVersion,
  MODES,
  type PodPolicy,
  VERSION_FORM,
} from "./pod-policy.ts";

export interface PodSecuritySettings {
  /** Policy for namespaces without labels. */
  readonly defaults: PodPolicy;
  readonly exemptions: Readonly<Record<Exemption, ReadonlySet<string>>>;
  readonly privileges?: AnnotatedPrivileges | undefined;
}

const EXEMPTIONS = ["usernames", "namespaces", "runtimeClasses"] as const;
type Exemption = (typeof EXEMPTIONS)[number];
type Tree = Readonly<Record<string, unknown>>;

/** Throws `AdmissionSettingsError`. */
export function podSecuritySettings(configuration: unknown): PodSecuritySettings {
  const errors = new FieldErrors();
  const { defaults, exemptions } = Object(configuration ?? {}) as Tree;
  const [given, exempt] = [Object(defaults ?? {}) as Tree, Object(exemptions ?? {}) as Tree];
  const modes = MODES.map((mode) => {
    const text = (key: string, otherwise: string): string => {
      const value = given[key] ?? otherwise;
      return typeof value === "string" ? value : writeJson(value);
    };
    const level = text(mode, "privileged");
    const version = text(`${mode}-version`, "latest");
    if (!levelOf(level)) errors.invalid(`defaults.${mode}`, level, LEVEL_FORM);
    if (!isVersion(version)) errors.invalid(`defaults.${mode}-version`, version, VERSION_FORM);
    const read: LevelVersion = { level: level as Level, version }; // An unknown level throws below.
    return [mode, read] as const;
  });
  const sets = EXEMPTIONS.map((key) => {
    const names = exempt[key] ?? [];
    const isList = Array.isArray(names) && names.every((name) => typeof name === "string" && name);
    if (!isList) errors.invalid(`exemptions.${key}`, names, "expected a list of names");
    return [key, new Set(isList ? names : [])] as const;
  });
  const [first] = errors.causes;
  if (first) throw new AdmissionSettingsError(`PodSecurity: ${first.field}: ${first.message}`);
  return {
    defaults: Object.fromEntries(modes) as unknown as PodPolicy, // `modes` contains every mode.
    exemptions: Object.fromEntries(sets) as Record<Exemption, Set<string>>,
  };
}
