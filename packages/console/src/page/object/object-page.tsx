/** The page of one object: its state and actions, and tabs with the details. */
import { useSignal } from "@preact/signals";
import { withAnswer } from "@sagong/insight/state";
import type { JSX } from "preact";
import { useEffect } from "preact/hooks";
import type { ObjectLocation, ObjectView } from "../../protocol/objects.ts";
import { ErrorNote } from "../error-note.tsx";
import { LogSection } from "../logs/log-section.tsx";
import { Loading } from "../ui/loading.tsx";
import { unsavedEditors } from "../unsaved-text.ts";
import { refreshPage, useCall } from "../use-call.ts";
import { useData } from "../use-data.ts";
import { UndoButton } from "../actions/undo-button.tsx";
import { DeletionNote } from "./change-section.tsx";
import { Explanation } from "../explanation/explanation.tsx";
import { ObjectHeader } from "./object-header.tsx";
import { ObjectTabs } from "./object-tabs.tsx";

interface ObjectPageProps {
  readonly place: ObjectLocation;
  /** Name of its type: `Deployments`. */
  readonly typeTitle: string;
}

interface FoundObject {
  readonly yaml: string;
  readonly view: ObjectView;
  /** Whether it is a secret whose values were not sent. */
  readonly isHidden: boolean;
}

interface LoadedObject {
  /** The latest state that the page has seen. */
  readonly found: FoundObject | undefined;
  readonly isGone: boolean;
}

export function ObjectPage({ place, typeTitle }: ObjectPageProps): JSX.Element {
  const isRevealed = useSignal(false);
  const revealsSecrets = isRevealed.value;
  const isHidden = place.type === "secrets" && !revealsSecrets;
  const { output, error } = useData<"object", LoadedObject>({
    kind: "object",
    key: String(revealsSecrets),
    request: () => ({ place, revealsSecrets }),
    take: (update, known) => ({
      found: update ? { ...update, isHidden } : known?.found,
      isGone: !update,
    }),
  });
  if (output?.found && (!output.isGone || unsavedEditors.value > 0)) {
    const reveal = (isShown: boolean): void => {
      isRevealed.value = isShown;
    };
    return (
      <FoundPage {...{ place, typeTitle }} {...output} found={output.found} onReveal={reveal} />
    );
  }
  return (
    <article class="page-body object-page" aria-busy={!output && error === undefined}>
      <ObjectHeader place={place} typeTitle={typeTitle} />
      <div class="page-content">
        {!output && <Loading lines={4} error={error} />}
        {output && <DeletionNote place={place} />}
        {output && place.type === "pods" && <LogSection place={place} />}
      </div>
    </article>
  );
}

interface FoundPageProps extends ObjectPageProps {
  readonly found: FoundObject;
  /** Whether the page stays only for its typed text. */
  readonly isGone: boolean;
  readonly onReveal: (isShown: boolean) => void;
}

function FoundPage({ place, typeTitle, found, isGone, onReveal }: FoundPageProps): JSX.Element {
  const { yaml, view, isHidden } = found;
  useEffect(refreshPage, [yaml]);
  const { output, error } = useCall("why", place);
  const state = isGone ? undefined : withAnswer(view.state, output?.answer);
  return (
    <article class="page-body object-page" aria-busy={!output && error === undefined}>
      <ObjectHeader place={place} typeTitle={typeTitle} view={view} state={state} />
      <div class="page-content">
        <ErrorNote
          error={isGone ? `${place.name} was deleted. Copy your text before you leave.` : undefined}
        />
        <ObjectTabs
          {...{ place, yaml, view, isHidden, onReveal }}
          hasProblem={output?.answer.isWell === false}
        >
          <ErrorNote error={error} />
          <Explanation
            explanation={output}
            place={place}
            state={state}
            offerUndo={(change) => <UndoButton place={change} revision={change.revision} />}
          />
        </ObjectTabs>
      </div>
    </article>
  );
}
