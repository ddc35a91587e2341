/** `-o json` for commands that print a report. docs/reference/output.md lists the documents. */
import { prettyJson } from "@sagong/api/codec";
import type { Io } from "@sagong/base/terminal";
import { Option } from "commander";

export interface ReportFlags {
  readonly output: "text" | "json";
}

export function reportFormatOption(): Option {
  return new Option("-o, --output <format>", "output format")
    .choices(["text", "json"])
    .default("text");
}

export function printJson({ out }: Pick<Io, "out">, report: object): void {
  out(prettyJson(report));
}
