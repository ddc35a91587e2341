import { Info, TriangleAlert } from "lucide-preact";
import type { JSX } from "preact";
import type { ObjectEvent } from "../../protocol/objects.ts";
import { Icon } from "./icon.tsx";

/** The reason of an event, with a sign for warnings and the number of repeats. */
export function EventReason(
  event: Pick<ObjectEvent, "reason" | "isWarning" | "count">,
): JSX.Element {
  const { reason, isWarning, count } = event;
  return (
    <span class={`event-reason ${isWarning ? "is-warning" : ""}`}>
      <Icon of={isWarning ? TriangleAlert : Info} size={14} />
      {isWarning && <span class="hidden">Warning: </span>}
      <span>
        {reason} {count > 1 && <span class="badge">×{count}</span>}
      </span>
    </span>
  );
}
