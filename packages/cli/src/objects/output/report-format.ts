/** `-o json` and `-o yaml` of commands whose usual output is a report in words. */
import { prettyJson } from "@sagong/api/codec";
import { yamlText } from "@sagong/client/objects";
import { CommandError } from "@sagong/client/session";
import type { Option } from "commander";
import { valuesOption } from "../../option-description.ts";
import { parseResultFormat } from "./output-format.ts";

export const REPORT_OPTION: Option = valuesOption("-o, --output <format>", "output format", [
  "json",
  "yaml",
]);

export function checkReportFormat(output: string | undefined): void {
  const format = parseResultFormat(output);
  if (!format || format.kind === "json" || format.kind === "yaml") return;
  throw new CommandError(`output format "${output}" is none of json, yaml`);
}

export function reportText(output: string | undefined, value: unknown, text: () => string): string {
  if (output === undefined) return text();
  return output === "yaml" ? yamlText(value) : prettyJson(value);
}
