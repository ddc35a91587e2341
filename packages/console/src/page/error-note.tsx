import { errorText } from "@sagong/base";
import type { JSX } from "preact";

/** Shows an error. Renders nothing if there is none. */
export function ErrorNote({ error }: { readonly error: unknown }): JSX.Element | null {
  if (error === undefined) return null;
  return (
    <p class="error" role="alert">
      {errorText(error)}
    </p>
  );
}
