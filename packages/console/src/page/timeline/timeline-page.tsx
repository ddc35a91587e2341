/** The health of each workload over time, with changes, rollouts, warnings and restarts. */
import { ChartGantt, Undo2 } from "lucide-preact";
import type { JSX } from "preact";
import type { Timeline } from "../../protocol/timeline.ts";
import { type IncidentStart, latestIncident } from "../../timeline/latest-incident.ts";
import { fitToData, keepWithin, rowsInView, type TimeView } from "../../timeline/time-view.ts";
import { showDialog } from "../actions/preview-dialog.tsx";
import { hasHistory } from "../frame-data.ts";
import { past } from "../past.ts";
import { changeSettings, type Route } from "../route.ts";
import { NamespaceChoice } from "../namespace-choice.tsx";
import { Button } from "../ui/button.tsx";
import { Card } from "../ui/card.tsx";
import { EmptyState } from "../ui/empty-state.tsx";
import { Loading } from "../ui/loading.tsx";
import { PageHeader } from "../ui/page-header.tsx";
import { useCall } from "../use-call.ts";
import { Lanes } from "./lanes.tsx";
import { Legend } from "./legend.tsx";
import { UndoSinceDialog } from "./undo-since-dialog.tsx";
import { ZoomControls } from "./zoom-controls.tsx";

const PERIODS = [
  ["", "All activity"],
  ["1", "Last hour"],
  ["6", "Last 6 hours"],
  ["24", "Last day"],
] as const;
const MAX_HOURS = 24;

export function TimelinePage({ settings }: Pick<Route, "settings">): JSX.Element {
  const { namespace, hours = "" } = settings;
  const query = { namespace, hours: Number(hours) || MAX_HOURS };
  const { output: timeline, error } = useCall("timeline", query);
  const zoomed = timeline && zoomedView(timeline, settings);
  const view = timeline && (zoomed ?? (hours === "" ? fitToData(timeline) : timeline));
  const suggested = timeline && latestIncident(timeline.rows, timeline.users);
  const undoSince = (start: IncidentStart | undefined): void => {
    if (start && timeline) showDialog(<UndoSinceDialog {...{ start, namespace, timeline }} />);
  };
  return (
    <section
      class="page-body timeline-page"
      aria-labelledby="title"
      aria-busy={!timeline && !error}
    >
      <PageHeader title="Timeline" icon={ChartGantt}>
        <NamespaceChoice namespace={namespace} />
        <PeriodChoice hours={hours} />
        {hasHistory.value && !past.value && (
          <Button icon={Undo2} disabled={!suggested} onClick={() => undoSince(suggested)}>
            Undo everything since…
          </Button>
        )}
      </PageHeader>
      <div class="page-content">
        {!timeline && <Loading lines={6} error={error} />}
        {timeline && view && (
          <Chart
            {...{ timeline, view, namespace }}
            isZoomed={zoomed !== undefined}
            onUndoSince={past.value ? undefined : undoSince}
          />
        )}
      </div>
    </section>
  );
}

function PeriodChoice({ hours }: { readonly hours: string }): JSX.Element {
  return (
    <select
      aria-label="Period"
      value={hours}
      onChange={({ currentTarget }) =>
        changeSettings({ hours: currentTarget.value, from: "", to: "" })
      }
    >
      {PERIODS.map(([key, label]) => (
        <option key={key} value={key}>
          {label}
        </option>
      ))}
    </select>
  );
}

interface ChartProps {
  readonly timeline: Timeline;
  readonly view: TimeView;
  readonly namespace: string | undefined;
  readonly isZoomed: boolean;
  readonly onUndoSince: ((start: IncidentStart) => void) | undefined;
}

function Chart({ timeline, view, namespace, isZoomed, ...actions }: ChartProps): JSX.Element {
  const rows = rowsInView(timeline.rows, view);
  const zoomTo = (next: TimeView | undefined): void => {
    const { fromMs, toMs } = next ? keepWithin(next, timeline) : {};
    const text = (ms: number | undefined): string => (ms ? String(Math.round(ms)) : "");
    changeSettings({ from: text(fromMs), to: text(toMs) });
  };
  return (
    <Card isFlush>
      <div class="timeline-tools">
        <Legend />
        <ZoomControls view={view} whole={timeline} isZoomed={isZoomed} onZoom={zoomTo} />
      </div>
      <Lanes {...actions} rows={rows} view={view} hasNamespaces={!namespace} onZoom={zoomTo} />
      {rows.length === 0 && !timeline.unchecked?.length && (
        <EmptyState icon={ChartGantt} title="No workloads, and no changes in this period">
          Choose a longer period or another namespace.
        </EmptyState>
      )}
      {timeline.omitted > 0 && (
        <p class="timeline-more dim">
          At least {timeline.omitted} more objects have changed. Choose a namespace or a shorter
          period to see them.
        </p>
      )}
      {!hasHistory.value && (
        <p class="timeline-more dim">
          This API server stores no history. The timeline shows the changes that left traces in
          objects, and recent warnings. Deletions, restarts and earlier health are missing.
        </p>
      )}
      {timeline.unchecked?.map((phrase) => (
        <p key={phrase} class="timeline-more dim">
          Not checked: {phrase}
        </p>
      ))}
    </Card>
  );
}

/** The view in the page's address. Undefined if there is none. */
function zoomedView(whole: TimeView, { from, to }: Route["settings"]): TimeView | undefined {
  const view = { fromMs: Number(from), toMs: Number(to) };
  return Number.isFinite(view.fromMs + view.toMs) ? keepWithin(view, whole) : undefined;
}
