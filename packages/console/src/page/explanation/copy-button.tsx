import { useSignal } from "@preact/signals";
import { Check, Copy } from "lucide-preact";
import type { JSX } from "preact";
import { pageClock } from "../clock.ts";
import { ErrorNote } from "../error-note.tsx";
import { Button } from "../ui/button.tsx";
import { useWork } from "../use-work.ts";

interface CopyButtonProps {
  readonly text: string;
  /** Name of the text, for screen readers. */
  readonly name: string;
}

const CONFIRMATION_MS = 1_500;

export function CopyButton({ text, name }: CopyButtonProps): JSX.Element {
  const isCopied = useSignal(false);
  const { error, run } = useWork();
  const copy = async (): Promise<void> => {
    await navigator.clipboard.writeText(text);
    isCopied.value = true;
    pageClock.schedule(CONFIRMATION_MS, () => {
      isCopied.value = false;
    });
  };
  return (
    <>
      <Button
        variant="quiet"
        isSmall
        icon={isCopied.value ? Check : Copy}
        label={isCopied.value ? "Copied" : `Copy ${name}`}
        onClick={() => run(copy)}
      />
      <ErrorNote error={error} />
    </>
  );
}
