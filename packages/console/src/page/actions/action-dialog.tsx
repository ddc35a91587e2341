/** Asks before an action, shows its plan if it has one, and then the result for each object. */
import { useSignal } from "@preact/signals";
import { formatCount } from "@sagong/base";
import type { JSX } from "preact";
import { useEffect, useRef } from "preact/hooks";
import type { ObjectAction } from "../../protocol/actions.ts";
import type { ObjectLocation } from "../../protocol/objects.ts";
import { Button } from "../ui/button.tsx";
import { Dialog } from "../ui/dialog.tsx";
import { ActionPlan } from "./action-plan.tsx";
import { ActionResults } from "./action-results.tsx";
import type { Action } from "./actions.ts";
import { type Progress, performAction } from "./perform-action.ts";

interface ActionDialogProps {
  readonly action: Action & { readonly name: ObjectAction };
  readonly places: readonly ObjectLocation[];
  /** The present number of replicas, if it is known. */
  readonly replicas: number | undefined;
  readonly onClose: (hasChanged: boolean) => void;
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

export function ActionDialog(props: ActionDialogProps): JSX.Element {
  const { action, places, onClose } = props;
  const { name, title, isDangerous } = action;
  const typed = useSignal(String(props.replicas ?? ""));
  const replicas = /^\d+$/.test(typed.value) ? Number(typed.value) : undefined;
  /** Undefined until the user confirms. */
  const progress = useSignal<readonly Progress[] | undefined>(undefined);
  const stop = useRef(new AbortController());
  useEffect(() => () => stop.current.abort(), []);
  const canStart = name !== "scale" || replicas !== undefined;
  const start = async (): Promise<void> => {
    const { signal } = stop.current;
    const onProgress = (all: readonly Progress[]): void => {
      progress.value = all;
    };
    await performAction({ action: name, replicas }, places, { signal, onProgress });
    // The page itself shows the result for one object.
    const [only, ...others] = progress.value ?? [];
    const isShown =
      only?.kind === "done" && others.length === 0 && name !== "run" && name !== "drain";
    if (isShown && !signal.aborted) onClose(true);
  };
  const close = (): void => onClose(progress.value !== undefined);
  const isRunning = progress.value?.some(({ kind }) => kind === "waiting");
  const actions = (
    <>
      <Button onClick={close}>{progress.value ? (isRunning ? "Stop" : "Done") : "Cancel"}</Button>
      {!progress.value && (
        <Button
          variant={isDangerous ? "danger" : "primary"}
          disabled={!canStart}
          onClick={() => void start()}
        >
          {title}
        </Button>
      )}
    </>
  );
  // The subject follows the verb: `Run report now`.
  const subject = places.length === 1 ? places[0]?.name : formatCount(places.length, "object");
  return (
    <Dialog
      title={title.replace(/^\S+/, (verb) => `${verb} ${subject}`)}
      onClose={close}
      actions={actions}
      isWide={name === "drain" || name === "scale"}
    >
      {!progress.value && name === "scale" && (
        <label class="dialog-field">
          Replicas
          <input
            type="number"
            min={0}
            value={typed.value}
            onInput={({ currentTarget }) => (typed.value = currentTarget.value)}
            onKeyDown={({ key }) => key === "Enter" && canStart && void start()}
          />
        </label>
      )}
      {!progress.value && <p class="dim">{EFFECTS[name]}</p>}
      {(progress.value || places.length > 1) && (
        <ActionResults places={places} progress={progress.value} onLeave={close} />
      )}
      {!progress.value && canStart && (name === "scale" || name === "drain") && (
        <ActionPlan key={replicas} request={{ action: name, places, replicas }} />
      )}
    </Dialog>
  );
}
