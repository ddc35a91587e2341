/** The steps of a preview, or their results, with the questions that the user must answer first. */
import type { ComponentChildren, JSX } from "preact";
import type { Consents, Preview, Step } from "../../protocol/actions.ts";
import { ErrorNote } from "../error-note.tsx";
import { tabLink } from "../tab-link.ts";
import { Button } from "../ui/button.tsx";

interface PreviewViewProps {
  readonly preview: Preview;
  readonly consents: Consents;
  readonly canLeaveOut: boolean;
  readonly onConsent: (changes: Consents) => void;
  /** Called when the user follows a link. */
  readonly onLeave: () => void;
}

/** The word for each action, before and after it. */
const VERBS = {
  create: ["Create", "Created"],
  change: ["Change", "Changed"],
  delete: ["Delete", "Deleted"],
  evict: ["Evict", "Evicted"],
  keep: ["No change", "No change"],
} as const;

export function PreviewView(props: PreviewViewProps): JSX.Element {
  const { preview, consents, canLeaveOut, onConsent, onLeave } = props;
  const { state, summary, steps, conflicts = [], spared = [], notes, refusal } = preview;
  const { except = [], force = false, deleteData = false } = consents;
  const isSent = state === "done" || state === "waiting";
  const lost = deleteData
    ? steps.flatMap((one) => (one.loss ? { ...one, text: one.loss } : []))
    : [];
  return (
    <>
      {summary && <p role="status">{summary}</p>}
      <ErrorNote error={refusal} />
      {!isSent && (
        <>
          <Consent remarks={conflicts} isGiven={force} onChange={(is) => onConsent({ force: is })}>
            Overwrite these later changes
          </Consent>
          <Consent
            remarks={[...spared, ...lost]}
            isGiven={deleteData}
            onChange={(is) => onConsent({ deleteData: is })}
          >
            Also undo these, and lose their data for good
          </Consent>
        </>
      )}
      {steps.length > 0 && (
        <ul class="steps" aria-label="Steps" aria-live="polite" tabIndex={0}>
          {steps.map((step, index) => {
            const name = [step.namespace, step.about].filter(Boolean).join("/");
            const leaveOut = (): void => onConsent({ except: [...except, name] });
            return (
              <StepItem key={index} step={step} isSent={isSent} onLeave={onLeave}>
                {canLeaveOut && !isSent && (
                  <Button isSmall variant="quiet" label={`Leave out ${name}`} onClick={leaveOut}>
                    Leave out
                  </Button>
                )}
              </StepItem>
            );
          })}
        </ul>
      )}
      {except.length > 0 && !isSent && (
        <p class="button-row">
          <span class="dim">Left out: {except.join(", ")}</span>
          <Button isSmall onClick={() => onConsent({ except: [] })}>
            Include again
          </Button>
        </p>
      )}
      {notes.map((note) => (
        <p key={note} class="dim">
          Note: {note}
        </p>
      ))}
    </>
  );
}

interface StepItemProps extends Pick<PreviewViewProps, "onLeave"> {
  readonly step: Step;
  readonly isSent: boolean;
  readonly children: ComponentChildren;
}

function StepItem({ step, isSent, onLeave, children }: StepItemProps): JSX.Element {
  const { action, about, namespace, place, fields, notes = [], loss, fault, waiting } = step;
  const verb = fault ? "Refused" : VERBS[action][isSent && !waiting ? 1 : 0];
  return (
    <li>
      <span class={`step-action ${fault ? "delete" : action}`}>{verb}</span>
      <div>
        <strong>
          {isSent && place && !fault ? (
            <a href={tabLink(place)} onClick={onLeave}>
              {about}
            </a>
          ) : (
            about
          )}
        </strong>{" "}
        {namespace && <span class="dim">in {namespace}</span>} {waiting}
        {fields.map((field) => (
          <p key={field} class="mono">
            {field}
          </p>
        ))}
        {notes.map((note) => (
          <p key={note}>{note}</p>
        ))}
        <ErrorNote error={step.news} />
        <ErrorNote error={fault ?? (loss && `You lose ${loss}.`)} />
      </div>
      {children}
    </li>
  );
}

interface ConsentProps {
  readonly remarks: NonNullable<Preview["conflicts"]>;
  readonly isGiven: boolean;
  readonly onChange: (isGiven: boolean) => void;
  readonly children: ComponentChildren;
}

/** Asks for a permission. Renders nothing if no step needs it. */
function Consent({ remarks, isGiven, onChange, children }: ConsentProps): JSX.Element | null {
  if (remarks.length === 0) return null;
  return (
    <div class="consent">
      <label>
        <input
          type="checkbox"
          checked={isGiven}
          onChange={({ currentTarget }) => onChange(currentTarget.checked)}
        />
        {children}
      </label>
      {remarks.map(({ about, namespace, text }, index) => (
        <p key={index}>
          {about}
          {namespace && ` in ${namespace}`}: {text}
        </p>
      ))}
    </div>
  );
}
