import { KV_EXIT, KvError } from "../kv-error.ts";
import { fieldsPrinter } from "./fields-printer.ts";
import { jsonPrinter } from "./json-printer.ts";
import { PROTOBUF_PRINTER } from "./protobuf-printer.ts";
import type { Pieces, Printer, Results } from "./results.ts";
import { simplePrinter } from "./simple-printer.ts";
import { TABLE_PRINTER } from "./table-printer.ts";

/** Values of `--write-out`. */
export type OutputFormat = "simple" | "json" | "fields" | "table" | "protobuf";

const OUTPUT_FORMATS: readonly OutputFormat[] = ["fields", "json", "protobuf", "simple", "table"];

export function parseOutputFormat(text: string): OutputFormat {
  const format = OUTPUT_FORMATS.find((known) => known === text);
  if (format) return format;
  throw new KvError(
    KV_EXIT.unsupported,
    `unsupported output format ${JSON.stringify(text)}, expected one of ${OUTPUT_FORMATS.join(", ")}`,
  );
}

/**
 * Returns the function that prints results of `kind`. Throws `KvError` if the format does not
 * support that kind. Call this before sending a request, so that nothing is written if the result
 * cannot be printed.
 */
export function choosePrinter<Kind extends keyof Results>(
  kind: Kind,
  format: OutputFormat,
  options: { readonly isHex: boolean },
): (result: Results[Kind]) => Pieces {
  const printers: Readonly<Record<OutputFormat, Printer>> = {
    simple: simplePrinter(options),
    json: jsonPrinter(options),
    fields: fieldsPrinter(options),
    table: TABLE_PRINTER,
    protobuf: PROTOBUF_PRINTER,
  };
  const print = printers[format][kind];
  if (print) return print;
  throw new KvError(KV_EXIT.unsupported, `${format} not supported as output format`);
}
