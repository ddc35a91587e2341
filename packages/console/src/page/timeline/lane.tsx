/**
 * The timeline lane of one object. Bars show its health. Marks show changes, warnings and restarts.
 */
import type { JSX } from "preact";
import type { HealthPeriod, TimelineMark, TimelineRow } from "../../protocol/timeline.ts";
import { groupMarks, groupText, type MarkGroup } from "../../timeline/group-marks.ts";
import type { TimeView } from "../../timeline/time-view.ts";
import { past } from "../past.ts";
import { markText, timeText } from "./mark-text.ts";

/** Width of a mark, which is also the smallest distance between two marks. */
const MARK_PX = 24;

export interface LaneRange extends TimeView {
  readonly widthPx: number;
}

interface LaneProps {
  readonly row: TimelineRow;
  readonly range: LaneRange;
  /** Identity of a mark in the open group. */
  readonly opened: string | undefined;
  readonly onOpen: (id: string | undefined) => void;
}

export function Lane({ row, range, opened, onOpen }: LaneProps): JSX.Element {
  const { fromMs, toMs } = range;
  const share = (ms: number): string => shareOf(ms, range);
  const width = (start: number, end: number): string => `calc(${share(end)} - ${share(start)})`;
  const { periods, marks } = row;
  const momentMs = past.value ? Date.parse(past.value.time) : undefined;
  return (
    <div class="lane">
      {periods.map((period) => (
        <span
          key={period.fromMs}
          class={`period ${period.health}`}
          title={`${period.text}, from ${timeText(period.fromMs)} to ${timeText(period.toMs)}`}
          style={{ left: share(period.fromMs), width: width(period.fromMs, period.toMs) }}
        />
      ))}
      {periods.length > 0 && <span class="hidden">{periods.map(periodText).join("; ")}</span>}
      {marks.map(
        (mark) =>
          mark.kind === "change" &&
          mark.rollout &&
          mark.rollout.toMs - mark.atMs > markMs(range) && (
            <span
              key={mark.id}
              class="rollout"
              style={{ left: share(mark.atMs), width: width(mark.atMs, mark.rollout.toMs) }}
            />
          ),
      )}
      {momentMs !== undefined && momentMs >= fromMs && momentMs <= toMs && (
        <span class="moment" style={{ left: share(momentMs) }} />
      )}
      {groupsOf(marks, range).map((group) => {
        const isOpen = group.marks.some(({ id }) => id === opened);
        const [first] = group.marks;
        return (
          <GroupButton
            key={first?.id}
            group={group}
            left={share(group.atMs)}
            isOpen={isOpen}
            onClick={() => onOpen(isOpen ? undefined : first?.id)}
          />
        );
      })}
    </div>
  );
}

/** The position of a time in a lane. Times outside the view are at its edge. */
export function shareOf(ms: number, { fromMs, toMs }: TimeView): string {
  return `${100 * Math.min(1, Math.max(0, (ms - fromMs) / (toMs - fromMs)))}%`;
}

/** Marks that would cover each other are in one group. */
export function groupsOf(marks: readonly TimelineMark[], range: LaneRange): readonly MarkGroup[] {
  return groupMarks(marks, markMs(range));
}

/** The time that one mark covers. */
function markMs({ fromMs, toMs, widthPx }: LaneRange): number {
  return (MARK_PX * (toMs - fromMs)) / Math.max(widthPx, MARK_PX);
}

interface GroupButtonProps {
  readonly group: MarkGroup;
  readonly left: string;
  readonly isOpen: boolean;
  readonly onClick: () => void;
}

function GroupButton({ group, left, isOpen, onClick }: GroupButtonProps): JSX.Element {
  const { atMs, marks } = group;
  const [first] = marks;
  const isOne = first !== undefined && marks.length === 1;
  const worst = ["restart", "warning"].find((one) => marks.some(({ kind }) => kind === one));
  const label = isOne
    ? markText(first)
    : `${marks.length} marks: ${groupText(marks)} from ${timeText(atMs)}`;
  return (
    <button
      type="button"
      class="flag"
      aria-expanded={isOpen}
      aria-label={label}
      title={label}
      style={{ left }}
      onClick={onClick}
    >
      <i class={`shape ${isOne ? first.kind : `group with-${worst ?? "change"}`}`}>
        {!isOne && marks.length}
      </i>
    </button>
  );
}

function periodText({ text, fromMs }: HealthPeriod): string {
  return `${text} since ${timeText(fromMs)}`;
}
