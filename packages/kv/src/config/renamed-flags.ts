/**
 * Accepts the flag names of etcd 3.5 in the same way as etcd 3.6: the value is used for the current
 * flag or for its feature gate. Giving both the old and the new name is an error, because it is
 * unclear which should win.
 */
import { parseGoBoolean } from "@sagong/base";
import { GATES, GATES_BY_FLAG } from "./feature-gates.ts";
import { ConfigError } from "./flag-group.ts";
import { RENAMED_FLAGS } from "./flag-table.ts";
import type { FlagValue, FlagValues } from "./flag-values.ts";

interface NormalizedFlags {
  readonly texts: FlagValues;
  readonly warnings: readonly string[];
}

/** Throws `ConfigError` with etcd's texts. */
export function withCurrentNames(given: FlagValues): NormalizedFlags {
  const texts = new Map<string, FlagValue>();
  const warnings: string[] = [];
  const gates = given.get("feature-gates");
  const switched: string[] = [];
  for (const [name, value] of given) {
    const gate = GATES_BY_FLAG.get(name);
    const current = gate === undefined ? RENAMED_FLAGS.get(name) : "feature-gates";
    if (current === undefined) {
      texts.set(name, value);
      continue;
    }
    if (gate === undefined) {
      if (given.has(current)) {
        throw new ConfigError(
          `cannot set --${name} and --${current} at the same time, please use --${current} only`,
        );
      }
      texts.set(current, value);
      const release = name.startsWith("experimental-") ? "3.6" : "3.4";
      warnings.push(`--${name} is deprecated since etcd ${release}: use --${current} instead`);
      continue;
    }
    const isOn = parseGoBoolean(value.text);
    if (isOn === undefined) {
      throw new ConfigError(
        `invalid boolean value "${value.text}" for ${value.where}: parse error`,
      );
    }
    if (gates?.text.includes(gate)) {
      const parsed = GATES.parse(gates.text);
      const asked = `--feature-gates=${gate}=${parsed.ok && parsed.value[gate]}`;
      throw new ConfigError(
        `cannot specify both flags: --${name}=${isOn} and ${asked} at the same time, ` +
          `please just use ${asked}`,
      );
    }
    switched.push(`${gate}=${isOn}`);
    warnings.push(`--${name} is deprecated since etcd 3.6: use --feature-gates=${gate}=${isOn}`);
  }
  if (switched.length > 0) {
    const all = gates ? [gates.text, ...switched] : switched;
    texts.set("feature-gates", { text: all.join(), where: gates?.where ?? "feature gates" });
  }
  return { texts, warnings };
}
