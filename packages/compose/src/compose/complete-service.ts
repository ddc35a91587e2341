/**
 * Completes a service after all files are merged: splits its commands, converts lists of pairs to
 * maps, reads its env files and label files, and adds the dependencies that other fields imply.
 * Pure except for the files that it reads.
 */
import { Fields, memberPath, unexpectedValueError } from "../source/fields.ts";
import type { Remarks } from "../source/remarks.ts";
import type { SourceFiles } from "../source/source-files.ts";
import {
  asMap,
  isSourceList,
  isSourceMap,
  mapEntries,
  type SourceMap,
  type SourceTree,
} from "../source/source-tree.ts";
import { parseDotenv } from "./dotenv.ts";
import { variableOf, type Variables } from "./interpolate.ts";
import { PAIR_FIELDS } from "./merge-trees.ts";
import { shellWords } from "./shell-words.ts";
import type { Substitutions } from "./substitutions.ts";

interface CompletionContext {
  readonly isOnServers: boolean;
  readonly files: SourceFiles;
  readonly remarks: Remarks;
  readonly variables: Variables;
  readonly substitutions: Substitutions;
  /** Names of the services that run. */
  readonly active: ReadonlySet<string>;
}

/** Fields that Compose allows to be empty. */
const NULLABLE = /^(?:command|entrypoint|deploy|develop|pid|x-.*)$/;

export function completeService(
  merged: SourceMap,
  path: string,
  around: CompletionContext,
): SourceMap {
  const { remarks, variables, substitutions } = around;
  const pairs = withPairMaps(merged, { field: "services.*", path, remarks });
  const service = mapEntries(pairs, (value, key) => {
    const at = memberPath(path, key);
    if (value === null && !NULLABLE.test(key))
      remarks.addWarning(at, "is empty, which Compose refuses: remove it");
    if (value === null || key === "label_file") return undefined;
    if ((key === "command" || key === "entrypoint") && typeof value === "string") {
      const words = shellWords(value, at, remarks);
      substitutions.addWords(key, value, words);
      return words;
    }
    if (key === "environment" && isSourceMap(value))
      return mapEntries(value, (given, name) => {
        if (given !== null) return given;
        const found = variableOf(variables, name);
        substitutions.addVariable(name, found);
        return found ?? null;
      });
    return key === "devices" && isSourceList(value) ? lastOfEachDevice(value) : value;
  });
  const fields = new Fields({ ...pairs, ...service }, path, remarks);
  const added = {
    env_file: withFileVariables(fields, around),
    labels: { ...fileLabels(fields, around), ...fields.pairs("labels") },
    depends_on: withImpliedDependencies(fields, around),
  };
  return { ...service, ...mapEntries(added, (map) => (isEmpty(map) ? undefined : map)) };
}

function isEmpty(tree: SourceTree): boolean {
  return Object.keys(asMap(tree)).length === 0;
}

/** Converts each list like `[A=b, C]` to `{A: b, C: null}`. */
function withPairMaps(
  map: SourceMap,
  place: { readonly field: string; readonly path: string; readonly remarks: Remarks },
): SourceMap {
  return mapEntries(map, (value, key) => {
    const inner = { ...place, field: `${place.field}.${key}`, path: memberPath(place.path, key) };
    if (isSourceMap(value) && (key === "build" || key === "deploy"))
      return withPairMaps(value, inner);
    if (!PAIR_FIELDS.has(inner.field) || !isSourceList(value)) return value;
    const entries = value.map((item, index): readonly [string, string | null] => {
      if (typeof item !== "string")
        throw unexpectedValueError(`${inner.path}[${index}]`, item, "a text");
      const at = item.indexOf("=");
      return at < 0 ? [item, null] : [item.slice(0, at), item.slice(at + 1)];
    });
    for (const [name] of entries) {
      if (key === "environment" && name !== name.trimEnd())
        place.remarks.addWarning(
          memberPath(inner.path, name),
          "ends with a space, which Compose refuses",
        );
    }
    // An unset variable leaves an empty item.
    return Object.fromEntries(entries.filter(([name]) => name !== ""));
  });
}

/** If two devices have the same path in the container, the later one wins. */
function lastOfEachDevice(devices: readonly SourceTree[]): readonly SourceTree[] {
  const targetOf = (device: SourceTree): SourceTree | undefined =>
    typeof device === "string"
      ? device.split(":", 2).at(-1)
      : (asMap(device)["target"] ?? asMap(device)["source"]);
  return [...new Map(devices.map((device) => [targetOf(device), device])).values()];
}

/** The entries of `env_file`, each with the `variables` that it sets. */
function withFileVariables(
  service: Fields,
  { files, remarks, variables, isOnServers }: CompletionContext,
): SourceMap {
  const own = Object.entries(service.pairs("environment")).flatMap(([name, value]) =>
    value === null ? [] : [[name, value] as const],
  );
  const around = { ...Object.fromEntries(own), ...variables };
  const onWarning = remarks.addWarning.bind(remarks);
  let earlier: Variables = {};
  return mapEntries(asMap(service.tree("env_file")), (entry) => {
    const { at = "", ...rest } = asMap(entry);
    const file = new Fields(rest, typeof at === "string" ? at : service.at("env_file"), remarks);
    const source = file.text("path") ?? "";
    const isRequired = file.flag("required") ?? true;
    const format = file.text("format") ?? "";
    file.reportUnreadFields();
    if (format !== "" && format !== "raw")
      remarks.addWarning(
        file.at("format"),
        `is ${JSON.stringify(format)}, which Compose refuses: expected raw`,
      );
    const kind = files.kindOf(source);
    if (kind === undefined || kind === "folder") {
      // A release would take the variables away from the running service.
      if (isRequired && isOnServers)
        throw unexpectedValueError(file.path, source, "a file that exists, or required: false");
      if (isRequired)
        remarks.addWarning(file.path, `${source} does not exist: its variables are missing`);
      return undefined;
    }
    const isRaw = format === "raw";
    const found = parseDotenv(files.text(source), { source, around, earlier, isRaw, onWarning });
    earlier = { ...earlier, ...found };
    return { at, path: source, variables: found };
  });
}

function fileLabels(service: Fields, { files, remarks }: CompletionContext): SourceMap {
  const onWarning = remarks.addWarning.bind(remarks);
  let labels: Readonly<Record<string, string>> = {};
  for (const source of service.texts("label_file")) {
    if (files.kindOf(source) !== "file")
      remarks.addWarning(
        service.at("label_file"),
        `${source} does not exist: its labels are missing`,
      );
    else
      labels = {
        ...labels,
        ...parseDotenv(files.text(source), { source, around: labels, onWarning }),
      };
  }
  return labels;
}

/** A service also depends on the services whose names, namespaces or volumes it uses. */
function withImpliedDependencies(
  service: Fields,
  { active, remarks }: CompletionContext,
): SourceMap {
  const namespaces = ["network_mode", "ipc", "pid", "uts", "cgroup"].flatMap((key) => {
    const name = /^service:(.*)/.exec(service.text(key) ?? "")?.[1];
    return name === undefined ? [] : [{ key, name }];
  });
  const namesIn = (key: string) =>
    service
      .texts(key)
      .filter((text) => !text.startsWith("container:"))
      .map((text) => ({ key, name: text.split(":", 1)[0] ?? "" }));
  const all = new Map(Object.entries(asMap(service.tree("depends_on"))));
  for (const { key, name } of [...namesIn("links"), ...namespaces, ...namesIn("volumes_from")]) {
    if (all.has(name)) continue;
    const restart = String(key !== "volumes_from");
    if (active.has(name)) all.set(name, { condition: "service_started", restart });
    else
      remarks.addWarning(
        service.at(key),
        `names ${name}, which Compose refuses: expected a service that runs`,
      );
  }
  return Object.fromEntries(all);
}
