/** The open shells, below every page of the console. */
import { ChevronDown, SquareTerminal, X } from "lucide-preact";
import type { JSX } from "preact";
import { Button } from "../ui/button.tsx";
import { closeShell, currentShell, openShells, showShell } from "./open-shells.ts";
import { ShellView } from "./shell-view.tsx";

export function TerminalDock(): JSX.Element | null {
  const shells = openShells.value;
  const current = currentShell.value;
  if (shells.length === 0) return null;
  return (
    <section class="dock" aria-label="Terminals">
      <div class="dock-bar">
        {shells.map(({ id, place, container }) => (
          <Button
            key={id}
            variant="quiet"
            isSmall
            icon={SquareTerminal}
            aria-pressed={id === current}
            onClick={() => showShell(id === current ? undefined : id)}
          >
            {place.name} {container}
          </Button>
        ))}
        {current !== undefined && (
          <>
            <p>
              <kbd>Ctrl Shift C</kbd> copies, <kbd>Ctrl Shift X</kbd> leaves the terminal
            </p>
            <Button
              variant="quiet"
              isSmall
              icon={ChevronDown}
              label="Hide the terminal"
              onClick={() => showShell(undefined)}
            />
            <Button
              variant="quiet"
              isSmall
              icon={X}
              label="End this shell"
              onClick={() => closeShell(current)}
            />
          </>
        )}
      </div>
      {shells.map((shell) => (
        <ShellView key={shell.id} choice={shell} isVisible={shell.id === current} />
      ))}
    </section>
  );
}
