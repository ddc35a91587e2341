/** Takes back all changes since a time. The plan is shown first, and follows the fields above it. */
import { type Signal, useSignal } from "@preact/signals";
import { formatCount } from "@sagong/base";
import { CircleCheck } from "lucide-preact";
import type { JSX } from "preact";
import { useEffect } from "preact/hooks";
import type { IncidentPlan, IncidentRequest } from "../../protocol/timeline.ts";
import { pageClock } from "../clock.ts";
import { ErrorNote } from "../error-note.tsx";
import { call } from "../session.ts";
import { Button } from "../ui/button.tsx";
import { Dialog } from "../ui/dialog.tsx";
import { EmptyState } from "../ui/empty-state.tsx";
import { Loading } from "../ui/loading.tsx";
import { dateText, timeOfDayText } from "../ui/time.tsx";
import { IncidentPlanView } from "./incident-plan-view.tsx";

export type IncidentStart = Pick<IncidentRequest, "sinceMs" | "by">;

interface UndoSinceDialogProps {
  readonly start: IncidentStart;
  /** Default: the whole cluster. */
  readonly namespace: string | undefined;
  readonly users: readonly string[];
  /** The start of a user's latest run of changes. */
  readonly sinceOf: (user: string) => number | undefined;
  readonly onUndo: () => void;
  readonly onClose: () => void;
}

/** A plan is only requested after the user has stopped typing for this time. */
const TYPING_MS = 300;
/** The console's format for a local time. */
const TIME = /^\d{4}-\d\d-\d\d \d\d:\d\d(?::\d\d)?$/;

export function UndoSinceDialog(props: UndoSinceDialogProps): JSX.Element {
  const { start, namespace, users, sinceOf, onUndo, onClose } = props;
  const sinceMs = wholeSecond(start.sinceMs);
  const request = useSignal<IncidentRequest>({ ...start, sinceMs, namespace });
  const error = useSignal<unknown>(undefined);
  const phase = useSignal<"planning" | "applying" | "done">("planning");
  const plan = usePlan(request.value, error);
  const change = (changes: Partial<IncidentRequest>): void => {
    error.value = undefined;
    request.value = { ...request.value, ...changes };
  };
  const apply = async (digest: string): Promise<void> => {
    phase.value = "applying";
    try {
      await call("undoSince", { ...request.value, digest });
      phase.value = "done";
      onUndo();
    } catch (reason) {
      phase.value = "planning";
      change({}); // Plans again.
      error.value = reason;
    }
  };
  const count = formatCount(plan?.steps.length ?? 0, "object");
  const isDone = phase.value === "done";
  const isPossible = plan && plan.steps.length > 0 && !plan.isRefused && !plan.refusal;
  const actions = (
    <>
      <Button onClick={onClose}>{isDone ? "Done" : "Cancel"}</Button>
      {!isDone && (
        <Button
          variant={
            plan?.steps.some(({ action, loss }) => loss ?? action === "delete")
              ? "danger"
              : "primary"
          }
          disabled={!isPossible || phase.value !== "planning"}
          onClick={() => void apply(plan?.digest ?? "")}
        >
          {isPossible ? `Change ${count}` : "Undo"}
        </Button>
      )}
    </>
  );
  const title = `Undo everything ${namespace ? `in ${namespace}` : "in the cluster"}`;
  return (
    <Dialog title={title} isWide onClose={onClose} actions={actions}>
      {isDone ? (
        <EmptyState
          icon={CircleCheck}
          title={`${plan?.isPartial ? "Partly undone" : "Undone"}: ${count} changed`}
        >
          The undo is one change in the timeline. You can take it back in the same way.
        </EmptyState>
      ) : (
        <>
          <IncidentFields
            request={request.value}
            users={users}
            sinceOf={sinceOf}
            onChange={change}
          />
          <ErrorNote error={error.value} />
          {plan && <IncidentPlanView plan={plan} request={request.value} onChange={change} />}
          {!plan && error.value === undefined && <Loading lines={4} />}
        </>
      )}
    </Dialog>
  );
}

function wholeSecond(ms: number): number {
  return Math.floor(ms / 1_000) * 1_000;
}

/** Undefined until the plan for this very request has arrived. */
function usePlan(request: IncidentRequest, error: Signal<unknown>): IncidentPlan | undefined {
  const found = useSignal<readonly [IncidentRequest, IncidentPlan] | undefined>(undefined);
  useEffect(() => {
    const stop = new AbortController();
    const read = async (): Promise<void> => {
      try {
        if (Number.isNaN(request.sinceMs))
          throw new Error("Since: expected a time such as 2026-01-31 14:00:00");
        found.value = [request, await call("planUndoSince", request, { signal: stop.signal })];
      } catch (reason) {
        if (!stop.signal.aborted) error.value = reason;
      }
    };
    const timer = pageClock.schedule(found.value ? TYPING_MS : 0, () => void read());
    return () => {
      timer.cancel();
      stop.abort();
    };
  }, [request]);
  return found.value?.[0] === request ? found.value[1] : undefined;
}

interface IncidentFieldsProps extends Pick<UndoSinceDialogProps, "users" | "sinceOf"> {
  readonly request: IncidentRequest;
  readonly onChange: (changes: Partial<IncidentRequest>) => void;
}

function IncidentFields({ request, users, sinceOf, onChange }: IncidentFieldsProps): JSX.Element {
  const { by = "" } = request;
  const typed = useSignal<string | undefined>(undefined);
  const type = (value: string): void => {
    typed.value = value;
    onChange({ sinceMs: TIME.test(value) ? Date.parse(value.replace(" ", "T")) : NaN });
  };
  // The suggested time follows the user, but a typed time stays.
  const choose = (user: string): void => {
    const suggestedMs = typed.value === undefined ? sinceOf(user) : undefined;
    const sinceMs = suggestedMs === undefined ? request.sinceMs : wholeSecond(suggestedMs);
    onChange({ by: user || undefined, sinceMs });
  };
  return (
    <div class="incident-fields">
      <label>
        Since
        <input
          required
          pattern={TIME.source}
          title="A time such as 2026-01-31 14:00:00"
          value={typed.value ?? `${dateText(request.sinceMs)} ${timeOfDayText(request.sinceMs)}`}
          onInput={({ currentTarget }) => type(currentTarget.value)}
        />
      </label>
      <label>
        Changes of
        <select value={by} onChange={({ currentTarget }) => choose(currentTarget.value)}>
          <option value="">All users</option>
          {[...new Set([...users, by])].filter(Boolean).map((user) => (
            <option key={user}>{user}</option>
          ))}
        </select>
      </label>
    </div>
  );
}
