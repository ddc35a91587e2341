/** Lists objects that users have deleted, and offers to restore them. */
import type { JSX } from "preact";
import { ErrorNote } from "../error-note.tsx";
import { deletionText } from "../object/change-section.tsx";
import { objectLink } from "../route.ts";
import { UndoButton } from "../actions/undo-button.tsx";
import { Card } from "../ui/card.tsx";
import { useCall } from "../use-call.ts";

interface DeletedObjectsProps {
  /** Default: all namespaces. */
  readonly namespace: string | undefined;
}

export function DeletedObjects({ namespace: chosen }: DeletedObjectsProps): JSX.Element | null {
  const { output = [], error } = useCall("deleted", {});
  const shown = output.filter(
    ({ namespace, name }) => chosen === undefined || (namespace ?? name) === chosen,
  );
  if (shown.length === 0 && error === undefined) return null;
  return (
    <Card title="Deleted" isFlush>
      <ErrorNote error={error} />
      <ul class="overview-list">
        {shown.map((object) => {
          const { type, kind, namespace, name, revision } = object;
          return (
            <li key={`${type}/${namespace ?? ""}/${name}`}>
              <span class="sentence">
                {kind} <a href={objectLink(type, namespace, name)}>{name}</a>
                {namespace !== undefined && ` in ${namespace}`}{" "}
                <span class="dim">{deletionText(object)}</span>
              </span>
              <UndoButton place={object} revision={revision} name="Bring it back" />
            </li>
          );
        })}
      </ul>
    </Card>
  );
}
