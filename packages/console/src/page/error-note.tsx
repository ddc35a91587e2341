import { errorText } from "@sagong/base";
import { CircleAlert } from "lucide-preact";
import type { JSX } from "preact";
import { Icon } from "./ui/icon.tsx";

/** Shows an error. Renders nothing if there is none. */
export function ErrorNote({ error }: { readonly error: unknown }): JSX.Element | null {
  if (error === undefined) return null;
  return (
    <p class="error" role="alert">
      <Icon of={CircleAlert} />
      {errorText(error)}
    </p>
  );
}
