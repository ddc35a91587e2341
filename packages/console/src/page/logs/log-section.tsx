/** The logs of an object's pods: live, of a past moment, or the kept lines of a deleted pod. */
import { useSignal } from "@preact/signals";
import { formatCount } from "@sagong/base";
import { ScrollText, Search } from "lucide-preact";
import type { JSX } from "preact";
import { useEffect } from "preact/hooks";
import { addLines } from "../../logs/log-buffer.ts";
import type { LogEnd, LogLine } from "../../protocol/logs.ts";
import type { ObjectLocation } from "../../protocol/objects.ts";
import { ErrorNote } from "../error-note.tsx";
import { past } from "../past.ts";
import { openSubscription } from "../stream.ts";
import { EmptyState } from "../ui/empty-state.tsx";
import { Icon } from "../ui/icon.tsx";
import { LogLines } from "./log-lines.tsx";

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

const END_TEXTS: Readonly<Record<LogEnd["reason"], string>> = {
  past: "up to that time",
  deleted: "kept after its deletion",
};

/** Reads the logs for as long as it is shown. */
export function LogSection({ place }: { readonly place: ObjectLocation }): JSX.Element | null {
  const at = past.value?.revision;
  return WITH_PODS.includes(place.type) ? <Logs key={at} place={place} at={at} /> : null;
}

interface LogsProps {
  readonly place: ObjectLocation;
  readonly at: number | undefined;
}

function Logs({ place, at }: LogsProps): JSX.Element {
  const lines = useSignal<readonly LogLine[]>([]);
  const end = useSignal<LogEnd | undefined>(undefined);
  const error = useSignal<unknown>(undefined);
  const search = useSignal("");
  const isAtEnd = useSignal(true);
  useEffect(() => {
    const part = openSubscription(
      (id) => ({ kind: "logs", id, at, place }),
      (update) => {
        if (update.kind === "failed") error.value = update.message;
        if (update.kind !== "logs") return;
        lines.value = addLines(lines.value, update.lines);
        end.value ??= update.end;
      },
    );
    return () => part.close();
  }, []);
  const word = search.value.toLowerCase();
  const found =
    word === "" ? lines.value : lines.value.filter(({ text }) => text.toLowerCase().includes(word));
  const isLive = at === undefined && !end.value && isAtEnd.value;
  const state = end.value ? END_TEXTS[end.value.reason] : isLive ? "following" : undefined;
  return (
    <section class="card logs" aria-label="Log viewer">
      <div class="logs-bar">
        <span class="icon-field">
          <Icon of={Search} size={14} />
          <input
            type="search"
            aria-label="Search the logs"
            placeholder="Search the logs"
            value={search.value}
            onInput={({ currentTarget }) => (search.value = currentTarget.value)}
          />
        </span>
        <p role="status" class={isLive ? "live" : ""}>
          {formatCount(found.length, "line")}
          {state && `, ${state}`}
        </p>
      </div>
      <ErrorNote error={error.value} />
      {end.value?.missing.map((reason) => (
        <p key={reason} class="logs-note">
          Lines are missing: {reason}.
        </p>
      ))}
      <LogLines lines={found} place={place} word={word} isAtEnd={isAtEnd}>
        <EmptyState icon={ScrollText} title={word === "" ? "No lines" : "No line has this text"}>
          {isLive ? "New lines appear here as the containers write them." : undefined}
        </EmptyState>
      </LogLines>
    </section>
  );
}
