/** Runs `importFiles()` on files in memory, for its tests. */
import { encodeUtf8 } from "@sagong/base";
import { type ImportOptions, importFiles } from "../import-files.ts";
import { parseSourceDocuments } from "../parse-source-documents.ts";
import type { SourceFiles } from "../source/source-files.ts";

/** Files in memory below the folder `/shop`. Names with a final slash are empty folders. */
export function memoryFiles(texts: Readonly<Record<string, string>>): SourceFiles {
  const resolve = (folder: string, path: string): string =>
    new URL(path.startsWith("/") ? path : `${folder}/${path}`, "file:///").pathname.replace(
      /(?<=.)\/$/,
      "",
    );
  const found = new Map(
    Object.entries(texts).map(([name, text]) => [resolve("/shop", name), text]),
  );
  const text = (path: string): string => found.get(resolve("/shop", path)) ?? "";
  const below = (folder: string) =>
    [...found.keys()].filter((path) => path.startsWith(`${folder}/`));
  return {
    resolve,
    folderOf: (path) => resolve("/shop", path).replace(/\/[^/]*$/, ""),
    text,
    documents: (path) => parseSourceDocuments(text(path), path),
    kindOf: (path) => {
      if (below(path).length > 0 || `${path}/` === "/shop/empty/") return "folder";
      return found.has(path) ? "file" : undefined;
    },
    namesIn: (folder) => [
      ...new Set(below(folder).map((path) => path.slice(folder.length + 1).split("/", 1)[0] ?? "")),
    ],
    bytes: (path) => encodeUtf8(text(path)),
  };
}

export interface TestImportResult {
  /** Objects by `Deployment/web`. */
  readonly objects: Readonly<Record<string, object>>;
  readonly losses: readonly string[];
  readonly notes: readonly string[];
}

/** Imports files in memory. The first one is named on the command line. */
export function importInMemory(
  texts: Readonly<Record<string, string>> | string,
  choice: Partial<ImportOptions> = {},
): TestImportResult {
  const all = typeof texts === "string" ? { "compose.yaml": texts } : texts;
  const { files, remarks } = importFiles({
    paths: [Object.keys(all)[0] ?? ""],
    files: memoryFiles(all),
    environment: {},
    profiles: [],
    ...choice,
  });
  const lines = (isLoss: boolean): readonly string[] =>
    remarks.filter((one) => one.isLoss === isLoss).map(({ path, text }) => `${path}: ${text}`);
  return {
    objects: Object.fromEntries(
      files.flatMap(({ objects }) =>
        objects.map((object) => [`${object.kind}/${object.metadata.name}`, object]),
      ),
    ),
    losses: lines(true),
    notes: lines(false),
  };
}

/** The part of a workload that contains this pod spec. */
export const pod = (spec: object): object => ({ spec: { template: { spec } } });
/** The part of a workload that contains a container with these fields. */
export const container = (fields: object): object => pod({ containers: [fields] });
