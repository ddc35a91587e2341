/** One resource's chart, with its legend and the changes of the object. */
import { useSignal } from "@preact/signals";
import type { UsageHistory } from "@sagong/client/agent";
import type { JSX } from "preact";
import { useEffect, useRef } from "preact/hooks";
import {
  type ChartedResource,
  peakOf,
  startOf,
  timesOf,
  usageText,
} from "../../charts/chart-scale.ts";
import type { ChangeMark } from "../../protocol/timeline.ts";
import { ErrorNote } from "../error-note.tsx";
import { Card } from "../ui/card.tsx";
import { clockText } from "../ui/time.tsx";
import { useModule } from "../use-module.ts";
import { ChangeMarks } from "./change-marks.tsx";

export interface UsageChartProps {
  readonly resource: ChartedResource;
  readonly history: UsageHistory;
  readonly changes: readonly ChangeMark[];
  readonly limitName: "Limit" | "Capacity";
}

const TITLES = { cpu: "CPU", memory: "Memory" } as const;

export function UsageChart({
  resource,
  history,
  changes,
  limitName,
}: UsageChartProps): JSX.Element {
  const frame = useRef<HTMLDivElement>(null);
  const pointed = useSignal<number | undefined>(undefined);
  const { module, error } = useModule(() => import("./draw-plot.ts"));
  useEffect(() => {
    const onPoint = (step: number | undefined): void => void (pointed.value = step);
    return frame.current
      ? module?.drawPlot(frame.current, { resource, history, onPoint })
      : undefined;
  }, [module, history]);
  const { used, requested, limit } = history[resource];
  const step = pointed.value ?? used.length - 1;
  /** The step of the legend. If nothing ran at `step`, it is the last one with pods. */
  const measured =
    typeof used[step] === "number" ? step : used.findLastIndex((one) => one !== null);
  const text = (amount: number | null | undefined): string =>
    typeof amount === "number" ? usageText(resource, amount) : "no data";
  const startMs = startOf(history);
  const summary = `${TITLES[resource]} since ${clockText(startMs)}: now ${text(used.at(-1))}, at most ${text(peakOf(used))}`;
  const value = (
    <span class="chart-value">
      {pointed.value !== undefined && <span>{clockText(timesOf(history)[step] ?? 0)}</span>}
      <strong>{text(used[step])}</strong>
    </span>
  );
  return (
    <Card title={TITLES[resource]} actions={value} class="chart">
      <ErrorNote error={error} />
      <div class="chart-area">
        <div class="chart-plot" ref={frame} role="img" aria-label={summary} />
        <ChangeMarks changes={changes} startMs={startMs} endMs={history.endMs} />
      </div>
      <ul class="chart-legend">
        <li class={resource}>Peak {text(peakOf(used))}</li>
        <GuideLegend
          kind="requested"
          name="Request"
          resource={resource}
          amount={requested[measured]}
        />
        <GuideLegend kind="limit" name={limitName} resource={resource} amount={limit[measured]} />
        {changes.some(({ atMs }) => atMs >= startMs) && <li class="change">Change</li>}
      </ul>
    </Card>
  );
}

interface GuideLegendProps {
  readonly kind: "requested" | "limit";
  readonly name: string;
  readonly resource: ChartedResource;
  readonly amount: number | null | undefined;
}

function GuideLegend({ kind, name, resource, amount }: GuideLegendProps): JSX.Element {
  if (typeof amount !== "number") return <li class="unset">No {name.toLowerCase()}</li>;
  return <li class={kind}>{`${name} ${usageText(resource, amount)}`}</li>;
}
