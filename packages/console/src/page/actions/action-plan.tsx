import { useSignal } from "@preact/signals";
import type { JSX } from "preact";
import { useEffect } from "preact/hooks";
import type { ActionPlanRequest } from "../../protocol/actions.ts";
import { pageClock } from "../clock.ts";
import { ErrorNote } from "../error-note.tsx";
import { OutcomeSummary } from "../explanation/outcome-summary.tsx";
import { useCall } from "../use-call.ts";

interface ActionPlanProps {
  readonly request: ActionPlanRequest;
}

/** A simulation is expensive, so it waits until the user stops typing. */
const TYPING_PAUSE_MS = 300;

const SIMULATING = (
  <p class="outcome dim" role="status" aria-busy="true">
    Simulating it on a copy of the cluster…
  </p>
);

/** Shows what an action would do. Give it a new key for each request. */
export function ActionPlan({ request }: ActionPlanProps): JSX.Element {
  const isDue = useSignal(false);
  useEffect(() => {
    const timer = pageClock.schedule(TYPING_PAUSE_MS, () => {
      isDue.value = true;
    });
    return () => timer.cancel();
  }, []);
  return isDue.value ? <Prediction request={request} /> : SIMULATING;
}

function Prediction({ request }: ActionPlanProps): JSX.Element {
  const { output, error } = useCall("planAction", request, "").value;
  if (!output) return error === undefined ? SIMULATING : <ErrorNote error={error} />;
  // A drain cordons its node on purpose.
  const breaks = output.breaks.filter(
    ({ about, field }) => !about.startsWith("node/") || field !== "spec.unschedulable",
  );
  return <OutcomeSummary outcome={{ ...output, breaks }} />;
}
