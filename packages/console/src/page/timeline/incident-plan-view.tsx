/** The plan for the undo of an incident: its steps, its conflicts, and its effect on pods. */
import { formatCount } from "@sagong/base";
import type { ComponentChildren, JSX } from "preact";
import type { IncidentPlan, IncidentRequest, IncidentStep } from "../../protocol/timeline.ts";
import { ErrorNote } from "../error-note.tsx";
import { OutcomeSummary } from "../explanation/outcome-summary.tsx";
import { Button } from "../ui/button.tsx";

interface IncidentPlanViewProps {
  readonly plan: IncidentPlan;
  readonly request: IncidentRequest;
  readonly onChange: (changes: Partial<IncidentRequest>) => void;
}

const ACTIONS = { revert: "Change back", create: "Bring back", delete: "Delete" } as const;

export function IncidentPlanView({ plan, request, onChange }: IncidentPlanViewProps): JSX.Element {
  const { count, users, steps, conflicts, spared, notes, refusal, outcome } = plan;
  const { except = [], force = false, deleteData = false } = request;
  const lost = steps.flatMap(({ about, loss }) => (loss ? { about, text: loss } : []));
  return (
    <div class="incident-plan">
      <p role="status">
        {count === 0
          ? "There are no changes since then."
          : `${formatCount(count, "change")} of ${users.join(", ")}. `}
        {count > 0 && (steps.length > 0 ? "All steps happen together." : "No object would change.")}
      </p>
      <ErrorNote error={refusal} />
      <Consent remarks={conflicts} isGiven={force} onChange={(is) => onChange({ force: is })}>
        Overwrite these later changes
      </Consent>
      <Consent
        remarks={[...spared, ...lost]}
        isGiven={deleteData}
        onChange={(is) => onChange({ deleteData: is })}
      >
        Also undo these, and lose their data for good
      </Consent>
      {steps.length > 0 && (
        <ul class="incident-steps">
          {steps.map((step) => (
            <Step
              key={`${step.namespace}/${step.about}`}
              step={request.namespace ? { ...step, namespace: undefined } : step}
              onLeaveOut={() => onChange({ except: [...except, step.about] })}
            />
          ))}
        </ul>
      )}
      {except.length > 0 && (
        <p class="button-row">
          <span class="dim">Left out: {except.join(", ")}</span>
          <Button isSmall onClick={() => onChange({ except: [] })}>
            Include again
          </Button>
        </p>
      )}
      {outcome && <OutcomeSummary outcome={outcome} />}
      {notes.map((note) => (
        <p key={note} class="dim">
          Note: {note}.
        </p>
      ))}
    </div>
  );
}

interface StepProps {
  readonly step: IncidentStep;
  readonly onLeaveOut: () => void;
}

function Step({ step, onLeaveOut }: StepProps): JSX.Element {
  const { action, about, namespace, fields, notes } = step;
  return (
    <li>
      <span class={`incident-action ${action}`}>{ACTIONS[action]}</span>
      <div>
        <strong>{about}</strong> {namespace && <span class="dim">in {namespace}</span>}
        {fields.map((field) => (
          <p key={field} class="mono">
            {field}
          </p>
        ))}
        {notes.map((note) => (
          <p key={note} class="dim">
            {note}
          </p>
        ))}
      </div>
      <Button isSmall variant="quiet" label={`Leave out ${about}`} onClick={onLeaveOut}>
        Leave out
      </Button>
    </li>
  );
}

interface ConsentProps {
  readonly remarks: readonly { readonly about: string; readonly text: string }[];
  readonly isGiven: boolean;
  readonly onChange: (isGiven: boolean) => void;
  readonly children: ComponentChildren;
}

/** Asks for a permission. Renders nothing if no step needs it. */
function Consent({ remarks, isGiven, onChange, children }: ConsentProps): JSX.Element | null {
  if (remarks.length === 0) return null;
  return (
    <div class="incident-consent">
      <label>
        <input
          type="checkbox"
          checked={isGiven}
          onChange={({ currentTarget }) => onChange(currentTarget.checked)}
        />
        {children}
      </label>
      {remarks.map(({ about, text }) => (
        <p key={about + text}>
          {about}: {text}
        </p>
      ))}
    </div>
  );
}
