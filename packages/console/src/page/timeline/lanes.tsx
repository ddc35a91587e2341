/** The time axis, and a lane for each object below it. */
import { useSignal } from "@preact/signals";
import type { JSX } from "preact";
import { useLayoutEffect, useRef } from "preact/hooks";
import type { TimelineRow } from "../../protocol/timeline.ts";
import { ticksOf, type TimeView } from "../../timeline/time-view.ts";
import { objectLink } from "../route.ts";
import { Icon } from "../ui/icon.tsx";
import { kindIcon } from "../ui/kind-icon.ts";
import { timeOfDayText } from "../ui/time.tsx";
import { groupsOf, Lane, type LaneRange, shareOf } from "./lane.tsx";
import { MarkList } from "./mark-list.tsx";
import type { IncidentStart } from "../../timeline/latest-incident.ts";
import { useDragSelection } from "./use-drag-selection.ts";

/** Least distance between two labels of the axis. */
const TICK_PX = 64;
const MINUTE_MS = 60_000;

interface RowActions {
  readonly onUndoSince: ((start: IncidentStart) => void) | undefined;
}

interface LanesProps extends RowActions {
  readonly rows: readonly TimelineRow[];
  readonly view: TimeView;
  /** Whether to show the namespace of each row. */
  readonly hasNamespaces: boolean;
  readonly onZoom: (view: TimeView) => void;
}

export function Lanes({ rows, view, onZoom, ...shared }: LanesProps): JSX.Element {
  const { fromMs, toMs } = view;
  const axis = useRef<HTMLDivElement>(null);
  /** Width of the axis and of the lanes. */
  const widthPx = useSignal(0);
  useLayoutEffect(() => {
    const measure = (): void => {
      widthPx.value = axis.current?.clientWidth ?? 0;
    };
    measure();
    const observer = new ResizeObserver(measure);
    if (axis.current) observer.observe(axis.current);
    return () => observer.disconnect();
  }, []);
  const timeAt = (share: number): number => fromMs + share * (toMs - fromMs);
  const { selection, handlers } = useDragSelection(axis, ({ from, to }) =>
    onZoom({ fromMs: timeAt(from), toMs: timeAt(to) }),
  );
  const range = { fromMs, toMs, widthPx: widthPx.value };
  const zoneMs = -new Date(toMs).getTimezoneOffset() * MINUTE_MS;
  const { times, stepMs } = ticksOf(view, widthPx.value / TICK_PX, zoneMs);
  return (
    <div class="timeline" {...handlers}>
      <div class="axis" aria-hidden="true">
        <div ref={axis}>
          {times.map((ms) => (
            <span key={ms} style={{ left: shareOf(ms, view) }}>
              {timeOfDayText(ms).slice(0, stepMs < MINUTE_MS ? undefined : "00:00".length)}
            </span>
          ))}
        </div>
      </div>
      <div class="timeline-grid">
        {times.map((ms) => (
          <i key={ms} style={{ left: shareOf(ms, view) }} />
        ))}
        {selection && (
          <b style={{ left: `${100 * selection.from}%`, right: `${100 * (1 - selection.to)}%` }} />
        )}
      </div>
      <ul>
        {rows.map((row) => (
          <Row
            key={[row.type, row.namespace, row.name].join("/")}
            {...{ row, range }}
            {...shared}
          />
        ))}
      </ul>
    </div>
  );
}

interface RowProps extends RowActions, Pick<LanesProps, "hasNamespaces"> {
  readonly row: TimelineRow;
  readonly range: LaneRange;
}

function Row({ row, range, hasNamespaces, ...actions }: RowProps): JSX.Element {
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
        <Icon of={kindIcon(kind)} size={14} />
        <a href={objectLink(type, namespace, name)}>{name}</a>
        <span class="dim">
          {kind}
          {hasNamespaces && namespace !== undefined && ` in ${namespace}`}
        </span>
      </p>
      <Lane row={row} range={range} opened={opened.value} onOpen={open} />
      {group && <MarkList row={row} marks={group.marks} {...actions} />}
    </li>
  );
}
