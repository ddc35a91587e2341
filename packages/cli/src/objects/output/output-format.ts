/** Parses the value of `-o`. Pure. */
import {
  type JsonPath,
  parseJsonPath,
  parseRelaxedPath,
  type TemplateNode,
} from "@sagong/api/json-path";
import { CommandError } from "@sagong/client/session";

export interface CustomColumn {
  readonly header: string;
  readonly path: JsonPath;
}

export type OutputFormat =
  | { readonly kind: "table"; readonly wide: boolean }
  | { readonly kind: "json" }
  | { readonly kind: "yaml" }
  | { readonly kind: "name" }
  | { readonly kind: "jsonpath"; readonly template: readonly TemplateNode[] }
  | { readonly kind: "columns"; readonly columns: readonly CustomColumn[] };

/** A format that prints objects, not the server's tables. */
export type ObjectFormat = Exclude<OutputFormat, { readonly kind: "table" }>;

const KNOWN = ["custom-columns", "json", "jsonpath", "name", "wide", "yaml"];

/** Throws `CommandError`, or `JsonPathError` if a template is invalid. */
export function parseOutputFormat(text: string | undefined): OutputFormat {
  const [kind = "", ...rest] = (text ?? "").split("=");
  const argument = rest.join("=");
  switch (kind) {
    case "":
      return { kind: "table", wide: false };
    case "wide":
      return { kind: "table", wide: true };
    case "json":
    case "yaml":
    case "name":
      return { kind };
    case "jsonpath":
      if (argument === "")
        throw new CommandError("template format specified but no template given");
      return { kind, template: parseJsonPath(argument) };
    case "custom-columns":
      return { kind: "columns", columns: parseCustomColumns(argument) };
    default:
      throw new CommandError(
        `unable to match a printer suitable for the output format "${text}", allowed formats are: ${KNOWN.join(",")}`,
      );
  }
}

/** Parses `-o` for commands that print no tables. Throws `CommandError` for table formats. */
export function parseResultFormat(text: string | undefined): ObjectFormat | undefined {
  if (text === undefined || text === "") return undefined;
  const format = parseOutputFormat(text);
  if (format.kind !== "table" && format.kind !== "columns") return format;
  throw new CommandError(
    `unable to match a printer suitable for the output format "${text}", allowed formats are: json,jsonpath,name,yaml`,
  );
}

/** Parses `NAME:.metadata.name,IMAGE:.spec.containers[*].image`. */
function parseCustomColumns(text: string): readonly CustomColumn[] {
  if (text === "") {
    throw new CommandError("custom-columns format specified but no custom columns given");
  }
  return text.split(",").map((part) => {
    const colon = part.indexOf(":");
    if (colon <= 0) {
      throw new CommandError(
        `unexpected custom-columns spec: ${part}, expected <header>:<json-path-expr>`,
      );
    }
    return { header: part.slice(0, colon), path: parseRelaxedPath(part.slice(colon + 1)) };
  });
}
