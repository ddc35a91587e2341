import type { JSX } from "preact";
import { useEffect, useRef } from "preact/hooks";

interface ConfirmationProps {
  readonly question: string;
  /** Label of the confirm button. */
  readonly action: string;
  readonly onConfirm: () => void;
  readonly onCancel: () => void;
}

/** Asks for confirmation before an irreversible action. Escape cancels. */
export function Confirmation(props: ConfirmationProps): JSX.Element {
  const { question, action, onConfirm, onCancel } = props;
  const dialog = useRef<HTMLDialogElement>(null);
  useEffect(() => dialog.current?.showModal(), []);
  return (
    <dialog ref={dialog} aria-labelledby="question" onClose={onCancel}>
      <p id="question">{question}</p>
      <div class="actions">
        <button type="button" class="main" onClick={onConfirm}>
          {action}
        </button>
        <button type="button" onClick={onCancel}>
          Cancel
        </button>
      </div>
    </dialog>
  );
}
