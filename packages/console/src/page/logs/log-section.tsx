/**
 * The logs of an object's pods. Logs are opened on request, and only visible lines are rendered.
 */
import { useSignal } from "@preact/signals";
import type { JSX } from "preact";
import { useEffect, useLayoutEffect, useRef } from "preact/hooks";
import { addLines } from "../../logs/log-buffer.js";
import type { LogLine } from "../../protocol/logs.js";
import type { ObjectLocation } from "../../protocol/objects.js";
import { ErrorNote } from "../error-note.js";
import { openSubscription } from "../stream.js";

/** Types whose objects have pods. */
export const WITH_PODS: readonly string[] = [
  "pods",
  "deployments.apps",
  "statefulsets.apps",
  "daemonsets.apps",
  "replicasets.apps",
  "jobs.batch",
  "services",
];

export function LogSection({ place }: { readonly place: ObjectLocation }): JSX.Element | null {
  const isOpen = useSignal(false);
  if (!WITH_PODS.includes(place.type)) return null;
  return (
    <section class="tool" aria-labelledby="logs">
      <h2 id="logs">Logs</h2>
      <button
        type="button"
        aria-expanded={isOpen.value}
        onClick={() => (isOpen.value = !isOpen.value)}
      >
        {isOpen.value ? "Close" : place.type === "pods" ? "Show" : "Show the logs of all pods"}
      </button>
      {isOpen.value && (
        <div class="wide">
          <Logs place={place} />
        </div>
      )}
    </section>
  );
}

const LINE_PX = 20;
const SPARE_LINES = 20;

function Logs({ place }: { readonly place: ObjectLocation }): JSX.Element {
  const lines = useSignal<readonly LogLine[]>([]);
  const error = useSignal<unknown>(undefined);
  const search = useSignal("");
  const top = useSignal(0);
  /** Whether the view stays scrolled to the end as new lines arrive. */
  const isAtEnd = useSignal(true);
  const frame = useRef<HTMLDivElement>(null);
  useEffect(() => {
    const part = openSubscription(
      (id) => ({ kind: "logs", id, place }),
      (update) => {
        if (update.kind === "failed") error.value = update.message;
        if (update.kind === "logs") lines.value = addLines(lines.value, update.lines);
      },
    );
    return () => part.close();
  }, []);
  const word = search.value.toLowerCase();
  const found =
    word === "" ? lines.value : lines.value.filter(({ text }) => text.toLowerCase().includes(word));
  useLayoutEffect(() => {
    const { current } = frame;
    if (current && isAtEnd.value) current.scrollTop = current.scrollHeight;
  }, [found]);
  const trackScroll = ({ currentTarget }: { readonly currentTarget: HTMLDivElement }): void => {
    const { scrollTop, clientHeight, scrollHeight } = currentTarget;
    top.value = scrollTop;
    isAtEnd.value = scrollTop + clientHeight >= scrollHeight - LINE_PX;
  };
  const heightPx = frame.current?.clientHeight ?? 0;
  const first = Math.max(0, Math.floor(top.value / LINE_PX) - SPARE_LINES);
  const shown = found.slice(first, first + Math.ceil(heightPx / LINE_PX) + 2 * SPARE_LINES);
  const isOnePod = place.type === "pods";
  return (
    <>
      <ErrorNote error={error.value} />
      <div class="actions">
        <input
          type="search"
          aria-label="Search the logs"
          placeholder="Search"
          value={search.value}
          onInput={({ currentTarget }) => (search.value = currentTarget.value)}
        />
        <p role="status">
          {found.length} lines{isAtEnd.value ? ", following" : ""}
        </p>
      </div>
      <div
        class="log"
        ref={frame}
        role="log"
        aria-live="off"
        aria-label="Logs"
        tabIndex={0}
        onScroll={trackScroll}
      >
        <div style={{ height: `${found.length * LINE_PX}px`, paddingTop: `${first * LINE_PX}px` }}>
          {shown.map(({ time, pod, container, text }, index) => (
            <div key={first + index}>
              <time dateTime={time}>
                {time.slice("2026-01-01T".length, "2026-01-01T00:00:00".length)}
              </time>{" "}
              <span title={`${pod} ${container}`}>
                {isOnePod ? container : shortName(pod, place)}
              </span>{" "}
              {text}
            </div>
          ))}
        </div>
      </div>
    </>
  );
}

/**
 * The part of a pod's name that tells it apart from its siblings: `web-599c66c4d4-7hrlr` becomes
 * `7hrlr`.
 */
function shortName(pod: string, { name }: ObjectLocation): string {
  return pod.startsWith(`${name}-`) ? (pod.split("-").at(-1) ?? pod) : pod;
}
