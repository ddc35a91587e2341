/** The reason for an object's state, with its causes and with advice. */
import { type Answer, firstCause } from "@sagong/insight/why";
import { Hourglass, Lightbulb, TriangleAlert } from "lucide-preact";
import type { JSX } from "preact";
import type { Explanation as ExplanationData, ObjectLocation } from "../../protocol/objects.ts";
import type { Health } from "../../protocol/table.ts";
import { Card } from "../ui/card.tsx";
import { Icon } from "../ui/icon.tsx";
import { StateMark } from "../ui/state-mark.tsx";
import { CopyButton } from "./copy-button.tsx";
import { tabLink } from "../tab-link.ts";

interface ExplanationProps {
  /** Undefined until the answer arrives. */
  readonly explanation: ExplanationData | undefined;
  readonly place: ObjectLocation;
  readonly state: Health | undefined;
  readonly offerUndo: (change: NonNullable<Answer["change"]>) => JSX.Element;
}

export function Explanation({
  explanation,
  place,
  state,
  offerUndo,
}: ExplanationProps): JSX.Element {
  if (!explanation) return <div class="explanation-line" />;
  const { answer, places, help, unseen } = explanation;
  const unchecked = answer.unchecked ?? unseen;
  const isFailing = state === "failing";
  const root = firstCause(answer);
  const content = (
    <>
      <ul class="causes">
        <Cause
          answer={answer}
          places={places}
          current={place}
          offerUndo={offerUndo}
          state={state}
          root={root === answer || !isFailing ? undefined : root}
        />
      </ul>
      {help.length > 0 && <HelpList lines={help} places={places} />}
      {unchecked.length > 0 && <p class="unchecked">Not checked: {unchecked.join("; ")}</p>}
    </>
  );
  if (answer.isWell) {
    return (
      <section class="explanation-line" aria-label="State">
        {content}
      </section>
    );
  }
  return (
    <section aria-label="State">
      <Card
        class="explanation"
        title={isFailing ? "Why it is failing" : "Why it is not ready"}
        icon={isFailing ? TriangleAlert : Hourglass}
        tone={isFailing ? "bad" : undefined}
      >
        {content}
      </Card>
    </section>
  );
}

interface HelpListProps {
  readonly lines: readonly string[];
  readonly places: Readonly<Record<string, ObjectLocation>>;
}

const QUESTION = /^sagong why (\S+)/;
/** A command, and the words about it that may follow. */
const COMMAND = /^((?:sagong|kubectl) .*?)((?:, | \(|; | shows | lists | says ).*)?$/;

/** Advice to examine another object becomes a link to that object's page. */
function HelpList({ lines, places }: HelpListProps): JSX.Element {
  const advice = (line: string): JSX.Element => {
    const name = QUESTION.exec(line)?.[1] ?? "";
    const place = places[name];
    if (place) return <a href={tabLink(place)}>Look at {name}</a>;
    const [, command, rest] = COMMAND.exec(line) ?? [];
    if (command === undefined) return <>{line}</>;
    // Quoted text may contain anything, so its end is not known.
    if (/["']/.test(command)) return <code>{line}</code>;
    return (
      <>
        <code>{command}</code>
        {rest} <CopyButton text={command} name="the command" />
      </>
    );
  };
  return (
    <div class="advice">
      <strong>
        <Icon of={Lightbulb} /> What helps
      </strong>
      <ul>
        {lines.map((line) => (
          <li key={line}>{advice(line)}</li>
        ))}
      </ul>
    </div>
  );
}

interface CauseProps {
  readonly answer: Answer;
  /** Objects to link to, keyed by their display text. Default: none. */
  readonly places?: Readonly<Record<string, ObjectLocation>>;
  /** The object that this page shows. It is not linked. */
  readonly current?: ObjectLocation;
  /** Default: changes cannot be undone here. */
  readonly offerUndo?: ExplanationProps["offerUndo"];
  /** The state of the outermost object. Its problems get the same mark. */
  readonly state?: Health | undefined;
  /** The cause to point out. */
  readonly root?: Answer | undefined;
}

/** An answer and its causes. Also used for the results of predictions. */
export function Cause({ answer, ...context }: CauseProps): JSX.Element {
  const { places, current, offerUndo, state, root } = context;
  const {
    about,
    alike = [],
    isWell,
    isGuess,
    text,
    field,
    evidence = [],
    causes = [],
    change,
  } = answer;
  const place = places && (answer.subject ?? places[about]);
  const isCurrent = place?.type === current?.type && place?.name === current?.name;
  const isCalm = state === "completed" || state === "suspended";
  const wellState = isCurrent && isCalm ? state : "healthy";
  const mark = isWell ? wellState : state === "progressing" ? state : "failing";
  return (
    <li class={answer === root ? "root" : undefined}>
      <StateMark state={mark} />
      <p>
        <strong>{place && !isCurrent ? <a href={tabLink(place)}>{about}</a> : about}</strong>
        {alike.length > 0 && ` (and ${alike.length} more like it)`} {text}{" "}
        {field !== undefined && <code class="field">{field}</code>}{" "}
        {answer === root && <span class="badge failing">Cause</span>}
        {isGuess && (
          <span class="badge" title="Nothing proves that this is the cause.">
            A guess
          </span>
        )}
      </p>
      {evidence.length > 0 && <pre>{evidence.join("\n")}</pre>}
      {change && !change.source && offerUndo?.(change)}
      {causes.length > 0 && (
        <ul class="causes">
          {causes.map((cause, index) => (
            // Keyed by index, because the texts contain ages and counts that change while the user
            // reads.
            <Cause key={index} answer={cause} {...context} />
          ))}
        </ul>
      )}
    </li>
  );
}
