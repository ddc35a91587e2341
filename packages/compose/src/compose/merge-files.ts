/**
 * Reads compose files and merges them. For each document, in Compose's order: substitutes
 * variables, adds included projects, resolves `extends`, and applies the result on top of the
 * earlier documents. Pure except for the files that it reads.
 */
import { Fields, memberPath, unexpectedValueError } from "../source/fields.ts";
import { ImportError } from "../source/import-error.ts";
import type { Remarks } from "../source/remarks.ts";
import type { SourceFiles } from "../source/source-files.ts";
import {
  asMap,
  entryOf,
  isSourceMap,
  mapEntries,
  type SourceDocument,
  type SourceMap,
  type SourcePath,
} from "../source/source-tree.ts";
import { canonicalFile } from "./canonical-file.ts";
import { defaultEnvFile, withEnvFiles } from "./choose-files.ts";
import { interpolateTree, type Variables } from "./interpolate.ts";
import { mergeMaps, pathsBelow, withoutPaths } from "./merge-trees.ts";
import { withProjectDefaults } from "./project-defaults.ts";
import { findRepeatedValues } from "./repeated-values.ts";
import { Substitutions } from "./substitutions.ts";
import { readUnquotedValues } from "./unquoted-values.ts";

/** Maximum number of files that one project reads. A file that is included twice counts twice. */
const MAX_FILES = 1_000;
const MAX_EXTENDS_DEPTH = 100;

/** The context in which a file is read. An included project has its own context. */
interface ReadContext {
  /** Base folder of relative paths. */
  readonly folder: string;
  readonly variables: Variables;
  /** The including files, to detect cycles. */
  readonly above: readonly string[];
}

/** The services that `extends` can name when it gives no file. */
interface ExtendsScope {
  readonly path: string;
  readonly services: SourceMap;
  readonly replaced: readonly SourcePath[];
}

interface ExtendsContext {
  /** Scopes of other files, by path. */
  readonly scopes: Map<string, ExtendsScope>;
  readonly around: ReadContext;
  /** The extending services, to detect cycles. */
  readonly chain: readonly string[];
}

interface Extended {
  readonly service: SourceMap;
  /** The services that were merged into it, each as it is written. */
  readonly parts: readonly SourceMap[];
}

const REPEATED_VALUE =
  "goes back to an earlier value of its chain of extends, which counts here: Compose 5.5 keeps the value in between";

export class FileMerger {
  readonly substitutions: Substitutions = new Substitutions();
  readonly #files: SourceFiles;
  readonly #remarks: Remarks;
  readonly #documents = new Map<string, readonly SourceDocument[]>();
  #count = 0;

  constructor(files: SourceFiles, remarks: Remarks) {
    this.#files = files;
    this.#remarks = remarks;
  }

  documentsOf(path: string): readonly SourceDocument[] {
    const documents = this.#documents.get(path) ?? this.#files.documents(path);
    this.#documents.set(path, documents);
    return documents;
  }

  mergeFiles(paths: readonly string[], around: ReadContext): SourceMap {
    const scopes = new Map<string, ExtendsScope>();
    let project: SourceMap = {};
    for (const path of paths) {
      if (around.above.includes(path))
        throw new ImportError(`${path} includes itself: ${[...around.above, path].join(" → ")}`);
      for (const { tree, replaced } of this.#read(path, around)) {
        const { include, ...own } = tree;
        let file: SourceMap = own;
        const inner = { ...around, above: [...around.above, path] };
        for (const one of new Fields({ include: include ?? null }, "", this.#remarks).mapList(
          "include",
        ))
          file = mergeMaps(
            withoutPaths(this.#include(one, inner), shadowedPaths(replaced, file)),
            file,
            [],
          );
        const scope = { path, services: asMap(file["services"]), replaced };
        const services = mapEntries(
          scope.services,
          (_service, name) => this.#extend(name, scope, { scopes, around, chain: [] }).service,
        );
        project = mergeMaps(withoutPaths(project, replaced), { ...file, services }, []);
      }
    }
    return withProjectDefaults(project, { ...around, substitutions: this.substitutions });
  }

  /** The documents of a file, with substituted variables and in canonical form. */
  #read(
    path: string,
    { folder, variables }: ReadContext,
  ): readonly { readonly tree: SourceMap; readonly replaced: readonly SourcePath[] }[] {
    if (++this.#count > MAX_FILES)
      throw new ImportError(`more than ${MAX_FILES} files are included`);
    const [files, remarks] = [this.#files, this.#remarks];
    const inserted = { characters: 0 };
    return this.documentsOf(path).map((document) => {
      if (!isSourceMap(document.tree)) throw new ImportError(`${path} has no map with services`);
      const written = readUnquotedValues(document, remarks);
      const filled = asMap(interpolateTree(written, variables, { path: "", remarks, inserted }));
      this.substitutions.add("", written, filled);
      const tree = canonicalFile(filled, { path: "", folder, files, remarks });
      return { tree, replaced: document.replaced };
    });
  }

  #include(entry: Fields, around: ReadContext): SourceMap {
    const [files, remarks] = [this.#files, this.#remarks];
    const resolve = (path: string): string => files.resolve(around.folder, path);
    const written = entry.texts("path");
    const remote = written.find((path) => /^(?:\w+:\/\/|git@)/.test(path));
    if (remote !== undefined || written.length === 0)
      throw unexpectedValueError(entry.at("path"), remote, "a file on this machine");
    const paths = written.map(resolve);
    const given = entry.text("project_directory");
    const folder = given ? resolve(given) : files.folderOf(paths[0] ?? "");
    const named = entry.texts("env_file").map(resolve);
    entry.reportUnreadFields();
    const envFiles = named.length > 0 ? named : defaultEnvFile(folder, files);
    const variables = withEnvFiles(around.variables, envFiles, { files, remarks });
    return this.mergeFiles(paths, { folder, variables, above: around.above });
  }

  /** A service, merged with the service that it extends. */
  #extend(name: string, scope: ExtendsScope, extending: ExtendsContext): Extended {
    const { extends: base, ...own } = asMap(entryOf(scope.services, name));
    if (base === undefined || base === null) return { service: own, parts: [own] };
    const path = memberPath("services", name);
    const step = `${scope.path}: ${name}`;
    if (extending.chain.includes(step)) throw new ImportError(`${path} extends itself`);
    if (extending.chain.length >= MAX_EXTENDS_DEPTH)
      throw new ImportError(`${path} extends a chain of more than ${MAX_EXTENDS_DEPTH} services`);
    const from = new Fields(base, `${path}.extends`, this.#remarks);
    const wanted = from.text("service") ?? name;
    const file = from.text("file");
    from.reportUnreadFields();
    const other = file === undefined ? scope : this.#scopeOf(file, extending);
    if (entryOf(other.services, wanted) === undefined)
      throw new ImportError(`${from.path}: ${other.path} has no service ${wanted}`);
    const { service: found, parts } = this.#extend(wanted, other, {
      ...extending,
      chain: [...extending.chain, step],
    });
    const replaced = pathsBelow(pathsBelow(scope.replaced, "services"), name);
    const kept = replaced.some(({ length }) => length === 0) ? {} : withoutPaths(found, replaced);
    for (const entry of findRepeatedValues(own, kept, parts))
      this.#remarks.addWarning(`${path}.${entry}`, REPEATED_VALUE);
    return { service: mergeMaps(kept, own, ["services", name]), parts: [...parts, own] };
  }

  #scopeOf(path: string, { scopes, around }: ExtendsContext): ExtendsScope {
    const known = scopes.get(path);
    if (known) return known;
    const documents = this.#read(path, { ...around, folder: this.#files.folderOf(path) });
    const merged = documents.reduce<SourceMap>(
      (earlier, { tree, replaced }) => mergeMaps(withoutPaths(earlier, replaced), tree, []),
      {},
    );
    const replaced = documents.at(-1)?.replaced ?? [];
    const scope = { path, services: asMap(merged["services"]), replaced };
    scopes.set(path, scope);
    return scope;
  }
}

/**
 * A file's YAML tags affect an included service or volume only if the file defines one with the
 * same name.
 */
function shadowedPaths(replaced: readonly SourcePath[], file: SourceMap): readonly SourcePath[] {
  return replaced.filter(
    ([part = "", name]) =>
      name !== undefined && entryOf(asMap(entryOf(file, String(part))), String(name)) !== undefined,
  );
}
