/** Lists the changes of an object with their authors, and offers to undo them. */
import type { JSX } from "preact";
import type { ObjectLocation } from "../../protocol/objects.js";
import type { ChangeMark } from "../../protocol/timeline.js";
import { ErrorNote } from "../error-note.js";
import { MarkList } from "../timeline/mark-list.js";
import { timeText } from "../timeline/mark-text.js";
import { UndoButton } from "../timeline/undo-button.js";
import { useCall } from "../use-call.js";
import type { SectionProps } from "./explanation.js";

/** Number of recent changes to show. */
const SHOWN = 20;

/** Omitted for objects that only components of the cluster have changed, such as most pods. */
export function ChangeSection({ place, version }: SectionProps): JSX.Element | null {
  const { output = [], error } = useCall("changes", place, version).value;
  const isByPerson = output.some(({ author }) => !author.startsWith("system:"));
  if (!isByPerson && error === undefined) return null;
  return (
    <section aria-labelledby="changes">
      <h2 id="changes">Changes</h2>
      <ErrorNote error={error} />
      <MarkList row={place} marks={output.slice(0, SHOWN)} onUndo={() => undefined} />
      {output.length > SHOWN && <p>{output.length - SHOWN} earlier changes are not shown.</p>}
    </section>
  );
}

/** Shows who deleted a missing object, and how to restore it. */
export function DeletionNote({ place }: { readonly place: ObjectLocation }): JSX.Element {
  const { output } = useCall("changes", place, "").value;
  const [last] = output ?? [];
  if (last?.what !== "deleted") {
    return <p role="status">This object does not exist, or was deleted.</p>;
  }
  return (
    <section aria-label="Deletion">
      <p role="status">
        {place.name} {deletionText(last)}.
      </p>
      <UndoButton place={place} revision={last.revision} name="Bring it back" />
    </section>
  );
}

export function deletionText({ author, atMs }: Pick<ChangeMark, "author" | "atMs">): string {
  return `was deleted by ${author} at ${timeText(atMs)}`;
}
