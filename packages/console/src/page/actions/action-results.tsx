import type { JSX } from "preact";
import type { ObjectLocation } from "../../protocol/objects.ts";
import { tabLink } from "../tab-link.ts";
import { StateMark } from "../ui/state-mark.tsx";
import type { Progress } from "./perform-action.ts";

interface ActionResultsProps {
  readonly places: readonly ObjectLocation[];
  /** Undefined before the action has begun. */
  readonly progress: readonly Progress[] | undefined;
  /** Called when the user follows a link. */
  readonly onLeave: () => void;
}

const STATES = { waiting: "progressing", done: "healthy", failed: "failing" } as const;

/** Lists the objects of an action, each with its result. */
export function ActionResults({ places, progress, onLeave }: ActionResultsProps): JSX.Element {
  return (
    <ul class="results" aria-live="polite" tabIndex={0} aria-label="Objects">
      {places.map(({ namespace, name }, index) => {
        const { kind, text, created, waiting } = progress?.[index] ?? {};
        return (
          <li key={index}>
            {kind && <StateMark state={STATES[kind]} />}
            <div>
              {namespace !== undefined && <span class="dim">{namespace}/</span>}
              <strong>{name}</strong>
              {kind === "failed" ? ": " : " "}
              {text}{" "}
              {created && (
                <a href={tabLink(created)} onClick={onLeave}>
                  {created.name}
                </a>
              )}
              {waiting?.map((line) => (
                <p key={line} class="dim">
                  {line}
                </p>
              ))}
            </div>
          </li>
        );
      })}
    </ul>
  );
}
