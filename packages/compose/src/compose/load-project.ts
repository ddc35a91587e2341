/**
 * Loads the files of a compose project and merges them: substitutes variables, resolves includes
 * and extended services, and applies later files on top of earlier ones. Pure except for the files
 * that it reads.
 */
import { Fields, memberPath } from "../source/fields.js";
import { ImportError } from "../source/import-error.js";
import type { Remarks } from "../source/remarks.js";
import type { SourceFiles } from "../source/source-files.js";
import {
  entryOf,
  isSourceList,
  isSourceMap,
  REPLACED,
  type SourceMap,
  type SourceTree,
} from "../source/source-tree.js";
import { canonicalService } from "./canonical-service.js";
import { parseDotenv } from "./dotenv.js";
import { interpolate, interpolateTree, type Variables } from "./interpolate.js";

export interface ComposeInput {
  /** Files in the order in which they are merged. */
  readonly paths: readonly string[];
  readonly files: SourceFiles;
  /** Variables of the shell. They have priority over those in `.env`. */
  readonly environment: Variables;
  /** Files to read instead of `.env`. */
  readonly envFiles?: readonly string[] | undefined;
  /** Has priority over `COMPOSE_PROJECT_NAME` and `name`. */
  readonly projectName?: string | undefined;
  readonly remarks: Remarks;
}

export interface ComposeProject {
  readonly name: string;
  /** Folder of the first file. */
  readonly folder: string;
  /** The files that were merged. */
  readonly files: readonly string[];
  readonly variables: Variables;
  readonly services: SourceMap;
  readonly volumes: SourceMap;
  readonly networks: SourceMap;
  readonly configs: SourceMap;
  readonly secrets: SourceMap;
}

/** Fields whose lists are replaced instead of being extended. */
const REPLACED_AS_A_WHOLE = new Set(["command", "entrypoint", "test"]);

const PARTS = ["volumes", "networks", "configs", "secrets"] as const;
const MAX_FILES = 100;
/** Version of files without a top-level `services`. */
const FIRST_VERSION = "1";

export function loadProject(input: ComposeInput): ComposeProject {
  const { files, paths } = input;
  const folder = files.folderOf(paths[0] ?? "");
  const loading = new Loading(input);
  const variables = loading.variablesIn(folder, input.envFiles, input.environment);
  const name =
    input.projectName ||
    variables["COMPOSE_PROJECT_NAME"] ||
    loading.nameIn(paths, variables) ||
    projectName(folder);
  const known = { ...variables, COMPOSE_PROJECT_NAME: name };
  const tree = loading.filesAsOne(paths, { folder, variables: known, above: [] });
  const part = (key: string): SourceMap => asMap(tree[key] ?? {});
  return {
    name,
    folder,
    files: paths,
    variables: known,
    services: part("services"),
    volumes: part("volumes"),
    networks: part("networks"),
    configs: part("configs"),
    secrets: part("secrets"),
  };
}

/**
 * The default project name: the folder's name with only the characters that Compose allows. `My
 * Shop` becomes `myshop`; `my_shop` is kept.
 */
export function projectName(folder: string): string {
  const name = /([^/\\]*)[/\\]*$/.exec(folder)?.[1] ?? "";
  return name
    .toLowerCase()
    .replaceAll(/[^-_a-z0-9]/g, "")
    .replace(/^[-_]+/, "");
}

interface Around {
  /** Base folder of relative paths. */
  readonly folder: string;
  readonly variables: Variables;
  /** The including files and extending services, to detect cycles. */
  readonly above: readonly string[];
}

class Loading {
  readonly #input: ComposeInput;
  #count = 0;

  constructor(input: ComposeInput) {
    this.#input = input;
  }

  variablesIn(
    folder: string,
    paths: readonly string[] | undefined,
    environment: Variables,
  ): Variables {
    const { files } = this.#input;
    const usual = files.resolve(folder, ".env");
    const given = paths ?? (files.kindOf(usual) === "file" ? [usual] : []);
    let found: Variables = {};
    for (const path of given) {
      const around = { ...found, ...environment };
      const entries = parseDotenv(files.text(path), { source: path, around });
      found = { ...found, ...withoutNull(entries) };
    }
    return { ...found, ...environment };
  }

  /** The project's name in the last file that contains one. Other values may refer to it. */
  nameIn(paths: readonly string[], variables: Variables): string | undefined {
    const names = paths.flatMap((path) => {
      const tree = this.#input.files.tree(path);
      const name = isSourceMap(tree) ? tree["name"] : undefined;
      return typeof name === "string" && name !== "" ? [{ name, path }] : [];
    });
    const last = names.at(-1);
    if (!last) return undefined;
    return interpolate(last.name, variables, { path: `${last.path}: name`, onMissing: () => {} });
  }

  filesAsOne(paths: readonly string[], around: Around): SourceMap {
    let project: SourceMap = {};
    for (const path of paths) {
      const file = this.#loadFile(path, around);
      project = mergeMaps(project, file);
    }
    return project;
  }

  #loadFile(path: string, around: Around): SourceMap {
    const { remarks } = this.#input;
    const tree = this.#read(path, around);
    const fields = new Fields(tree, "", remarks);
    const services = new Fields(fields.tree("services"), "services", remarks);
    const inner = { ...around, above: [...around.above, path] };
    const found = services.keys
      .filter((name) => !name.startsWith("x-"))
      .map((name): readonly [string, SourceMap] => [
        name,
        this.#loadService(services.tree(name) ?? {}, name, { path, ...inner }),
      ]);
    const own: Record<string, SourceTree> = { services: Object.fromEntries(found) };
    const name = fields.text("name");
    if (name !== undefined) own["name"] = name;
    for (const part of PARTS) own[part] = this.#loadSection(fields, part, around);
    if (fields.text("version") === FIRST_VERSION) own["volumes"] = usedVolumes(found);
    const includes = this.#includes(fields, inner);
    fields.loseRest();
    return includes.reduce<SourceMap>((last, one) => mergeMaps(one, last), own);
  }

  #read(path: string, { variables, above }: Around): SourceMap {
    if (above.includes(path)) {
      throw new ImportError(`${path} includes itself: ${[...above, path].join(" → ")}`);
    }
    if (++this.#count > MAX_FILES)
      throw new ImportError(`more than ${MAX_FILES} files are included`);
    const { files, remarks } = this.#input;
    const tree = files.tree(path) ?? {};
    if (!isSourceMap(tree)) throw new ImportError(`${path} has no map with services`);
    const filled = interpolateTree(withServices(tree), variables, { path: "", remarks });
    return isSourceMap(filled) ? filled : {};
  }

  /** A service in canonical form, merged with the service that it extends. */
  #loadService(
    tree: SourceTree,
    name: string,
    around: Around & { readonly path: string },
  ): SourceMap {
    const { files, remarks } = this.#input;
    const { folder, path: file } = around;
    const path = memberPath("services", name);
    const own = canonicalService(tree, { path, folder, files, remarks });
    const { extends: base, ...rest } = own;
    if (base === undefined || base === null) return rest;
    const from = new Fields(
      typeof base === "string" ? { service: base } : base,
      `${path}.extends`,
      remarks,
    );
    const wanted = from.text("service") ?? name;
    const given = from.text("file");
    const other = given === undefined ? file : files.resolve(folder, given);
    const step = `${other}: ${wanted}`;
    if (around.above.includes(step)) throw new ImportError(`${path} extends itself`);
    const inner: Around = {
      folder: given === undefined ? folder : files.folderOf(other),
      variables: around.variables,
      above: [...around.above.filter((one) => one !== other), step],
    };
    const services = new Fields(this.#read(other, inner)["services"], "services", remarks);
    const found = services.tree(wanted);
    if (found === undefined)
      throw new ImportError(`${path}.extends: ${other} has no service ${wanted}`);
    return mergeMaps(this.#loadService(found, wanted, { ...inner, path: other }), rest);
  }

  /** Volumes, networks, configs or secrets, with resolved file paths. */
  #loadSection(fields: Fields, part: string, { folder }: Around): SourceMap {
    const entries = fields.fields(part);
    return Object.fromEntries(
      entries.keys.map((name) => {
        const entry = entries.tree(name) ?? {};
        const file = isSourceMap(entry) ? entry["file"] : undefined;
        if (!isSourceMap(entry) || typeof file !== "string") return [name, entry];
        return [name, { ...entry, file: this.#input.files.resolve(folder, file) }];
      }),
    );
  }

  #includes(fields: Fields, around: Around): readonly SourceMap[] {
    const { files, remarks } = this.#input;
    const list = fields.list("include");
    return list.map((item, index) => {
      const tree = isSourceMap(item) ? item : { path: item };
      const one = new Fields(tree, `include[${index}]`, remarks);
      const paths = one.texts("path").map((path) => files.resolve(around.folder, path));
      const folder = one.text("project_directory");
      const inner =
        folder === undefined
          ? files.folderOf(paths[0] ?? "")
          : files.resolve(around.folder, folder);
      const given = one.texts("env_file").map((path) => files.resolve(around.folder, path));
      const envFiles = given.length > 0 ? given : undefined;
      const variables = this.variablesIn(inner, envFiles, around.variables);
      return this.filesAsOne(paths, { folder: inner, variables, above: around.above });
    });
  }
}

function mergeMaps(base: SourceMap, over: SourceMap): SourceMap {
  return asMap(mergeTrees(base, over));
}

function asMap(tree: SourceTree): SourceMap {
  return isSourceMap(tree) ? tree : {};
}

function withoutNull(entries: Readonly<Record<string, string | null>>): Variables {
  return Object.fromEntries(
    Object.entries(entries).filter(([, value]) => value !== null),
  ) as Variables; // No value is null.
}

/** In the first version of the format, services were at the top level. */
function withServices(tree: SourceMap): SourceMap {
  if (entryOf(tree, "services") !== undefined || entryOf(tree, "include") !== undefined)
    return tree;
  const isOld = Object.values(tree).some(
    (one) => isSourceMap(one) && (one["image"] !== undefined || one["build"] !== undefined),
  );
  return isOld && !isSourceList(tree) ? { version: FIRST_VERSION, services: tree } : tree;
}

/** Definitions of all named volumes. The first version of the format has none. */
function usedVolumes(services: readonly (readonly [string, SourceMap])[]): SourceMap {
  const volumes = services.flatMap(([, { volumes: used = {} }]) =>
    isSourceMap(used) ? Object.values(used).filter(isSourceMap) : [],
  );
  const names = volumes.flatMap(({ type, source }) =>
    type === "volume" && typeof source === "string" ? [source] : [],
  );
  return Object.fromEntries(names.map((name) => [name, {}]));
}

/**
 * Merges `over` into `base`: maps are merged, lists are extended, and other values are replaced.
 * Fields with `!override` or `!reset` are replaced completely.
 */
function mergeTrees(base: SourceTree | undefined, over: SourceTree, key = ""): SourceTree {
  if (isSourceMap(base) && isSourceMap(over)) {
    const replaced = over[REPLACED];
    const whole = isSourceList(replaced) ? replaced : [];
    const joined = Object.entries(over)
      .filter(([name]) => name !== REPLACED)
      .map(([name, value]) => {
        const before = Object.hasOwn(base, name) && !whole.includes(name) ? base[name] : undefined;
        return [name, before === undefined ? value : mergeTrees(before, value, name)] as const;
      });
    return { ...base, ...Object.fromEntries(joined) };
  }
  if (isSourceList(base) && isSourceList(over) && !REPLACED_AS_A_WHOLE.has(key)) {
    const known = new Set(base.map((item) => JSON.stringify(item)));
    return [...base, ...over.filter((item) => !known.has(JSON.stringify(item)))];
  }
  return over;
}
