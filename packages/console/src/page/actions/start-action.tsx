import type { ObjectLocation } from "../../protocol/objects.ts";
import { past } from "../past.ts";
import { tabLink } from "../tab-link.ts";
import { ActionDialog, type ActionOptions } from "./action-dialog.tsx";
import type { Action } from "./actions.ts";
import { CreateDialog } from "./create-dialog.tsx";
import { showDialog } from "./preview-dialog.tsx";

/** Changes nothing until the user confirms. Does nothing while the console shows the past. */
export function startAction(
  { name, title }: Action,
  places: readonly ObjectLocation[],
  options: ActionOptions = {},
): void {
  const [first] = places;
  if (name === "create") return showDialog(<CreateDialog />);
  if (!first || past.value) return;
  if (name === "edit") return location.assign(tabLink(first, "edit"));
  showDialog(<ActionDialog kind={name} title={title} places={places} {...options} />);
}
