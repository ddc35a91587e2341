/**
 * Reads `--config-file`, the settings in etcd's YAML format, and converts it into flags. Its keys
 * are the names of flags. Some settings are nested in sections instead, such as
 * `client-transport-security` and `peer-transport-security`. Unknown keys are rejected. etcd
 * ignores unknown keys, which hides misspelt settings.
 */
import { readFileSync } from "node:fs";
import { errorText, hasCode, isRecord } from "@sagong/base";
import { decodeText } from "@sagong/base/text-file";
import { KUBERNETES_YAML, parseYamlFile } from "@sagong/base/yaml";
import { ConfigError } from "./flag-group.ts";
import { FLAG_KINDS } from "./flag-table.ts";
import type { FlagValue, FlagValues } from "./flag-values.ts";

/** Maps the keys of each section, by its path, to flags. */
const SECTIONS: Readonly<Record<string, (key: string) => string>> = {
  "client-transport-security": (key) => CLIENT_TLS[key] ?? key,
  "peer-transport-security": (key) => PEER_TLS[key] ?? `peer-${key}`,
  "socket-options": (key) => `socket-${key}`,
  "discovery-config": (key) => `discovery-${key}`,
  "discovery-config.client": (key) => `discovery-${key}`,
  "discovery-config.client.secure": (key) => `discovery-${key}`,
  "discovery-config.client.auth": (key) => `discovery-${key === "username" ? "user" : key}`,
};
const CLIENT_TLS: Readonly<Record<string, string>> = {
  "allowed-cn": "client-cert-allowed-cn",
  "allowed-hostname": "client-cert-allowed-hostname",
};
const PEER_TLS: Readonly<Record<string, string>> = {
  "allowed-cn": "peer-cert-allowed-cn",
  "allowed-hostname": "peer-cert-allowed-hostname",
};
/** Keys that are spelt differently from their flags in etcd 3.5 and 3.6. */
const OTHER_SPELLINGS: Readonly<Record<string, string>> = {
  "experimental-snapshot-catch-up-entries": "experimental-snapshot-catchup-entries",
};
/** Maps Node's error codes to Go's error texts. */
const REASONS: Readonly<Record<string, string>> = {
  ENOENT: "no such file or directory",
  EACCES: "permission denied",
  EISDIR: "is a directory",
};

/** Throws `ConfigError`. */
export function readConfigFile(path: string): FlagValues {
  const given = new Map<string, FlagValue>();
  const add = (name: string, key: string, value: unknown): void => {
    // An empty value counts as missing, as in etcd's sample file.
    if (value === null || value === undefined || value === "") return;
    if (!FLAG_KINDS.has(name)) {
      throw new ConfigError(`unknown key "${key}" in ${path}; sagong store --help lists the flags`);
    }
    given.set(name, { text: textOf(name, key, value), where: `${key} in ${path}` });
  };
  const addSection = (section: object, prefix: string, flagOf: (key: string) => string): void => {
    for (const [part, value] of Object.entries(section)) {
      const key = `${prefix}${part}`;
      const innerFlagOf = SECTIONS[key];
      if (innerFlagOf === undefined) add(flagOf(part), key, value);
      else if (isRecord(value)) addSection(value, `${key}.`, innerFlagOf);
      else if (value !== null) throw new ConfigError(`invalid ${key} in ${path}`);
    }
  };
  addSection(readYaml(path), "", (key) => OTHER_SPELLINGS[key] ?? key);
  return given;
}

function readYaml(path: string): Readonly<Record<string, unknown>> {
  let bytes: Uint8Array;
  try {
    bytes = readFileSync(path);
  } catch (error) {
    const code = Object.keys(REASONS).find((known) => hasCode(error, known));
    throw new ConfigError(`open ${path}: ${REASONS[code ?? ""] ?? errorText(error)}`);
  }
  const text = decodeText(bytes, path, { ErrorType: ConfigError });
  let content: unknown;
  try {
    content = parseYamlFile(text, KUBERNETES_YAML).toJS();
  } catch (error) {
    throw new ConfigError(`error converting ${path} from YAML: ${errorText(error)}`);
  }
  if (content === null) return {};
  if (!isRecord(content))
    throw new ConfigError(`${path} has no settings, expected lines such as name: a`);
  return content;
}

function textOf(name: string, key: string, value: unknown): string {
  if (Array.isArray(value)) return value.map((one) => textOf(name, key, one)).join();
  if (typeof value === "object") {
    throw new ConfigError(`${key} has a section, expected a value`);
  }
  // In JSON, a Go duration is a number of nanoseconds.
  if (typeof value === "number" && FLAG_KINDS.get(name)?.isDuration) return `${value}ns`;
  // YAML 1.1 reads `proxy: off` as false.
  if (name === "proxy" && value === false) return "off";
  return String(value as string | number | bigint | boolean); // The value of a scalar.
}
