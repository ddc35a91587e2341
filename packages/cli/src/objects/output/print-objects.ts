/** Prints objects in all formats except tables. */
import { hideSecretValues, type KubeObject } from "@sagong/api";
import { prettyJson } from "@sagong/api/codec";
import { evaluatePath, renderTemplate, valueText } from "@sagong/api/json-path";
import { EXEMPT, formatTable, type Io } from "@sagong/base/terminal";
import {
  type ServerResource,
  formatObjectName,
  withoutManagedFields,
  yamlText,
} from "@sagong/client/objects";
import type { CustomColumn, ObjectFormat, OutputFormat } from "./output-format.ts";

export interface FoundObject {
  readonly resource: ServerResource;
  readonly object: KubeObject;
}

export interface PrintOptions {
  readonly format: ObjectFormat;
  /**
   * Whether one object was requested by name. Such an object is printed alone. All other results
   * are printed as a List.
   */
  readonly isSingle: boolean;
  readonly showManagedFields?: boolean;
  readonly noHeaders?: boolean;
  /** Whether secrets keep their values. `test/tidy.test.ts` lists the files that may set it. */
  readonly revealsSecrets?: boolean;
}

export function printObjects(
  { out }: Pick<Io, "out">,
  found: readonly FoundObject[],
  options: PrintOptions,
): void {
  printFormatted({ out }, options.format, objectsText(found, options));
}

/** Prints text in a `-o` format. Only templates print values without quotes, for use in scripts. */
export function printFormatted(
  { out }: Pick<Io, "out">,
  { kind }: OutputFormat,
  text: string,
): void {
  out(text, kind === "jsonpath" ? EXEMPT.data : undefined);
}

function objectsText(found: readonly FoundObject[], options: PrintOptions): string {
  const { format, isSingle } = options;
  const objects = found
    .map(({ object }) => (options.revealsSecrets ? object : hideSecretValues(object)))
    .map((object) => (options.showManagedFields ? object : withoutManagedFields(object)));
  const whole =
    isSingle && objects.length === 1
      ? objects[0]
      : { apiVersion: "v1", items: objects, kind: "List", metadata: { resourceVersion: "" } };
  switch (format.kind) {
    case "json":
      return prettyJson(whole);
    case "yaml":
      return yamlText(whole);
    case "jsonpath":
      return renderTemplate(format.template, whole);
    case "name":
      return found
        .map(
          ({ resource, object }) => `${formatObjectName(resource, object.metadata.name ?? "")}\n`,
        )
        .join("");
    case "columns":
      return columnsText(format.columns, objects, options.noHeaders ?? false);
  }
}

function columnsText(
  columns: readonly CustomColumn[],
  objects: readonly unknown[],
  noHeaders: boolean,
): string {
  const rows = objects.map((object) =>
    columns.map(({ path }) => {
      const values = evaluatePath(path, object);
      return values.length === 0 ? "<none>" : values.map(valueText).join(",");
    }),
  );
  const header = columns.map((column) => column.header);
  return formatTable(noHeaders ? rows : [header, ...rows]);
}
