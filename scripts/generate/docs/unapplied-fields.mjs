// @ts-check
/** The docs' list of the fields, annotations and kinds that Sagong does not apply. */
import {
  FIELD_SUPPORT,
  IGNORED_GATEWAY_RESOURCES,
} from "../../../packages/api/src/kinds/support/field-support.ts";
import { table } from "./markdown.mjs";

export function unappliedFieldsTable() {
  // A template has the rows of a pod.
  const types = Object.entries(FIELD_SUPPORT).filter(([type]) => !type.endsWith("TemplateSpec"));
  const rows = types.flatMap(([type, { reported = [] }]) =>
    reported.map(({ fields = "", annotation, by, why }) => {
      const names = annotation
        ? `annotation \`${annotation.replace(/\/$/, "/*")}\``
        : fields.replaceAll(/\S+/g, "`$&`").replaceAll(" ", ", ");
      return { names: `${type.split(".").at(-1)}: ${names}`, by, why };
    }),
  );
  const kinds = [...IGNORED_GATEWAY_RESOURCES].map(([names, why]) => ({
    names,
    by: "warning",
    why,
  }));
  const groups = Map.groupBy([...rows, ...kinds], ({ by, why }) => `${by} ${why}`);
  const merged = [...groups.values()].map((group) => [
    group.map(({ names }) => names).join("; "),
    group[0]?.by ?? "",
    group[0]?.why ?? "",
  ]);
  return table(["fields or kinds", "report", "limit"], merged);
}
