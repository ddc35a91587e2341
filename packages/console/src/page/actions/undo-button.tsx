import { Undo2 } from "lucide-preact";
import type { JSX } from "preact";
import type { ObjectLocation } from "../../protocol/objects.ts";
import { PreviewDialog, showDialog } from "./preview-dialog.tsx";
import { past } from "../past.ts";
import { Button } from "../ui/button.tsx";

interface UndoButtonProps {
  readonly place: ObjectLocation;
  /** The revision of the change to revert. */
  readonly revision: number;
  /** Default: `Undo`. */
  readonly name?: string;
}

/** Opens the preview of an undo. Renders nothing while the console shows the past. */
export function UndoButton(props: UndoButtonProps): JSX.Element | null {
  const { place, revision, name = "Undo" } = props;
  if (past.value) return null;
  const intent = { kind: "undo", place, revision } as const;
  const dialog = (
    <PreviewDialog title={`${name}: ${place.name}`} verb={`${name} now`} intent={intent} />
  );
  return (
    <Button class="undo" isSmall icon={Undo2} onClick={() => showDialog(dialog)}>
      {name}…
    </Button>
  );
}
