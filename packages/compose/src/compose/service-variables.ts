/**
 * Converts `environment` and `env_file`: single variables of a container, or sets that several
 * containers share.
 */
import { type Fields, memberPath } from "../source/fields.js";
import { dataKey } from "../source/data-files.js";
import { dnsLabel } from "../source/object-names.js";
import { isSecretValue } from "../source/secret-values.js";
import type { DataSet, Variable, Workload } from "../workload.js";
import type { ComposeContext } from "./compose-context.js";
import { parseDotenv } from "./dotenv.js";

export function variablesOf(
  service: Fields,
  context: ComposeContext,
): Pick<Workload, "variables" | "variableSets"> {
  const shell = context.project.variables;
  const variables = Object.entries(service.pairs("environment")).flatMap(
    ([name, given]): readonly Variable[] => {
      const value = given ?? shell[name];
      if (value !== undefined) return [{ name, value, isSecret: isSecretValue(name, value) }];
      context.remarks.lose(
        memberPath(service.at("environment"), name),
        "has no value in the file, and is not set in the shell",
      );
      return [];
    },
  );
  return {
    variables,
    variableSets: service.each("env_file").flatMap((file) => setsOf(file, context)),
  };
}

/** Converts a file to a ConfigMap and, for its secret variables, a Secret. */
function setsOf(file: Fields, context: ComposeContext): readonly DataSet[] {
  const { files, project, remarks, configMaps, secrets } = context;
  const path = file.text("path") ?? "";
  const isRequired = file.flag("required") ?? true;
  const isRaw = file.text("format") === "raw";
  file.loseRest();
  if (files.kindOf(path) !== "file") {
    if (isRequired) remarks.lose(file.path, `${path} does not exist: its variables are missing`);
    return [];
  }
  const found = parseDotenv(files.text(path), {
    source: path,
    around: project.variables,
    isRaw,
  });
  const [open, secret]: [Record<string, string>, Record<string, string>] = [{}, {}];
  for (const [name, given] of Object.entries(found)) {
    const value = given ?? project.variables[name];
    if (value === undefined) continue; // Like in Compose, the variable is not set.
    (isSecretValue(name, value) ? secret : open)[name] = value;
  }
  const wanted = dnsLabel(dataKey(path), "env");
  return [
    { isSecret: false, names: configMaps, entries: open },
    { isSecret: true, names: secrets, entries: secret },
  ]
    .filter(({ entries }) => Object.keys(entries).length > 0)
    .map(({ names, ...set }) => ({ ...set, name: names.take(wanted, `variables of ${path}`) }));
}
