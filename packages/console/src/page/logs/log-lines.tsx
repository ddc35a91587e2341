/** A scrolling list of log lines. Only the visible ones are rendered. */
import { type Signal, useSignal } from "@preact/signals";
import type { ComponentChildren, JSX } from "preact";
import { useLayoutEffect, useRef } from "preact/hooks";
import type { LogLine } from "../../protocol/logs.ts";
import type { ObjectLocation } from "../../protocol/objects.ts";
import { timeOfDayText } from "../ui/time.tsx";

interface LogLinesProps {
  readonly lines: readonly LogLine[];
  readonly place: ObjectLocation;
  /** Whether the log has lines of several containers, also among those that the search hides. */
  readonly hasContainers: boolean;
  /** The searched text in lower case. */
  readonly word: string;
  /** Whether the view stays scrolled to the end as new lines arrive. */
  readonly isAtEnd: Signal<boolean>;
  /** Shown while there are no lines. */
  readonly children: ComponentChildren;
}

const LINE_PX = 20;
const SPARE_LINES = 20;
/** Number of colours that tell pods or containers apart. */
const COLOURS = 4;

export function LogLines(props: LogLinesProps): JSX.Element {
  const { lines, place, hasContainers, word, isAtEnd, children } = props;
  /** Sources get the colours in turn, so that the first ones all differ. */
  const colours = useRef(new Map<string, number>()).current;
  const top = useSignal(0);
  const frame = useRef<HTMLDivElement>(null);
  useLayoutEffect(() => {
    const { current } = frame;
    if (current && isAtEnd.value) current.scrollTop = current.scrollHeight;
  }, [lines]);
  const trackScroll = ({ currentTarget }: { readonly currentTarget: HTMLDivElement }): void => {
    const { scrollTop, clientHeight, scrollHeight } = currentTarget;
    top.value = scrollTop;
    isAtEnd.value = scrollTop + clientHeight >= scrollHeight - LINE_PX;
  };
  const first = Math.max(0, Math.floor(top.value / LINE_PX) - SPARE_LINES);
  // The list is never higher than the window.
  const shown = lines.slice(first, first + Math.ceil(innerHeight / LINE_PX) + 2 * SPARE_LINES);
  const size = { height: `${lines.length * LINE_PX}px`, paddingTop: `${first * LINE_PX}px` };
  return (
    <div
      class="log"
      ref={frame}
      role="log"
      aria-live="off"
      aria-label="Logs"
      tabIndex={0}
      onScroll={trackScroll}
    >
      {lines.length === 0 && children}
      <div class="log-lines" style={size}>
        {shown.map((line, index) => {
          const source = sourceOf(line, place, hasContainers);
          const colour = colours.get(source) ?? colours.size % COLOURS;
          colours.set(source, colour);
          return <Line key={first + index} {...{ line, source, colour, word }} />;
        })}
      </div>
    </div>
  );
}

interface LineProps {
  readonly line: LogLine;
  readonly source: string;
  readonly colour: number;
  readonly word: string;
}

function Line({
  line: { time, pod, container, text },
  source,
  colour,
  word,
}: LineProps): JSX.Element {
  const start = word === "" ? -1 : text.toLowerCase().indexOf(word);
  const end = start + word.length;
  return (
    <div>
      <time dateTime={time}>{timeOfDayText(Date.parse(time))}</time>{" "}
      <span class={`source-${colour}`} title={`${pod} ${container}`}>
        {source}
      </span>{" "}
      {start < 0
        ? text
        : [
            text.slice(0, start),
            <mark key="found">{text.slice(start, end)}</mark>,
            text.slice(end),
          ]}
    </div>
  );
}

/**
 * The container of a single pod. Otherwise the part of a pod's name that tells it apart from its
 * siblings: `web-599c66c4d4-7hrlr` becomes `7hrlr`, or `7hrlr/main` if the containers differ.
 */
function sourceOf(
  { pod, container }: LogLine,
  { type, name }: ObjectLocation,
  hasContainers: boolean,
): string {
  if (type === "pods") return container;
  const short = pod.startsWith(`${name}-`) ? (pod.split("-").at(-1) ?? pod) : pod;
  return hasContainers ? `${short}/${container}` : short;
}
