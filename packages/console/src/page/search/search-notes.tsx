import { formatCount } from "@sagong/base";
import type { JSX } from "preact";
import type { SearchResult } from "../../protocol/search.ts";
import { ErrorNote } from "../error-note.tsx";

export interface FoundObjects extends SearchResult {
  /** False while the objects still belong to an earlier query. */
  readonly isCurrent: boolean;
  readonly error: string | undefined;
}

interface SearchNotesProps {
  readonly found: FoundObjects;
  readonly text: string;
  readonly isEmpty: boolean;
  readonly needsName: boolean;
}

/** The end of the search dialog: why there are no results, what was not searched, and the keys. */
export function SearchNotes({ found, text, isEmpty, needsName }: SearchNotesProps): JSX.Element {
  const { isLoading, isCurrent, gaps, error } = found;
  const nothing = isLoading || !isCurrent ? "Searching …" : `Nothing matches “${text.trim()}”.`;
  return (
    <>
      <ErrorNote error={error} />
      {isEmpty && error === undefined && (
        <p class="search-empty" role="status">
          {needsName ? "Type the name of an object." : nothing}
        </p>
      )}
      {gaps.length > 0 && (
        <details class="search-gaps">
          <summary>{formatCount(gaps.length, "type")} not fully searched</summary>
          <p tabIndex={0}>{gaps.join("; ")}</p>
        </details>
      )}
      <div class="search-keys">
        <span>
          <kbd>↑</kbd> <kbd>↓</kbd> move
        </span>
        <span>
          <kbd>Enter</kbd> choose
        </span>
        <span>
          <kbd>Esc</kbd> close
        </span>
        {isLoading && !isEmpty && text !== "" && !needsName && <span>Still reading names …</span>}
      </div>
    </>
  );
}
