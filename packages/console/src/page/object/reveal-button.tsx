import { Eye, EyeOff } from "lucide-preact";
import type { JSX } from "preact";
import { Button } from "../ui/button.tsx";

export interface RevealProps {
  /** Whether the object is a secret whose values the browser has not received. */
  readonly isHidden: boolean;
  readonly onReveal: (isShown: boolean) => void;
}

/** Shows or hides the values of a secret. */
export function RevealButton({ isHidden, onReveal }: RevealProps): JSX.Element {
  return (
    <Button isSmall icon={isHidden ? Eye : EyeOff} onClick={() => onReveal(isHidden)}>
      {isHidden ? "Show values" : "Hide values"}
    </Button>
  );
}
