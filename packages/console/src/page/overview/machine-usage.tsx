/** Gauges of the machines' CPU, memory and disk. */
import { usageText } from "@sagong/insight/state";
import type { JSX } from "preact";
import { ErrorNote } from "../error-note.tsx";
import { Card } from "../ui/card.tsx";
import { Gauge } from "../ui/gauge.tsx";
import { useCall } from "../use-call.ts";

const LABELS = { cpu: "CPU", memory: "Memory", disk: "Disk" };

/** Shows nothing if nothing is measured, or if the user may not read nodes. */
export function MachineUsage(): JSX.Element {
  const { output, error } = useCall("machineUsage", {});
  const gauges = (["cpu", "memory", "disk"] as const).flatMap((resource) => {
    const amounts = output?.[resource];
    return amounts ? { resource, ...amounts } : [];
  });
  if (gauges.length === 0) return <ErrorNote error={error} />;
  return (
    <section class="machine-usage" aria-label="Resources">
      {gauges.map((one) => (
        <Card key={one.resource}>
          <Gauge
            label={LABELS[one.resource]}
            used={one.used}
            total={one.capacity}
            detail={usageText(one.resource, one)}
          />
        </Card>
      ))}
      {output?.notes.map((note) => (
        <p key={note} class="dim">
          {note}
        </p>
      ))}
    </section>
  );
}
