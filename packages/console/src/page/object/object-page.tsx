/** The page of one object: the reason for its state, related objects, events and YAML. */
import { useSignal } from "@preact/signals";
import type { JSX } from "preact";
import { useEffect } from "preact/hooks";
import type { ObjectLocation } from "../../protocol/objects.js";
import { ErrorNote } from "../error-note.js";
import { LogSection } from "../logs/log-section.js";
import { past } from "../past.js";
import { PortSection } from "../ports/port-section.js";
import { tableLink } from "../route.js";
import { openSubscription } from "../stream.js";
import { ActionButtons } from "./action-buttons.js";
import { ChangeSection, DeletionNote } from "./change-section.js";
import { EventList } from "./event-list.js";
import { Explanation } from "./explanation.js";
import { NodeSection } from "./node-section.js";
import { OwnerTree } from "./owner-tree.js";
import { TerminalSection } from "./terminal-section.js";
import { YamlSection } from "./yaml-section.js";

interface ObjectPageProps {
  readonly place: ObjectLocation;
  /** Name of its type: `Deployments`. */
  readonly typeTitle: string;
}

type ObjectState =
  | { readonly kind: "loading" }
  | { readonly kind: "found"; readonly yaml: string; readonly isHidden: boolean }
  | { readonly kind: "gone" }
  | { readonly kind: "failed"; readonly message: string };

export function ObjectPage({ place, typeTitle }: ObjectPageProps): JSX.Element {
  const state = useSignal<ObjectState>({ kind: "loading" });
  const isRevealed = useSignal(false);
  const revealsSecrets = isRevealed.value;
  useEffect(() => {
    const isHidden = place.type === "secrets" && !revealsSecrets;
    const part = openSubscription(
      (id) => ({ kind: "object", id, at: past.value?.revision, place, revealsSecrets }),
      (update) => {
        if (update.kind === "failed") state.value = { kind: "failed", message: update.message };
        if (update.kind !== "object") return;
        const { yaml } = update;
        state.value = yaml === undefined ? { kind: "gone" } : { kind: "found", yaml, isHidden };
      },
    );
    return () => part.close();
  }, [revealsSecrets]);
  const { value } = state;
  return (
    <article class="object">
      <nav aria-label="Place">
        <a href={tableLink(place.type)}>{typeTitle}</a>
        {place.namespace !== undefined && (
          <>
            {" in "}
            <a href={tableLink(place.type, { namespace: place.namespace })}>{place.namespace}</a>
          </>
        )}
      </nav>
      <h1>{place.name}</h1>
      {value.kind === "gone" && !past.value && <DeletionNote place={place} />}
      {value.kind === "gone" && past.value && <p role="status">This object did not exist then.</p>}
      {value.kind === "failed" && <ErrorNote error={value.message} />}
      {value.kind === "found" && (
        <>
          <Explanation place={place} version={value.yaml} />
          {!past.value && <ActionButtons place={place} version={value.yaml} />}
          {!past.value && place.type === "nodes" && (
            <NodeSection place={place} version={value.yaml} />
          )}
          {!past.value && <LogSection place={place} />}
          {!past.value && <PortSection place={place} />}
          {!past.value && <TerminalSection place={place} version={value.yaml} />}
          {!past.value && <ChangeSection place={place} version={value.yaml} />}
          <OwnerTree place={place} version={value.yaml} />
          <EventList place={place} version={value.yaml} />
          <YamlSection
            place={place}
            yaml={value.yaml}
            onReveal={value.isHidden ? () => (isRevealed.value = true) : undefined}
          />
        </>
      )}
    </article>
  );
}
