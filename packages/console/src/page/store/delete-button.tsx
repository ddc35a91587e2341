import { useSignal } from "@preact/signals";
import { Trash2 } from "lucide-preact";
import type { JSX } from "preact";
import type { StoredValue } from "../../protocol/store.ts";
import { ErrorNote } from "../error-note.tsx";
import { call } from "../session.ts";
import { Button } from "../ui/button.tsx";
import { Confirmation } from "./confirmation.tsx";

interface DeleteButtonProps {
  readonly value: StoredValue;
  readonly isDisabled: boolean;
  readonly isUnlocked: boolean;
}

/** Deletes a key unless somebody has changed it since it was shown. */
export function DeleteButton({ value, isDisabled, isUnlocked }: DeleteButtonProps): JSX.Element {
  const { key, modRevision } = value;
  const isAsking = useSignal(false);
  const error = useSignal<unknown>(undefined);
  const remove = async (): Promise<void> => {
    isAsking.value = false;
    try {
      await call("changeKey", { key, modRevision, isUnlocked });
    } catch (reason) {
      error.value = reason;
    }
  };
  return (
    <>
      <Button
        isSmall
        variant="danger"
        icon={Trash2}
        disabled={isDisabled}
        onClick={() => (isAsking.value = true)}
      >
        Delete
      </Button>
      <ErrorNote error={error.value} />
      {isAsking.value && (
        <Confirmation
          question={`Delete ${key}?`}
          action="Delete"
          isDangerous
          onConfirm={() => void remove()}
          onCancel={() => (isAsking.value = false)}
        />
      )}
    </>
  );
}
