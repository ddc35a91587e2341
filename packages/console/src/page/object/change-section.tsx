/** Lists the changes of an object with their authors, and offers to undo them. */
import { History, SearchX, Trash2 } from "lucide-preact";
import type { JSX } from "preact";
import type { ObjectLocation } from "../../protocol/objects.ts";
import type { ChangeMark } from "../../protocol/timeline.ts";
import { past } from "../past.ts";
import { tableLink } from "../route.ts";
import { MarkList } from "../timeline/mark-list.tsx";
import { UndoButton } from "../actions/undo-button.tsx";
import { LinkButton } from "../ui/button.tsx";
import { Card } from "../ui/card.tsx";
import { EmptyState } from "../ui/empty-state.tsx";
import { Loading } from "../ui/loading.tsx";
import { clockText } from "../ui/time.tsx";
import { useCall } from "../use-call.ts";

/** Number of recent changes to show. */
const SHOWN = 50;
/** Number of recent changes whose fields are shown at once. */
const EXPANDED = 3;

export function ChangeSection({ place }: { readonly place: ObjectLocation }): JSX.Element {
  const { output, error } = useCall("changes", place);
  if (!output) return <Loading error={error} />;
  if (output.length === 0) {
    return (
      <EmptyState icon={History} title="No changes are recorded">
        Each change appears here with its author, and can be undone. This needs the history of
        Sagong's API server.
      </EmptyState>
    );
  }
  const note = output.length > SHOWN && <span class="badge">{`${SHOWN} of ${output.length}`}</span>;
  return (
    <Card title="Changes" actions={note} isFlush>
      <MarkList row={place} marks={output.slice(0, SHOWN)} expanded={EXPANDED} />
    </Card>
  );
}

/** Shows who deleted a missing object, and how to restore it. */
export function DeletionNote({ place }: { readonly place: ObjectLocation }): JSX.Element {
  const { output } = useCall("changes", place);
  const [last] = output ?? [];
  if (past.value) return <EmptyState icon={SearchX} title="This object did not exist then." />;
  if (last?.what !== "deleted") {
    const list = tableLink(place.type, { namespace: place.namespace ?? "" });
    return (
      <EmptyState
        icon={SearchX}
        title="This object does not exist, or was deleted."
        actions={<LinkButton href={list}>Show the others of its type</LinkButton>}
      />
    );
  }
  return (
    <EmptyState
      icon={Trash2}
      title={`${place.name} ${deletionText(last)}.`}
      actions={<UndoButton place={place} revision={last.revision} name="Bring it back" />}
    />
  );
}

export function deletionText({ author, atMs }: Pick<ChangeMark, "author" | "atMs">): string {
  return `was deleted by ${author} at ${clockText(atMs)}`;
}
