/**
 * The flags of `sagong apiserver` for security and load. `sagong start` and similar commands pass
 * them on, so they apply wherever the API server runs. Most names are those of kube-apiserver.
 */
import { API_SERVER_ADD_ONS } from "@sagong/addons/apiserver";
import {
  AdmissionSettingsError,
  AuthorizationSettingsError,
  checkPluginNames,
  parsePluginNames,
  pluginNames,
  readAdmissionFile,
  type StartApiServerOptions,
} from "@sagong/apiserver";
import { errorText } from "@sagong/base";
import type { Command as Program } from "commander";
import { parseBooleanFlag, readFlagValue } from "../command-line.ts";
import {
  addServerPolicyFlags,
  type ServerPolicyFlags,
  serverPolicySettings,
} from "./audit-fairness-encryption-flags.ts";
import {
  addAuthenticationFlags,
  AuthenticationFlagsError,
  authenticationOf,
} from "./authentication-flags.ts";
import { addAuthorizationFlags, authorizationOf } from "./authorization-flags.ts";

interface Flags extends ServerPolicyFlags {
  readonly enableAdmissionPlugins?: readonly string[];
  readonly disableAdmissionPlugins?: readonly string[];
  readonly allowPrivileged: boolean;
  /** Configurations by plug-in name. */
  readonly admissionControlConfigFile?: ReadonlyMap<string, unknown>;
}

export type ClusterSettings = Pick<
  StartApiServerOptions,
  | "admission"
  | "audit"
  | "authentication"
  | "authorization"
  | "authorizationFile"
  | "encryption"
  | "isFair"
  | "limits"
>;

export function addClusterFlags(program: Program): Program {
  program
    .option(
      "--enable-admission-plugins <names>",
      `admission plug-ins to enable, comma-separated: ${pluginNames(false).join(", ")}`,
      (text) => read(() => parsePluginNames("enable-admission-plugins", text, API_SERVER_ADD_ONS)),
    )
    .option(
      "--disable-admission-plugins <names>",
      `admission plug-ins to disable, comma-separated: ${pluginNames(true, API_SERVER_ADD_ONS).join(", ")}`,
      (text) => read(() => parsePluginNames("disable-admission-plugins", text, API_SERVER_ADD_ONS)),
    )
    .option(
      "--admission-control-config-file <file>",
      "AdmissionConfiguration with the settings of admission plug-ins",
      (path) => read(() => readAdmissionFile(path, API_SERVER_ADD_ONS)),
    )
    .option("--allow-privileged [boolean]", "accept privileged containers", parseBooleanFlag, true);
  return addServerPolicyFlags(addAuthorizationFlags(addAuthenticationFlags(program)));
}

/** Converts the flags to settings. Returns an error sentence if they contradict each other. */
export function clusterSettings(program: Program): ClusterSettings | string {
  const flags = program.opts<Flags>();
  const admission = {
    enabled: flags.enableAdmissionPlugins,
    disabled: flags.disableAdmissionPlugins,
    allowsPrivileged: flags.allowPrivileged,
    configurations: flags.admissionControlConfigFile,
  };
  try {
    checkPluginNames({ ...admission, addOns: API_SERVER_ADD_ONS });
    const authentication = authenticationOf(program);
    return {
      admission,
      authentication,
      ...authorizationOf(program),
      ...serverPolicySettings(flags),
    };
  } catch (error) {
    if (!SETTINGS_ERRORS.some((type) => error instanceof type)) throw error;
    return errorText(error);
  }
}

const SETTINGS_ERRORS = [
  AdmissionSettingsError,
  AuthenticationFlagsError,
  AuthorizationSettingsError,
];

const read = <T>(reader: () => T): T => readFlagValue(reader, [AdmissionSettingsError]);
