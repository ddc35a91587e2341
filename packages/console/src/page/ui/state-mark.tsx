import type { ComponentChildren, JSX } from "preact";
import type { Health } from "../../protocol/table.ts";

const DISC = "M7 1a6 6 0 1 0 0 12A6 6 0 1 0 7 1z";
const RING = `${DISC}m0 1.5a4.5 4.5 0 1 1 0 9a4.5 4.5 0 1 1 0-9z`;

/** Each state has its own shape, for people who cannot tell the colours apart. */
const MARKS: Readonly<Record<Health, { readonly label: string; readonly path: string }>> = {
  healthy: { label: "Healthy", path: "M7 3a4 4 0 1 0 0 8a4 4 0 1 0 0-8z" },
  progressing: { label: "Progressing", path: `${RING}M7 4a3 3 0 0 1 0 6z` },
  failing: {
    label: "Failing",
    path: "M6 1.6a1.15 1.15 0 0 1 2 0l5.4 9.5a1.15 1.15 0 0 1-1 1.7H1.6a1.15 1.15 0 0 1-1-1.7zM6.3 4.8v3.8h1.4V4.8zm0 4.8V11h1.4V9.6z",
  },
  completed: {
    label: "Completed",
    path: `${DISC}M3.7 7.2l2.4 2.4l4.2-4.2l-1-1l-3.2 3.2l-1.4-1.4z`,
  },
  suspended: { label: "Suspended", path: "M3.5 2.5H6v9H3.5zM8 2.5h2.5v9H8z" },
};

/** The state of an object as a coloured shape. Without a state, it leaves a gap of that size. */
export function StateMark({ state }: { readonly state: Health | undefined }): JSX.Element {
  if (state === undefined) return <span class="state-mark" />;
  const { label, path } = MARKS[state];
  return (
    <svg class={`state-mark ${state}`} viewBox="0 0 14 14" role="img" aria-label={label}>
      <path fill-rule="evenodd" d={path} />
    </svg>
  );
}

interface StateBadgeProps {
  readonly state: Health;
  /** Default: the name of the state. */
  readonly children?: ComponentChildren;
}

/** The mark with a word, on a tinted surface. */
export function StateBadge({ state, children }: StateBadgeProps): JSX.Element {
  return (
    <span class={`badge ${state}`}>
      <StateMark state={state} />
      {children ?? <span aria-hidden="true">{MARKS[state].label}</span>}
    </span>
  );
}
