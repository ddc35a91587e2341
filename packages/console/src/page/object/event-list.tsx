import { Activity } from "lucide-preact";
import type { JSX } from "preact";
import type { ObjectLocation } from "../../protocol/objects.ts";
import { EventMessage } from "../ui/event-message.tsx";
import { EventReason } from "../ui/event-reason.tsx";
import { Card } from "../ui/card.tsx";
import { EmptyState } from "../ui/empty-state.tsx";
import { Loading } from "../ui/loading.tsx";
import { Time } from "../ui/time.tsx";
import { useCall } from "../use-call.ts";

/** The events of one object, latest first, with repeats as one row. */
export function EventList({ place }: { readonly place: ObjectLocation }): JSX.Element {
  const { output, error } = useCall("events", place);
  return (
    <Card title="Events" isFlush>
      {!output && <Loading error={error} />}
      {output?.length === 0 && (
        <EmptyState icon={Activity} title="No recent events">
          Events usually expire after an hour.
        </EmptyState>
      )}
      <ul class="event-list">
        {output?.map((event, index) => (
          <li key={index}>
            <EventReason {...event} />
            <EventMessage text={event.message} />
            <Time atMs={event.atMs} />
          </li>
        ))}
      </ul>
    </Card>
  );
}
