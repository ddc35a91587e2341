/** The latest changes in a range of the store, as they happen. */
import { formatCount } from "@sagong/base";
import type { JSX } from "preact";
import type { KeyRange } from "../../protocol/store.ts";
import { STORE, tableLink } from "../route.ts";
import { Loading } from "../ui/loading.tsx";
import { pageAge } from "../use-data.ts";
import { sizeText } from "./size-text.ts";
import { useKeyChanges } from "./use-key-changes.ts";

export function FollowedChanges({ range }: { readonly range: KeyRange }): JSX.Element {
  const { output, error } = useKeyChanges(range);
  if (!output) return <Loading lines={1} error={error} />;
  const { events, count, hasGap } = output;
  return (
    <div class="followed-keys">
      <p role="status">
        {pageAge.value.kind === "current" ? "Live" : "Interrupted"}:{" "}
        {count === 0 ? "no change so far." : `${formatCount(count, "change")}.`}
        {hasGap && " Some may be missing: the store was compacted during an interruption."}
      </p>
      {count > 0 && (
        <ul class="key-changes" tabIndex={0} aria-label="Changes, latest first">
          {events.map(({ revision, key, what, sizeBytes }) => (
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
