import type { JSX } from "preact";
import { useLayoutEffect } from "preact/hooks";
import { Icon } from "../ui/icon.tsx";
import type { Choice } from "./choices.ts";

interface ChoiceListProps {
  readonly choices: readonly Choice[];
  /** Index of the choice that Enter takes. */
  readonly current: number;
  readonly onPoint: (index: number) => void;
  readonly onChoose: (choice: Choice) => void;
}

export function choiceId(index: number): string {
  return `choice-${index}`;
}

export function ChoiceList({ choices, current, onPoint, onChoose }: ChoiceListProps): JSX.Element {
  useLayoutEffect(() => {
    document.getElementById(choiceId(current))?.scrollIntoView({ block: "nearest" });
  }, [current]);
  const sections = [...new Set(choices.map(({ section }) => section))];
  return (
    <div
      id="choices"
      class="choices"
      role="listbox"
      aria-label="Results"
      hidden={choices.length === 0}
      onMouseDown={(event) => event.preventDefault()}
    >
      {sections.map((section) => (
        <div key={section} role="group" aria-label={section}>
          <p aria-hidden="true">{section}</p>
          {choices.map(
            (choice, index) =>
              choice.section === section && (
                <div
                  key={index}
                  id={choiceId(index)}
                  role="option"
                  aria-selected={index === current}
                  onMouseMove={() => onPoint(index)}
                  onClick={() => onChoose(choice)}
                >
                  <Icon of={choice.icon} />
                  <strong>{choice.title}</strong> <span>{choice.detail}</span>{" "}
                  <small>{choice.note}</small>
                </div>
              ),
          )}
        </div>
      ))}
    </div>
  );
}
