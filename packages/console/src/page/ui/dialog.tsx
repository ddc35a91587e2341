import { X } from "lucide-preact";
import type { ComponentChildren, JSX } from "preact";
import { useId } from "preact/hooks";
import { Button } from "./button.tsx";
import { useModal } from "./use-modal.ts";

export interface DialogProps {
  readonly title: string;
  /** Called for Escape and for the close button. The caller then stops rendering the dialog. */
  readonly onClose: () => void;
  /** The buttons at the bottom, with the main one last. */
  readonly actions?: ComponentChildren;
  /** For editors and plans. */
  readonly isWide?: boolean | undefined;
  readonly children?: ComponentChildren;
}

/** A modal dialog, open for as long as it is rendered. Its first field or button gets the focus. */
export function Dialog({ title, onClose, actions, isWide, children }: DialogProps): JSX.Element {
  const id = useId();
  const cancel = (event: Event): void => {
    event.preventDefault();
    onClose();
  };
  return (
    <dialog
      ref={useModal()}
      class={`dialog ${isWide ? "wide" : ""}`}
      aria-labelledby={id}
      onCancel={cancel}
    >
      <div class="dialog-head">
        <h2 id={id}>{title}</h2>
      </div>
      <div class="dialog-body">{children}</div>
      {actions !== undefined && <div class="dialog-foot button-row">{actions}</div>}
      <Button
        class="dialog-close"
        variant="quiet"
        isSmall
        icon={X}
        label="Close"
        onClick={onClose}
      />
    </dialog>
  );
}
