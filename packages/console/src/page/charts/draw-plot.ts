/** Draws a usage chart with uPlot. This file is loaded on demand. */
import type { UsageHistory } from "@sagong/client/agent";
import uPlot from "uplot";
import { type ChartedResource, startOf, timesOf, topOf, unitOf } from "../../charts/chart-scale.ts";
import { timeOfDayText } from "../ui/time.tsx";

export interface PlotContent {
  readonly resource: ChartedResource;
  readonly history: UsageHistory;
  /** Called with the step below the pointer. */
  readonly onPoint: (step: number | undefined) => void;
}

/** The margins of the plot area. 6-charts.css places the marks of changes with the same ones. */
const AXIS_PX = 48;
const RIGHT_PX = 16;
const MINUTES = [1, 2, 5, 10, 15, 30].map((minutes) => minutes * 60_000);

/**
 * Fills the element, and follows its size and the colour scheme. Returns a function that removes
 * the plot.
 */
export function drawPlot(element: HTMLElement, content: PlotContent): () => void {
  const { resource, history } = content;
  const top = topOf(resource, history);
  const { size } = unitOf(resource, top);
  const { used, requested, limit } = history[resource];
  const lines = [used, requested, limit].map((series) =>
    series.map((value) => (value === null || value > top ? null : value / size)),
  );
  const plot = new uPlot(optionsOf(element, content), [[...timesOf(history)], ...lines], element);
  const resizes = new ResizeObserver(() => plot.setSize(sizeOf(element)));
  resizes.observe(element);
  const scheme = matchMedia("(prefers-color-scheme: dark)");
  const redraw = (): void => plot.redraw();
  scheme.addEventListener("change", redraw);
  return () => {
    scheme.removeEventListener("change", redraw);
    resizes.disconnect();
    plot.destroy();
  };
}

function optionsOf(element: HTMLElement, content: PlotContent): uPlot.Options {
  const { resource, history, onPoint } = content;
  const top = topOf(resource, history);
  const { size, suffix } = unitOf(resource, top);
  // A canvas knows no tokens, so the browser resolves them on the element.
  const colour =
    (token: string, percent = 100) =>
    (): string => {
      element.style.color = `color-mix(in srgb, var(${token}) ${percent}%, transparent)`;
      return getComputedStyle(element).color;
    };
  const font = `11px ${getComputedStyle(element).fontFamily}`;
  const axis = { font, stroke: colour("--dim"), ticks: { show: false }, gap: 6 };
  const guide = { width: 1, points: { show: false }, paths: uPlot.paths.stepped?.({ align: 1 }) };
  const curve = resource === "cpu" ? "--series-1" : "--series-2";
  return {
    ...sizeOf(element),
    ms: 1,
    padding: [8, RIGHT_PX, 0, 0],
    legend: { show: false },
    cursor: { y: false, points: { show: false }, drag: { x: false, y: false } },
    scales: { x: { range: [startOf(history), history.endMs] }, y: { range: [0, top / size] } },
    axes: [
      {
        ...axis,
        size: 24,
        space: 64,
        incrs: MINUTES,
        grid: { show: false },
        values: (_plot, times) => times.map((ms) => timeOfDayText(ms).slice(0, "00:00".length)),
      },
      {
        ...axis,
        size: AXIS_PX,
        space: 28,
        grid: { stroke: colour("--line"), width: 1 },
        values: (_plot, values) => values.map((value) => (value === 0 ? "0" : value + suffix)),
      },
    ],
    series: [
      {},
      { stroke: colour(curve), fill: colour(curve, 12), width: 1.5, points: { show: false } },
      { ...guide, stroke: colour("--faint"), dash: [6, 4] },
      { ...guide, stroke: colour("--series-3") },
    ] as uPlot.Series[], // `paths` is defined in the complete build of uPlot.
    hooks: { setCursor: [({ cursor }) => onPoint(cursor.idx ?? undefined)] },
  };
}

function sizeOf({ clientWidth, clientHeight }: HTMLElement): { width: number; height: number } {
  return { width: clientWidth, height: clientHeight };
}
