/** CPU and memory of a node, a pod or a workload during the last hour. */
import { Info } from "lucide-preact";
import type { JSX } from "preact";
import type { ObjectLocation } from "../../protocol/objects.ts";
import { ErrorNote } from "../error-note.tsx";
import { past } from "../past.ts";
import { Icon } from "../ui/icon.tsx";
import { useCall } from "../use-call.ts";
import { UsageChart } from "./usage-chart.tsx";

const WITH_USAGE: readonly string[] = [
  "nodes",
  "pods",
  "deployments.apps",
  "statefulsets.apps",
  "daemonsets.apps",
  "replicasets.apps",
  "jobs.batch",
];

const NO_USAGE =
  "No CPU or memory was measured in the last hour. Running pods are measured every 15 seconds.";

/** Shows nothing for other types of objects, and in the past. */
export function UsageCharts({ place }: { readonly place: ObjectLocation }): JSX.Element | null {
  return WITH_USAGE.includes(place.type) && !past.value ? <Charts place={place} /> : null;
}

function Charts({ place }: { readonly place: ObjectLocation }): JSX.Element {
  const { output, error } = useCall("usage", place);
  const changes = useCall("changes", place);
  const { history, notes = [] } = output ?? {};
  const isEmpty = output !== undefined && !history && notes.length === 0;
  return (
    <div class="usage-charts">
      <ErrorNote error={error ?? changes.error} />
      {history &&
        (["cpu", "memory"] as const).map((resource) => (
          <UsageChart
            key={resource}
            resource={resource}
            history={history}
            changes={changes.output ?? []}
            limitName={place.type === "nodes" ? "Capacity" : "Limit"}
          />
        ))}
      {(isEmpty ? [NO_USAGE] : notes).map((note) => (
        <p key={note} class="chart-note">
          <Icon of={Info} size={14} />
          {note}
        </p>
      ))}
    </div>
  );
}
