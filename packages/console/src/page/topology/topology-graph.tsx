/** Draws a topology from left to right. Loaded on demand, together with the layout library. */
import { Graph, layout } from "@dagrejs/dagre";
import { useSignal } from "@preact/signals";
import type { JSX } from "preact";
import { useLayoutEffect, useMemo, useRef } from "preact/hooks";
import type { Topology, TopologyBox } from "../../protocol/topology.ts";
import { Box, hasDetailLine } from "./box.tsx";

/** The heights must match those in 4-topology.css. */
const BOX_PX = { padding: 18, kind: 20, member: 24, more: 20, problem: 17 };
/** The most lines of a problem, and the characters that surely fit on one. */
const PROBLEM = { lines: 3, lineLength: 18 };
const WIDTH_PX = { least: 168, most: 232 };
const GAP_PX = { column: 44, row: 12, margin: 16 };

interface Point {
  readonly x: number;
  readonly y: number;
}

interface Rectangle extends Point {
  readonly width: number;
  readonly height: number;
}

interface Drawing {
  readonly width: number;
  readonly height: number;
  /** The centre and size of each box, by its id. */
  readonly places: ReadonlyMap<string, Rectangle>;
  readonly paths: readonly { readonly points: readonly Point[]; readonly isBroken: boolean }[];
}

export function TopologyGraph({ topology }: { readonly topology: Topology }): JSX.Element {
  const frame = useRef<HTMLDivElement>(null);
  const room = useSignal(0);
  useLayoutEffect(() => {
    const observer = new ResizeObserver(([entry]) => {
      // Drawing changes the size again, which an observer must not do in the same frame.
      requestAnimationFrame(() => (room.value = entry?.contentRect.width ?? 0));
    });
    room.value = frame.current?.clientWidth ?? 0;
    if (frame.current) observer.observe(frame.current);
    return () => observer.disconnect();
  }, []);
  const { width, height, places, paths } = useMemo(
    () => fit(topology, room.value),
    [topology, room.value],
  );
  return (
    <div class="topology-graph" ref={frame} tabIndex={0} role="group" aria-label="Graph">
      <div style={{ width: `${width}px`, height: `${height}px` }}>
        <svg width={width} height={height} aria-hidden="true">
          {paths
            .toSorted((a, b) => Number(a.isBroken) - Number(b.isBroken))
            .map(({ points, isBroken }, index) => (
              <g key={index} class={isBroken ? "broken" : undefined}>
                <path d={curveThrough(points)} />
                <path class="tip" d={`M${points.at(-1)?.x} ${points.at(-1)?.y}l-6 -3.5v7z`} />
              </g>
            ))}
        </svg>
        {topology.boxes.map((box) => {
          const { x = 0, y = 0, width: w = 0, height: h = 0 } = places.get(box.id) ?? {};
          const style = {
            left: `${x - w / 2}px`,
            top: `${y - h / 2}px`,
            width: `${w}px`,
            height: `${h}px`,
          };
          return (
            <div key={box.id} style={style}>
              <Box box={box} />
            </div>
          );
        })}
      </div>
    </div>
  );
}

/** Makes the boxes narrower if the graph would not fit into `room`. */
function fit(topology: Topology, room: number): Drawing {
  const wide = draw(topology, WIDTH_PX.most);
  if (wide.width <= room) return wide;
  const columns = new Set([...wide.places.values()].map(({ x }) => x)).size;
  const width = Math.floor(WIDTH_PX.most - (wide.width - room) / columns);
  return draw(topology, Math.max(WIDTH_PX.least, width));
}

function draw({ boxes, links }: Topology, width: number): Drawing {
  const graph = new Graph();
  const { column, row, margin } = GAP_PX;
  graph.setGraph({
    rankdir: "LR",
    ranksep: column,
    nodesep: row,
    edgesep: row,
    marginx: margin,
    marginy: margin,
  });
  for (const box of boxes) graph.setNode(box.id, { width, height: heightOf(box) });
  for (const { from, to } of links) graph.setEdge(from, to, {});
  layout(graph);
  // The layout adds the positions to the labels.
  const placeOf = (id: string): Rectangle => graph.node(id) as Rectangle;
  const paths = links.map(({ from, to, isBroken }) => {
    const [start, end] = [placeOf(from), placeOf(to)];
    const { points = [] } = graph.edge(from, to) as { readonly points?: readonly Point[] };
    // A link that skips a column passes it between the boxes.
    const passes = points
      .filter((_, index) => index > 0 && index < points.length - 1 && index % 2 === 0)
      .flatMap(({ x, y }) => [
        { x: x - width / 2, y },
        { x: x + width / 2, y },
      ]);
    const ends = [
      { x: start.x + width / 2, y: start.y },
      ...passes,
      { x: end.x - width / 2, y: end.y },
    ];
    return { points: ends, isBroken };
  });
  const size = graph.graph() as Pick<Rectangle, "width" | "height">;
  const places = new Map(boxes.map(({ id }) => [id, placeOf(id)]));
  return { width: size.width, height: size.height, places, paths };
}

function heightOf(box: TopologyBox): number {
  const { members, more, problem = "" } = box;
  const notes = Number(more > 0) + Number(hasDetailLine(box));
  const problemLines = Math.min(PROBLEM.lines, Math.ceil(problem.length / PROBLEM.lineLength));
  const text = members.length * BOX_PX.member + notes * BOX_PX.more + problemLines * BOX_PX.problem;
  return BOX_PX.padding + BOX_PX.kind + text;
}

/** Leaves and reaches each point horizontally. */
function curveThrough(points: readonly Point[]): string {
  return points
    .map(({ x, y }, index) => {
      const previous = points[index - 1];
      if (!previous) return `M${x} ${y}`;
      const middle = (previous.x + x) / 2;
      return `C${middle} ${previous.y} ${middle - 6} ${y} ${x} ${y}`;
    })
    .join("");
}
