/**
 * Converts `environment` and `env_file`: single variables of a container, or sets that several
 * containers share. On servers, only values that the compose file spells out can be plain.
 */
import { type Fields, memberPath } from "../source/fields.ts";
import { dataKey } from "../source/data-files.ts";
import { dnsLabel } from "../source/object-names.ts";
import { isSecretValue } from "../source/secret-values.ts";
import type { DataSet, Workload } from "../workload.ts";
import { entriesOf } from "./canonical-service.ts";
import type { ComposeContext } from "./compose-context.ts";

/** Names that a ConfigMap or Secret allows as keys. */
const DATA_KEY = /^(?!\.\.|\.$)[\w.-]{1,253}$/;

export function variablesOf(
  service: Fields,
  context: ComposeContext,
): Pick<Workload, "variables" | "variableSets"> {
  const own = service.pairs("environment");
  const single = new Map<string, string>();
  const variableSets = entriesOf(service, "env_file").flatMap((file) => {
    const shared = new Map<string, string>();
    for (const [name, value] of Object.entries(file.pairs("variables"))) {
      // A name without a value in `environment` unsets the variable.
      if (value !== null && own[name] !== null)
        (DATA_KEY.test(name) ? shared : single).set(name, value);
    }
    return dataSetsOf(file.text("path") ?? "", shared, context);
  });
  for (const [name, value] of Object.entries(own)) {
    if (value !== null) single.set(name, value);
    else {
      context.remarks.addNote(
        memberPath(service.at("environment"), name),
        "has no value in the file, and is not set in the shell",
        { isUnset: true },
      );
    }
  }
  const { substitutions } = context.project;
  const isFromOutside = (name: string, value: string): boolean =>
    own[name] !== value ||
    substitutions.has(name, value) ||
    substitutions.has("environment", `${name}=${value}`);
  const variables = [...single].map(([name, value]) => ({
    name,
    value,
    isSecret:
      isSecretValue(name, value) ||
      (context.production !== undefined && isFromOutside(name, value)),
  }));
  return { variables, variableSets };
}

/** Converts an env file to a ConfigMap for plain variables and a Secret for secret variables. */
function dataSetsOf(
  path: string,
  variables: ReadonlyMap<string, string>,
  { configMaps, secrets, production }: ComposeContext,
): readonly DataSet[] {
  return [false, true].flatMap((isSecret) => {
    const found = [...variables].filter(
      ([name, value]) => (production !== undefined || isSecretValue(name, value)) === isSecret,
    );
    if (found.length === 0) return [];
    // Services share a set only if the file has the same values for them.
    const owner = JSON.stringify([path, found]);
    const name = (isSecret ? secrets : configMaps).take(dnsLabel(dataKey(path), "env"), owner);
    return [{ name, isSecret, entries: Object.fromEntries(found) }];
  });
}
