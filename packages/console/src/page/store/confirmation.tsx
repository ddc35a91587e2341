import type { JSX } from "preact";
import { Button } from "../ui/button.tsx";
import { Dialog } from "../ui/dialog.tsx";

interface ConfirmationProps {
  readonly question: string;
  /** Label of the confirm button. */
  readonly action: string;
  readonly isDangerous?: boolean;
  readonly onConfirm: () => void;
  readonly onCancel: () => void;
}

/** Asks for confirmation before an irreversible action. Enter confirms, and Escape cancels. */
export function Confirmation(props: ConfirmationProps): JSX.Element {
  const { question, action, isDangerous, onConfirm, onCancel } = props;
  const actions = (
    <>
      <Button onClick={onCancel}>Cancel</Button>
      <Button variant={isDangerous ? "danger" : "primary"} autofocus onClick={onConfirm}>
        {action}
      </Button>
    </>
  );
  return (
    <Dialog title={question} onClose={onCancel} actions={actions}>
      <p class="dim">This writes directly to the store. The console cannot undo it.</p>
    </Dialog>
  );
}
