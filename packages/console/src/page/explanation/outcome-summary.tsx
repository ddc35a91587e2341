/** The effects of a change: pods of each workload, and what it breaks or repairs. */
import { formatCount } from "@sagong/base";
import type { Outcome, WorkloadOutcome } from "@sagong/insight/fork";
import { type Answer, firstCause } from "@sagong/insight/why";
import type { JSX } from "preact";
import { StateMark } from "../ui/state-mark.tsx";
import { Cause } from "./explanation.tsx";

export function OutcomeSummary({ outcome }: { readonly outcome: Outcome }): JSX.Element {
  const { workloads, blocked, waiting, budgets, breaks, repairs, unseen, isAtRest } = outcome;
  const delays = [...blocked, ...waiting];
  const damage = withoutRepeatedCauses([...breaks, ...budgets], delays);
  return (
    <div class="outcome" role="status">
      {workloads.length === 0 && <p>No pods would be created, deleted or moved.</p>}
      {workloads.length > 0 && (
        <ul class="causes">
          {workloads.map((workload) => (
            <Workload key={`${workload.namespace}/${workload.about}`} workload={workload} />
          ))}
        </ul>
      )}
      <Problems title="It would not complete" answers={delays} />
      <Problems title="It would break" answers={damage} />
      {repairs.length > 0 && (
        <ul class="causes">
          <li>
            <StateMark state="healthy" />
            It would repair {repairs.map(({ about }) => about).join(", ")}.
          </li>
        </ul>
      )}
      {!isAtRest && <p>The pods would still change after one hour.</p>}
      {unseen.length > 0 && <p>Not included, because you may not read: {unseen.join(", ")}</p>}
      {unseen.includes("nodes") && <p>Every new pod is assumed to find a node and its volumes.</p>}
    </div>
  );
}

/** One cause often breaks several objects. Only the first of them lists it. */
function withoutRepeatedCauses(
  answers: readonly Answer[],
  shown: readonly Answer[],
): readonly Answer[] {
  const causeText = (answer: Answer): string => {
    const { about, text } = firstCause(answer);
    return `${about} ${text}`;
  };
  const known = new Set(shown.map(causeText));
  return answers.map((answer) => {
    const cause = causeText(answer);
    if (known.has(cause) && answer.causes?.length === 1) return { ...answer, causes: [] };
    known.add(cause);
    return answer;
  });
}

function Workload({ workload }: { readonly workload: WorkloadOutcome }): JSX.Element {
  const { about, created, removed, ready, wanted } = workload;
  const isLost = about.startsWith("pod/") && ready.after < ready.before;
  const hasGap = ready.least === 0 && ready.before > 0 && ready.after > 0;
  const state =
    isLost || ready.after < wanted.after ? "failing" : hasGap ? "progressing" : "healthy";
  return (
    <li>
      <StateMark state={state} />
      <strong>{about}</strong>: {formatCount(created.length, "new pod")}, {removed.length} deleted
      <span class="dim">
        ; ready {ready.before} → {ready.after} of {wanted.after}
        {ready.least < Math.min(ready.before, ready.after) && `, ${ready.least} at the lowest`}
      </span>
    </li>
  );
}

interface ProblemsProps {
  readonly title: string;
  readonly answers: readonly Answer[];
}

function Problems({ title, answers }: ProblemsProps): JSX.Element | null {
  if (answers.length === 0) return null;
  return (
    <div class="outcome-problems">
      <strong>{title}</strong>
      <ul class="causes">
        {answers.map((answer, index) => (
          <Cause key={index} answer={answer} />
        ))}
      </ul>
    </div>
  );
}
