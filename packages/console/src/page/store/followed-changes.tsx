/** The latest changes in a range of the store, as they happen. */
import { useSignal } from "@preact/signals";
import type { JSX } from "preact";
import { useEffect } from "preact/hooks";
import type { KeyEvent, KeyRange } from "../../protocol/store.ts";
import { ErrorNote } from "../error-note.tsx";
import { STORE, tableLink } from "../route.ts";
import { openSubscription } from "../stream.ts";
import { sizeText } from "./size-text.ts";

const MAX_EVENTS = 200;

interface FollowedChangesProps {
  readonly range: KeyRange;
  readonly onChange: () => void;
}

export function FollowedChanges({ range, onChange }: FollowedChangesProps): JSX.Element {
  /** Latest first. */
  const events = useSignal<readonly KeyEvent[]>([]);
  const count = useSignal(0);
  const error = useSignal<unknown>(undefined);
  useEffect(() => {
    const part = openSubscription(
      (id) => ({ kind: "keys", id, range }),
      (update) => {
        if (update.kind === "failed") error.value = update.message;
        if (update.kind !== "keys") return;
        events.value = [...update.events.toReversed(), ...events.value].slice(0, MAX_EVENTS);
        count.value += update.events.length + update.omitted;
        onChange();
      },
    );
    return () => part.close();
  }, []);
  return (
    <div class="followed-keys">
      <ErrorNote error={error.value} />
      <p role="status">
        {count.value === 0 ? "Live: no change so far." : `Live: ${count.value} changes.`}
      </p>
      {count.value > 0 && (
        <ul class="key-changes" tabIndex={0} aria-label="Changes, latest first">
          {events.value.map(({ revision, key, what, sizeBytes }) => (
            <li key={`${revision} ${key}`}>
              <span>{revision}</span> {what} <a href={tableLink(STORE, { key })}>{key}</a>{" "}
              {what !== "deleted" && <span>{sizeText(sizeBytes)}</span>}
            </li>
          ))}
        </ul>
      )}
    </div>
  );
}
