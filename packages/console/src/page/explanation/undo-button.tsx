/** Undoes a change. Shows a preview first. */
import { useSignal } from "@preact/signals";
import { Undo2 } from "lucide-preact";
import type { ComponentChildren, JSX } from "preact";
import type { ObjectLocation } from "../../protocol/objects.ts";
import { ErrorNote } from "../error-note.tsx";
import { past } from "../past.ts";
import { call } from "../session.ts";
import { Button } from "../ui/button.tsx";

interface UndoButtonProps {
  readonly place: ObjectLocation;
  /** The undo restores the object's state from before this revision. */
  readonly revision: number;
  /** Default: `Undo`. */
  readonly name?: string;
  readonly onUndo?: () => void;
  /** Further buttons. */
  readonly children?: ComponentChildren;
}

type UndoState =
  | { readonly kind: "idle" | "busy" }
  /**
   * `lines`: the differences that the undo would make or has made, and the objects that were
   * refused.
   */
  | { readonly kind: "planned" | "done"; readonly lines: readonly string[] };

const NOTHING = "This would change nothing.";

export function UndoButton(props: UndoButtonProps): JSX.Element {
  const { place, revision, name = "Undo", onUndo, children } = props;
  const state = useSignal<UndoState>({ kind: "idle" });
  const error = useSignal<unknown>(undefined);
  const { type, namespace, name: object } = place;
  const undo = async (isPlan: boolean): Promise<void> => {
    error.value = undefined;
    state.value = { kind: "busy" };
    try {
      const lines = await call("undo", { type, namespace, name: object, revision, isPlan });
      state.value = { kind: isPlan ? "planned" : "done", lines };
      if (!isPlan) onUndo?.();
    } catch (reason) {
      state.value = { kind: "idle" };
      error.value = reason;
    }
  };
  if (past.value) return <div class="button-row">{children}</div>;
  const { value } = state;
  const isPlanned = value.kind === "planned" && value.lines.length > 0;
  return (
    <div class={`undo ${"lines" in value || error.value !== undefined ? "open" : ""}`}>
      {"lines" in value && (
        <div role="status">
          <strong>{isPlanned ? "This changes:" : value.kind === "done" ? "Done:" : NOTHING}</strong>
          <ul class="field-changes mono">
            {value.lines.map((line) => (
              <li key={line}>{line}</li>
            ))}
          </ul>
        </div>
      )}
      <ErrorNote error={error.value} />
      <div class="button-row">
        {isPlanned ? (
          <Button isSmall variant="primary" icon={Undo2} onClick={() => void undo(false)}>
            {name} now
          </Button>
        ) : (
          <Button
            isSmall
            icon={Undo2}
            disabled={value.kind === "busy"}
            onClick={() => void undo(true)}
          >
            {name}…
          </Button>
        )}
        {isPlanned ? (
          <Button isSmall onClick={() => (state.value = { kind: "idle" })}>
            Cancel
          </Button>
        ) : (
          children
        )}
      </div>
    </div>
  );
}
