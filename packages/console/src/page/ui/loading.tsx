import type { JSX } from "preact";
import { ErrorNote } from "../error-note.tsx";

interface LoadingProps {
  readonly lines?: number;
  readonly error?: unknown;
}

/** Grey lines in the place of content that has not arrived yet, or the reason why it cannot. */
export function Loading({ lines = 3, error }: LoadingProps): JSX.Element {
  if (error !== undefined) return <ErrorNote error={error} />;
  return (
    <div class="loading" role="progressbar" aria-label="Loading" aria-busy="true">
      {Array.from({ length: lines }, (_, index) => (
        <i key={index} />
      ))}
    </div>
  );
}
