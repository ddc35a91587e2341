/** Converts the top level of a compose file to the form in which files are merged. Pure. */
import { Fields } from "../source/fields.ts";
import {
  asMap,
  entryOf,
  isSourceMap,
  mapEntries,
  type SourceMap,
  type SourceTree,
} from "../source/source-tree.ts";
import { canonicalService, type ServiceContext } from "./canonical-service.ts";

const PARTS = ["volumes", "networks", "configs", "secrets"] as const;
const VALID_NAME = /^[\w.-]+$/;
const UNSUPPORTED_PARTS = {
  jobs: "are not converted: use a service with x-schedule or a profile",
  models: "are ignored: they need Docker Model Runner",
};

export function canonicalFile(tree: SourceMap, place: ServiceContext): SourceMap {
  const { remarks } = place;
  const isFirstVersion = isInFirstVersion(tree);
  if (isFirstVersion)
    remarks.addNote("services", "is missing: the file is read in the first version of the format");
  const fields = new Fields(isFirstVersion ? { services: tree } : tree, "", remarks);
  const section = (part: string, convert: (entry: Fields) => SourceMap | undefined): SourceMap => {
    const entries = fields.fields(part);
    return mapEntries(asMap(fields.tree(part)), (_entry, name) => {
      if (!VALID_NAME.test(name))
        remarks.addWarning(
          entries.at(name),
          "has a name that Compose refuses: expected letters, digits, _, . and -",
        );
      return convert(entries.fields(name));
    });
  };
  const services = section("services", (service) => {
    const own = contentOf(service);
    // Older versions of Compose treated these entries as extensions, where files keep their YAML
    // anchors.
    if (service.path.startsWith("services.x-") && !isRunnable(own)) {
      remarks.addNote(service.path, "is ignored: it has neither image nor build");
      return undefined;
    }
    return canonicalService(own, { ...place, path: service.path });
  });
  const parts = PARTS.map((part) => [part, section(part, (entry) => withPaths(entry, place))]);
  const include = fields.list("include").map((one) => (isSourceMap(one) ? one : { path: one }));
  const backup = fields.tree("x-backup");
  const notify = fields.tree("x-notify");
  const isolated = fields.flag("x-isolated");
  // Only the names of other extensions matter.
  const extensions = fields.keys.filter((key) => key.startsWith("x-")).map((key) => [key, ""]);
  fields.text("name");
  const hasNoVolumes = fields.text("version") === "1" || isFirstVersion;
  fields.reportUnreadFields(UNSUPPORTED_PARTS);
  return {
    services,
    ...Object.fromEntries(parts),
    ...(hasNoVolumes ? { volumes: usedVolumes(services) } : {}),
    ...(backup === undefined ? {} : { "x-backup": backup }),
    ...(notify === undefined ? {} : { "x-notify": notify }),
    // Merging expects a map under each top-level key.
    ...(isolated === undefined ? {} : { "x-isolated": { value: String(isolated) } }),
    extensions: Object.fromEntries(extensions),
    include,
  };
}

function contentOf(fields: Fields): SourceMap {
  return Object.fromEntries(fields.keys.map((key) => [key, fields.tree(key) ?? null]));
}

/** A volume, network, config or secret with resolved paths. */
function withPaths(entry: Fields, { files, folder }: ServiceContext): SourceMap {
  const own = contentOf(entry);
  const { file, driver } = own;
  if (typeof file === "string") return { ...own, file: files.resolve(folder, file) };
  const options = asMap(own["driver_opts"]);
  const { device, o } = options;
  if (driver !== "local" || o !== "bind" || typeof device !== "string") return own;
  return { ...own, driver_opts: { ...options, device: files.resolve(folder, device) } };
}

/** In the first version of the format, services were at the top level. */
function isInFirstVersion(tree: SourceMap): boolean {
  if (["services", "include"].some((key) => entryOf(tree, key) !== undefined)) return false;
  return Object.entries(tree).some(([key, one]) => !key.startsWith("x-") && isRunnable(one));
}

function isRunnable(tree: SourceTree): boolean {
  return ["image", "build", "extends"].some((key) => asMap(tree)[key] !== undefined);
}

/**
 * Builds definitions for all named volumes, because the first version of the format does not define
 * them.
 */
function usedVolumes(services: SourceMap): SourceMap {
  const names = Object.values(services)
    .flatMap((service) => Object.values(asMap(asMap(service)["volumes"])).map(asMap))
    .flatMap(({ type, source }) =>
      type === "volume" && typeof source === "string" ? [source] : [],
    );
  return Object.fromEntries(names.map((name) => [name, {}]));
}
