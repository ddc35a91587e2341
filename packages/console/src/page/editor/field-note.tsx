import { errorText } from "@sagong/base";
import type { JSX } from "preact";
import { type FieldHelp, ITEM } from "../../protocol/schema.ts";

/** The field at the cursor, or the reason why no help is available. */
export type ExplainedField =
  | { readonly kind: "field"; readonly path: readonly string[]; readonly help: FieldHelp }
  | { readonly kind: "failed"; readonly error: unknown };

export function FieldNote({ field }: { readonly field: ExplainedField }): JSX.Element {
  return (
    <section class="field-note" tabIndex={0} aria-label="Field at the cursor">
      {field.kind === "failed" ? (
        <p>Fields cannot be explained: {errorText(field.error)}</p>
      ) : (
        <>
          <p>
            <code>{pathText(field.path)}</code>{" "}
            <span class="dim">
              {field.help.type}
              {field.help.isRequired && ", required"}
            </span>
          </p>
          {field.help.values.length > 0 && <p>Allowed: {field.help.values.join(", ")}</p>}
          <p>{field.help.description}</p>
        </>
      )}
    </section>
  );
}

/** Such as `spec.containers[].image`. */
function pathText(path: readonly string[]): string {
  return path.join(".").replaceAll(`.${ITEM}`, ITEM);
}
