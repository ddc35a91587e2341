/** Opens the dialog of an action above the current page. */
import { render } from "preact";
import type { ObjectLocation } from "../../protocol/objects.ts";
import { tabLink } from "../tab-link.ts";
import { past } from "../past.ts";
import { ActionDialog } from "./action-dialog.tsx";
import type { Action } from "./actions.ts";
import { CreateDialog } from "./create-dialog.tsx";

export interface StartOptions {
  /** Called when the dialog closes after the action has changed something. */
  readonly onDone?: () => void;
  /** The present number of replicas, as the first value of the field of `scale`. */
  readonly replicas?: number | undefined;
}

const host = document.body.appendChild(document.createElement("div"));

/** Changes nothing until the user confirms. Does nothing while the console shows the past. */
export function startAction(
  action: Action,
  places: readonly ObjectLocation[],
  { onDone, replicas }: StartOptions = {},
): void {
  const [first] = places;
  const { name } = action;
  if (past.value) return;
  const close = (hasChanged: boolean): void => {
    render(null, host);
    if (hasChanged) onDone?.();
  };
  render(null, host);
  if (name === "create") return render(<CreateDialog onClose={close} />, host);
  if (!first) return;
  if (name === "edit") return location.assign(tabLink(first, "edit"));
  const props = { places, replicas, onClose: close };
  render(<ActionDialog action={{ ...action, name }} {...props} />, host);
}
