import { X } from "lucide-preact";
import type { JSX } from "preact";
import { actionsOf } from "../actions/actions.ts";
import { startAction } from "../actions/start-action.tsx";
import { Button } from "../ui/button.tsx";
import type { RowSelection } from "./use-selection.ts";

interface SelectionBarProps {
  readonly type: string;
  readonly selection: RowSelection;
}

/** The actions for the selected rows. It floats above the table, so that no row moves. */
export function SelectionBar({ type, selection }: SelectionBarProps): JSX.Element | null {
  const { places, clear } = selection;
  if (places.length === 0) return null;
  const actions = actionsOf(type).filter(({ isForSeveral }) => isForSeveral || places.length === 1);
  return (
    <div class="selection-bar" role="group" aria-label="Selected objects">
      <strong role="status">{places.length} selected</strong>
      {actions.map((action) => (
        <Button
          key={action.name}
          variant="quiet"
          class={action.isDangerous ? "danger" : undefined}
          icon={action.icon}
          onClick={() => startAction(action, places, { onDone: clear })}
        >
          {action.title}
        </Button>
      ))}
      <Button variant="quiet" icon={X} label="Clear the selection" onClick={clear} />
    </div>
  );
}
