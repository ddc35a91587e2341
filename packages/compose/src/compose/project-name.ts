/** Chooses the name of a project like Compose. Pure. */
import type { Remarks } from "../source/remarks.ts";
import { asMap, type SourceDocument } from "../source/source-tree.ts";
import type { ChosenFiles } from "./choose-files.ts";
import { interpolate } from "./interpolate.ts";

/** Project name to use if the folder name contains no allowed character. */
const FALLBACK_NAME = "default";

interface NameSources extends ChosenFiles {
  /** The name on the command line. */
  readonly given: string | undefined;
  readonly documents: readonly SourceDocument[];
}

/** Tries the command line, `COMPOSE_PROJECT_NAME`, the last `name` in the files, and the folder. */
export function projectName(
  sources: NameSources,
  remarks: Remarks,
): { readonly name: string; readonly isNamed: boolean } {
  const { given, variables, documents, folder } = sources;
  const chosen = given || variables["COMPOSE_PROJECT_NAME"];
  const written = documents
    .map(({ tree }) => asMap(tree)["name"])
    .findLast((name): name is string => typeof name === "string" && name !== "");
  // Missing variables are reported when the whole file is read.
  const wanted = chosen || interpolate(written ?? "", variables, { path: "name", onMissing() {} });
  const name = normalize(wanted) || folderProjectName(folder);
  if (chosen && chosen !== name) {
    remarks.addWarning(
      given ? "--project-name" : "COMPOSE_PROJECT_NAME",
      `is ${JSON.stringify(chosen)}, which Compose refuses: expected lower-case letters, digits, - and _; the project is named ${name}`,
    );
  } else if (written !== undefined && normalize(wanted) === "") {
    remarks.addWarning("name", `is empty, which Compose refuses: the project is named ${name}`);
  }
  return { name, isNamed: normalize(wanted) !== "" };
}

/** The default name of a project: `My Shop` becomes `myshop`, and `my_shop` is kept. */
export function folderProjectName(folder: string): string {
  return normalize(folder.split(/[/\\]/).findLast((part) => part !== "") ?? "") || FALLBACK_NAME;
}

function normalize(name: string): string {
  return name
    .toLowerCase()
    .replaceAll(/[^-_a-z0-9]/g, "")
    .replace(/^[-_]+/, "");
}
