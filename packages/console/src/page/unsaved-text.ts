/** Protects text that the user has typed and not saved. */
import { type ReadonlySignal, signal } from "@preact/signals";
import { useLayoutEffect } from "preact/hooks";

const editors = signal(0);

/** Number of editors with such text. Their pages must stay, even if their object is deleted. */
export const unsavedEditors: ReadonlySignal<number> = editors;

addEventListener("beforeunload", (event) => {
  if (editors.value > 0) event.preventDefault();
});

export function useUnsavedText(isUnsaved: boolean): void {
  useLayoutEffect(() => {
    if (!isUnsaved) return undefined;
    editors.value++;
    return () => void editors.value--;
  }, [isUnsaved]);
}

export function mayLeave(): boolean {
  return editors.value === 0 || confirm("Leave this page, and lose the text that you have typed?");
}
