/** The object as YAML. The editor is loaded when somebody wants to edit. */
import { useSignal } from "@preact/signals";
import type { JSX } from "preact";
import type { ObjectLocation } from "../../protocol/objects.js";
import { past } from "../past.js";
import { EditSection } from "./edit-section.js";

interface YamlSectionProps {
  readonly place: ObjectLocation;
  readonly yaml: string;
  /** Set while a secret's values are hidden. They must be revealed before editing. */
  readonly onReveal?: (() => void) | undefined;
}

export function YamlSection({ place, yaml, onReveal }: YamlSectionProps): JSX.Element {
  /** The object when the edit began. */
  const edited = useSignal<string | undefined>(undefined);
  if (edited.value !== undefined) {
    const close = (): void => {
      edited.value = undefined;
    };
    return <EditSection place={place} before={edited.value} onClose={close} />;
  }
  return (
    <section aria-labelledby="yaml">
      <h2 id="yaml">YAML</h2>
      {onReveal && (
        <button type="button" onClick={onReveal}>
          Show values
        </button>
      )}
      {!past.value && !onReveal && (
        <button type="button" onClick={() => (edited.value = yaml)}>
          Edit
        </button>
      )}
      <pre tabIndex={0} aria-labelledby="yaml">
        {yaml}
      </pre>
    </section>
  );
}
