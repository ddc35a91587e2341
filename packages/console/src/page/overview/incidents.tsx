/** A card for each incident, with its cause, its effects and its undo. */
import { useSignal } from "@preact/signals";
import { formatCount } from "@sagong/base";
import type { ClusterStatus, Incident } from "@sagong/insight/status";
import type { Answer } from "@sagong/insight/why";
import { History, Lightbulb } from "lucide-preact";
import type { JSX } from "preact";
import { past } from "../past.ts";
import { UndoButton } from "../actions/undo-button.tsx";
import { Button } from "../ui/button.tsx";
import { Card } from "../ui/card.tsx";
import { Icon } from "../ui/icon.tsx";
import { kindIcon } from "../ui/kind-icon.ts";
import { StateMark } from "../ui/state-mark.tsx";
import { SubjectLink } from "./subject-link.tsx";

const SHOWN_INCIDENTS = 6;
const SHOWN_AFFECTED = 6;
const LOG_LINES = 3;

export function Incidents({ status }: { readonly status: ClusterStatus }): JSX.Element {
  const { incidents, progressing, doubts = [] } = status;
  const limit = useSignal(SHOWN_INCIDENTS);
  const hidden = incidents.length - limit.value;
  return (
    <>
      {incidents.length > 0 && (
        <section class="incidents" aria-label="Incidents">
          {incidents.slice(0, limit.value).map((incident) => (
            <IncidentCard key={keyOf(incident)} incident={incident} />
          ))}
        </section>
      )}
      {hidden > 0 && (
        <Button variant="quiet" onClick={() => (limit.value *= 4)}>
          {formatCount(hidden, "more incident")}
        </Button>
      )}
      <AnswerList title="On the way" state="progressing" answers={progressing} />
      <AnswerList title="May be intended" state="suspended" answers={doubts} />
    </>
  );
}

interface AnswerListProps {
  readonly title: string;
  readonly state: "progressing" | "suspended";
  readonly answers: readonly Answer[];
}

function AnswerList({ title, state, answers }: AnswerListProps): JSX.Element | null {
  if (answers.length === 0) return null;
  return (
    <Card title={title} isFlush>
      <ul class="overview-list">
        {answers.slice(0, SHOWN_INCIDENTS).map((one) => (
          <li key={`${one.subject?.namespace} ${one.about} ${one.causeKey}`}>
            <StateMark state={state} />
            <Sentence answer={one} />
          </li>
        ))}
      </ul>
    </Card>
  );
}

/** Pods are replaced during an incident, but their workload stays. */
function keyOf({ cause, affected: [first = cause] }: Incident): string {
  return `${first.subject?.namespace} ${first.about} ${cause.field}`;
}

function IncidentCard({ incident }: { readonly incident: Incident }): JSX.Element {
  const { cause, details, affected, change, help } = incident;
  const [owner] = affected;
  const main = owner && cause.subject?.type === "pods" ? owner : cause;
  const others = affected.filter((one) => one !== main);
  const lines = (cause.evidence ?? []).slice(-LOG_LINES);
  const undo = past.value || change?.change?.source ? undefined : change?.change;
  const advice = help.find((line) => !undo || !line.includes("sagong undo"));
  return (
    <article class="card incident" aria-label={main.about}>
      <div class="incident-head">
        <StateMark state="failing" />
        <h2>
          <Sentence answer={main} />
        </h2>
        {main.subject?.namespace !== undefined && (
          <span class="badge">{main.subject.namespace}</span>
        )}
      </div>
      {main !== cause && (
        <p class="dim">
          <Sentence answer={cause} />
        </p>
      )}
      {lines.length > 0 && <pre>{lines.join("\n")}</pre>}
      {details.map(({ field, text }) => (
        <p key={field}>It {text}.</p>
      ))}
      {change && (
        <div class="incident-change">
          <Icon of={History} />
          <p>
            {change.isGuess && "A guess: "}
            {change === cause ? "You can take this back." : <Sentence answer={change} />}
          </p>
          {undo && <UndoButton key={undo.revision} place={undo} revision={undo.revision} />}
        </div>
      )}
      {advice !== undefined && (!undo || lines.length === 0) && (
        <div class="incident-change">
          <Icon of={Lightbulb} />
          <p>{advice}</p>
        </div>
      )}
      {others.length > 0 && <Affected answers={others} />}
    </article>
  );
}

function Affected({ answers }: { readonly answers: readonly Answer[] }): JSX.Element {
  const hidden = answers.length - SHOWN_AFFECTED;
  return (
    <p class="chips dim">
      Also affects
      {answers.slice(0, SHOWN_AFFECTED).map(({ about, subject }) => (
        <SubjectLink key={`${subject?.namespace} ${about}`} class="chip" subject={subject}>
          <Icon of={kindIcon(subject?.type ?? "")} size={14} />
          {about}
        </SubjectLink>
      ))}
      {hidden > 0 && `and ${hidden} more`}
    </p>
  );
}

function Sentence({ answer }: { readonly answer: Answer }): JSX.Element {
  const { about, subject, alike = [], text } = answer;
  return (
    <span class="sentence">
      <SubjectLink subject={subject}>{about}</SubjectLink>
      {alike.length > 0 && ` (and ${alike.length} more like it)`} {text}
    </span>
  );
}
