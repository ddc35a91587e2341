/** The health of each workload over time, with changes, rollouts, warnings and restarts. */
import { useSignal } from "@preact/signals";
import type { Timer } from "@sagong/base";
import type { JSX } from "preact";
import { useEffect, useLayoutEffect, useRef } from "preact/hooks";
import type { Timeline, TimelineRow } from "../../protocol/timeline.js";
import { pageClock } from "../clock.js";
import { ErrorNote } from "../error-note.js";
import { changeSettings, objectLink, type Route } from "../route.js";
import { call } from "../session.js";
import { NamespaceChoice } from "../table/namespace-choice.js";
import { groupsOf, Lane, type LaneRange } from "./lane.js";
import { MarkList } from "./mark-list.js";

const PERIODS = { "1": "1 hour", "6": "6 hours", "24": "1 day" } as const;
const REFRESH_MS = 10_000;

export function TimelinePage({ settings }: Pick<Route, "settings">): JSX.Element {
  const { namespace, hours = "1" } = settings;
  const timeline = useSignal<Timeline | undefined>(undefined);
  const error = useSignal<unknown>(undefined);
  const count = useSignal(0);
  useEffect(() => {
    const stop = new AbortController();
    let timer: Timer | undefined;
    const read = async (): Promise<void> => {
      const query = { namespace, hours: Number(hours) };
      try {
        timeline.value = await call("timeline", query, { signal: stop.signal });
        error.value = undefined;
      } catch (reason) {
        if (stop.signal.aborted) return;
        error.value = reason;
      }
      // The timer starts only after the response, because a request may take longer than the
      // refresh interval.
      timer = pageClock.schedule(REFRESH_MS, () => count.value++);
    };
    void read();
    return () => {
      stop.abort();
      timer?.cancel();
    };
  }, [namespace, hours, count.value]);
  const { value } = timeline;
  return (
    <section class="page" aria-labelledby="title">
      <div class="tools">
        <h1 id="title">Timeline</h1>
        <span class="gap" />
        <NamespaceChoice namespace={namespace} />
        <select
          aria-label="Period"
          value={hours}
          onChange={({ currentTarget }) => changeSettings({ hours: currentTarget.value })}
        >
          {Object.entries(PERIODS).map(([key, label]) => (
            <option key={key} value={key}>
              {label}
            </option>
          ))}
        </select>
      </div>
      <ErrorNote error={error.value} />
      {value && <Rows timeline={value} namespace={namespace} onUndo={() => count.value++} />}
    </section>
  );
}

interface RowsProps {
  /** The chosen namespace. */
  readonly namespace: string | undefined;
  readonly timeline: Timeline;
  readonly onUndo: () => void;
}

function Rows({ timeline, namespace, onUndo }: RowsProps): JSX.Element {
  const { fromMs, toMs, rows, omitted } = timeline;
  const axis = useRef<HTMLDivElement>(null);
  /** Width of the axis and of the lanes. */
  const widthPx = useSignal(0);
  useLayoutEffect(() => {
    const observer = new ResizeObserver(() => {
      widthPx.value = axis.current?.clientWidth ?? 0;
    });
    if (axis.current) observer.observe(axis.current);
    return () => observer.disconnect();
  }, []);
  const range = { fromMs, toMs, widthPx: widthPx.value };
  return (
    <div class="timeline">
      <div class="axis" aria-hidden="true" ref={axis}>
        {[0, 0.25, 0.5, 0.75, 1].map((share) => (
          <span key={share}>
            {new Date(fromMs + share * (toMs - fromMs)).toLocaleTimeString([], {
              hour: "2-digit",
              minute: "2-digit",
            })}
          </span>
        ))}
      </div>
      {rows.length === 0 && <p>No workloads, and no changes in this period.</p>}
      <ul>
        {rows.map((row) => (
          <Row
            key={[row.type, row.namespace, row.name].join("/")}
            row={row}
            range={range}
            hasNamespace={namespace === undefined && row.namespace !== undefined}
            onUndo={onUndo}
          />
        ))}
      </ul>
      {omitted > 0 && <p>{omitted} more objects have changed. Choose a namespace to see them.</p>}
    </div>
  );
}

interface RowProps {
  readonly row: TimelineRow;
  readonly range: LaneRange;
  /** Whether to show the row's namespace. */
  readonly hasNamespace: boolean;
  readonly onUndo: () => void;
}

function Row({ row, range, hasNamespace, onUndo }: RowProps): JSX.Element {
  const { type, kind, namespace, name, marks } = row;
  /** Identity of a mark in the open group. Groups change with the width and the time. */
  const opened = useSignal<string | undefined>(undefined);
  const group = groupsOf(marks, range).find((one) =>
    one.marks.some(({ id }) => id === opened.value),
  );
  const open = (id: string | undefined): void => {
    opened.value = id;
  };
  return (
    <li>
      <p>
        <a href={objectLink(type, namespace, name)}>{name}</a>
        <span class="kind">
          {kind}
          {hasNamespace && ` in ${namespace}`}
        </span>
      </p>
      <Lane row={row} range={range} opened={opened.value} onOpen={open} />
      {group && <MarkList row={row} marks={group.marks} onUndo={onUndo} />}
    </li>
  );
}
