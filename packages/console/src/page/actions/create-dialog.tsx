/** Creates objects from YAML: first shows the plan, and then applies the documents. */
import { signal, useSignal } from "@preact/signals";
import type { JSX } from "preact";
import type { CreatedObject, CreateResult } from "../../protocol/actions.ts";
import { ErrorNote } from "../error-note.tsx";
import { EditorField } from "../editor/editor-field.tsx";
import { FieldChanges, OutcomeSummary } from "../explanation/outcome-summary.tsx";
import { tabLink } from "../tab-link.ts";
import { route } from "../route.ts";
import { call } from "../session.ts";
import { Button } from "../ui/button.tsx";
import { Dialog } from "../ui/dialog.tsx";
import { StateMark } from "../ui/state-mark.tsx";
import { useWork } from "../use-work.ts";
import { listFieldsOfDocument } from "./list-fields-of-document.ts";

interface CreateDialogProps {
  readonly onClose: (hasChanged: boolean) => void;
}

type Step =
  | { readonly kind: "editing" }
  | { readonly kind: "planned" | "applied"; readonly result: CreateResult };

/** The text survives a dialog that was closed by accident. */
const draft = signal("");

export function CreateDialog({ onClose }: CreateDialogProps): JSX.Element {
  const { object, settings } = route.peek();
  const namespace = useSignal(object?.namespace ?? settings["namespace"] ?? "");
  const step = useSignal<Step>({ kind: "editing" });
  const { isBusy, error, run } = useWork();
  const send = (isPlan: boolean): void =>
    run(async () => {
      const [yaml, target] = [draft.value, namespace.value];
      const result = await call("create", { yaml, namespace: target, isPlan });
      // A plan is valid only for the input that it was made for.
      if (isPlan && (yaml !== draft.value || target !== namespace.value)) return;
      step.value = { kind: isPlan ? "planned" : "applied", result };
      if (!isPlan && !hasFailure(result)) draft.value = "";
    });
  const current = step.value;
  const close = (): void => onClose(current.kind === "applied");
  const canApply =
    current.kind === "planned" && current.result.outcome && !hasFailure(current.result);
  const wouldBreak = current.kind === "planned" && current.result.outcome?.breaks[0] !== undefined;
  const actions = (
    <>
      <Button
        onClick={current.kind === "planned" ? () => (step.value = { kind: "editing" }) : close}
      >
        {{ editing: "Cancel", planned: "Back", applied: "Done" }[current.kind]}
      </Button>
      {current.kind !== "applied" && (
        <Button
          variant={wouldBreak ? "danger" : "primary"}
          disabled={isBusy || (current.kind === "editing" ? draft.value.trim() === "" : !canApply)}
          onClick={() => send(current.kind === "editing")}
        >
          {current.kind === "editing" ? "Show the plan" : "Apply"}
        </Button>
      )}
    </>
  );
  return (
    <Dialog title="Create from YAML" isWide onClose={close} actions={actions}>
      {current.kind === "editing" ? (
        <>
          <EditorField
            text={draft.peek()}
            placeholder="Paste objects, separated by ---"
            onChange={(text) => (draft.value = text)}
            listFields={listFieldsOfDocument}
          />
          <label class="dialog-field">
            Namespace of objects that name none
            <input
              placeholder="as in the kubeconfig"
              value={namespace.value}
              onInput={({ currentTarget }) => (namespace.value = currentTarget.value.trim())}
            />
          </label>
        </>
      ) : (
        <>
          <ul class="results" tabIndex={0} aria-label="Objects">
            {current.result.objects.map((one, index) => (
              <Result
                key={index}
                object={one}
                isPlan={current.kind === "planned"}
                onLeave={close}
              />
            ))}
          </ul>
          {current.result.outcome && <OutcomeSummary outcome={current.result.outcome} />}
        </>
      )}
      <ErrorNote error={error} />
    </Dialog>
  );
}

function hasFailure({ objects }: CreateResult): boolean {
  return objects.some(({ outcome }) => outcome === "failed");
}

interface ResultProps {
  readonly object: CreatedObject;
  readonly isPlan: boolean;
  readonly onLeave: () => void;
}

function Result({ object, isPlan, onLeave }: ResultProps): JSX.Element {
  if (object.outcome === "failed") {
    return (
      <li>
        <StateMark state="failing" />
        <div>
          <strong>{object.about}</strong> {object.message}
        </div>
      </li>
    );
  }
  const { about, place, outcome, changes } = object;
  return (
    <li>
      <StateMark state="healthy" />
      <div>
        <strong>
          {isPlan ? (
            about
          ) : (
            <a href={tabLink(place)} onClick={onLeave}>
              {about}
            </a>
          )}
        </strong>{" "}
        {isPlan ? "would be" : "is"} {outcome}
        {place.namespace !== undefined && <span class="dim"> in {place.namespace}</span>}
        <FieldChanges changes={changes} />
      </div>
    </li>
  );
}
