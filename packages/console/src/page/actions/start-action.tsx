/** Starts an action from a button, a menu or the search. */
import { useSignal } from "@preact/signals";
import { formatCount } from "@sagong/base";
import type { JSX } from "preact";
import type { ObjectAction } from "../../protocol/actions.ts";
import type { ObjectLocation } from "../../protocol/objects.ts";
import { past } from "../past.ts";
import { tabLink } from "../tab-link.ts";
import type { Action } from "./actions.ts";
import { CreateDialog } from "./create-dialog.tsx";
import { PreviewDialog, showDialog } from "./preview-dialog.tsx";

interface ActionOptions {
  /** Called when the action has succeeded for all objects. */
  readonly onDone?: () => void;
  /** The present number of replicas, as the first value of the field of `scale`. */
  readonly replicas?: number | undefined;
}

interface ActionDialogProps extends ActionOptions {
  readonly kind: ObjectAction;
  readonly title: string;
  readonly places: readonly ObjectLocation[];
}

const EFFECTS: Readonly<Record<ObjectAction, string>> = {
  restart: "All pods are replaced step by step, as in a rollout.",
  scale: "An autoscaler or the next release may change the number again.",
  run: "A job starts now, whatever the schedule says.",
  suspend:
    "A cron job starts no jobs, a job stops its pods, and a deployment holds back its rollouts.",
  resume: "Work that was held back continues.",
  cordon: "No new pods are placed on a cordoned node. Its pods keep running.",
  uncordon: "New pods may be placed on the node again.",
  drain:
    "The node is cordoned, and its pods are evicted as their disruption budgets allow. Pods without an owner are not replaced, and data in empty folders is lost.",
  delete: "Everything that belongs to it is deleted, too.",
  force:
    "Its node has not confirmed its end. If it still runs, it may write to the same data as its successor.",
};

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

function ActionDialog(props: ActionDialogProps): JSX.Element {
  const { kind, title, places, onDone } = props;
  const typed = useSignal(String(props.replicas ?? ""));
  const replicas = typed.value === "" ? undefined : Number(typed.value);
  // The subject follows the verb: `Run report now`.
  const subject = places.length === 1 ? places[0]?.name : formatCount(places.length, "object");
  return (
    <PreviewDialog
      title={title.replace(/^\S+/, (verb) => `${verb} ${subject}`)}
      verb={title}
      intent={kind === "scale" && replicas === undefined ? undefined : { kind, places, replicas }}
      onDone={onDone}
    >
      {kind === "scale" && (
        <label class="dialog-field">
          Replicas
          <input
            type="number"
            min={0}
            value={typed.value}
            onInput={({ currentTarget }) => (typed.value = currentTarget.value)}
          />
        </label>
      )}
      <p class="dim">{EFFECTS[kind]}</p>
    </PreviewDialog>
  );
}
