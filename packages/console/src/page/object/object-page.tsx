/** The page of one object: its state and actions, and tabs with the details. */
import { useSignal } from "@preact/signals";
import { withAnswer } from "@sagong/insight/state";
import type { JSX } from "preact";
import { useEffect } from "preact/hooks";
import type { ObjectLocation, ObjectView } from "../../protocol/objects.ts";
import { tick } from "../clock.ts";
import { ErrorNote } from "../error-note.tsx";
import { LogSection } from "../logs/log-section.tsx";
import { past } from "../past.ts";
import { openSubscription } from "../stream.ts";
import { Loading } from "../ui/loading.tsx";
import { useCall } from "../use-call.ts";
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
  readonly kind: "found";
  readonly yaml: string;
  readonly view: ObjectView;
  /** Whether it is a secret whose values were not sent. */
  readonly isHidden: boolean;
}

type LoadedObject =
  | FoundObject
  | { readonly kind: "loading" | "gone" }
  | { readonly kind: "failed"; readonly message: string };

/** Interval for reading related objects again. They can change while the object does not. */
const REFRESH_MS = 15_000;

export function ObjectPage({ place, typeTitle }: ObjectPageProps): JSX.Element {
  const loaded = useSignal<LoadedObject>({ kind: "loading" });
  const isRevealed = useSignal(false);
  const revealsSecrets = isRevealed.value;
  useEffect(() => {
    const isHidden = place.type === "secrets" && !revealsSecrets;
    const part = openSubscription(
      (id) => ({ kind: "object", id, at: past.value?.revision, place, revealsSecrets }),
      (update) => {
        if (update.kind === "failed") loaded.value = { kind: "failed", message: update.message };
        if (update.kind !== "object") return;
        const { yaml, view } = update;
        loaded.value = yaml && view ? { kind: "found", yaml, view, isHidden } : { kind: "gone" };
      },
    );
    return () => part.close();
  }, [revealsSecrets]);
  const { value } = loaded;
  if (value.kind === "found") {
    const reveal = (isShown: boolean): void => {
      isRevealed.value = isShown;
    };
    return <FoundPage place={place} typeTitle={typeTitle} found={value} onReveal={reveal} />;
  }
  return (
    <article class="page-body object-page" aria-busy={value.kind === "loading"}>
      <ObjectHeader place={place} typeTitle={typeTitle} />
      <div class="page-content">
        {value.kind === "loading" && <Loading lines={4} />}
        {value.kind === "gone" && <DeletionNote place={place} />}
        {value.kind === "gone" && place.type === "pods" && <LogSection place={place} />}
        {value.kind === "failed" && <ErrorNote error={value.message} />}
      </div>
    </article>
  );
}

interface FoundPageProps extends ObjectPageProps {
  readonly found: FoundObject;
  readonly onReveal: (isShown: boolean) => void;
}

function FoundPage({ place, typeTitle, found, onReveal }: FoundPageProps): JSX.Element {
  const { yaml, view, isHidden } = found;
  /** Grows with time, and with each undo on this page. */
  const round = useSignal(0);
  useEffect(() => {
    let lastMs = tick.peek();
    return tick.subscribe((nowMs) => {
      if (past.peek() || document.hidden || nowMs - lastMs < REFRESH_MS) return;
      lastMs = nowMs;
      round.value = round.peek() + 1;
    });
  }, []);
  const version = `${round.value} ${yaml}`;
  const { output, error } = useCall("why", place, version).value;
  const state = withAnswer(view.state, output?.answer);
  return (
    <article class="page-body object-page" aria-busy={!output && error === undefined}>
      <ObjectHeader place={place} typeTitle={typeTitle} view={view} state={state} />
      <div class="page-content">
        <ObjectTabs
          {...{ place, version, yaml, view, isHidden, onReveal }}
          hasProblem={output?.answer.isWell === false}
        >
          <ErrorNote error={error} />
          <Explanation
            explanation={output}
            place={place}
            state={state}
            onUndo={() => round.value++}
          />
        </ObjectTabs>
      </div>
    </article>
  );
}
