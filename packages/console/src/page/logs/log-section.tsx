/** The logs of an object's pods: live, of a past moment, or the kept lines of a deleted pod. */
import { useSignal } from "@preact/signals";
import { formatCount } from "@sagong/base";
import { ArrowDown, ScrollText, Search } from "lucide-preact";
import type { JSX } from "preact";
import { useRef } from "preact/hooks";
import { addLines, positionsOf } from "../../logs/log-buffer.ts";
import type { LogLine, LogsUpdate } from "../../protocol/logs.ts";
import type { ObjectLocation } from "../../protocol/objects.ts";
import { ErrorNote } from "../error-note.tsx";
import { Button } from "../ui/button.tsx";
import { EmptyState } from "../ui/empty-state.tsx";
import { Icon } from "../ui/icon.tsx";
import { pageAge, useData } from "../use-data.ts";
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

const END_TEXTS = { past: "up to that time", deleted: "kept after its deletion" } as const;

/** Reads the logs for as long as it is shown. */
export function LogSection({ place }: { readonly place: ObjectLocation }): JSX.Element | null {
  return WITH_PODS.includes(place.type) ? <Logs place={place} /> : null;
}

function Logs({ place }: { readonly place: ObjectLocation }): JSX.Element {
  const search = useSignal("");
  const isAtEnd = useSignal(true);
  const { output, error } = useData<"logs", LogsUpdate>({
    kind: "logs",
    request: (known) => ({ place, after: positionsOf(known?.lines ?? []) }),
    take: (update, known) => ({
      ...known,
      ...update,
      lines: addLines(known?.lines ?? [], update.lines),
    }),
  });
  // The lines stand still while the user reads above the end.
  const shown = useRef<readonly LogLine[]>([]);
  if (isAtEnd.value) shown.current = output?.lines ?? [];
  const lines = shown.current;
  const several = useRef(false);
  several.current ||= lines.some(({ container }) => container !== lines[0]?.container);
  const end = output?.end;
  const word = search.value.toLowerCase();
  const found = word === "" ? lines : lines.filter(({ text }) => text.toLowerCase().includes(word));
  const isLive = output && pageAge.value.kind === "current" && !end && isAtEnd.value;
  const state = end ? END_TEXTS[end] : isLive ? "following" : undefined;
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
            onInput={({ currentTarget }) => {
              search.value = currentTarget.value;
              isAtEnd.value = true;
            }}
          />
        </span>
        <p role="status" class={isLive ? "live" : ""}>
          {formatCount(found.length, "line")}
          {state && `, ${state}`}
        </p>
        {output && lines !== output.lines && (
          <Button isSmall variant="quiet" icon={ArrowDown} onClick={() => (isAtEnd.value = true)}>
            Show new lines
          </Button>
        )}
      </div>
      <ErrorNote error={error} />
      {output?.missing?.map((reason) => (
        <p key={reason} class="logs-note">
          Lines are missing: {reason}.
        </p>
      ))}
      <LogLines lines={found} hasContainers={several.current} {...{ place, word, isAtEnd }}>
        <EmptyState icon={ScrollText} title={word === "" ? "No lines" : "No line has this text"}>
          {isLive ? "New lines appear here as the containers write them." : undefined}
        </EmptyState>
      </LogLines>
    </section>
  );
}
