/** `/debug/api_priority_and_fairness/dump_…`: priority levels, queues and waiting requests as text. Pure. */
import { microTimeText } from "@sagong/api/meta";
import { escapeLine } from "@sagong/base";
import type { PriorityAndFairness } from "./priority-and-fairness.ts";

export const DUMPS_PATH = "/debug/api_priority_and_fairness/";

type Cell = boolean | number | string;

/** Undefined if the dump does not exist. */
export function renderDebugDump(fairness: PriorityAndFairness, path: string): string | undefined {
  switch (path.slice(DUMPS_PATH.length)) {
    case "dump_priority_levels":
      return formatTable([LEVEL_COLUMNS, ...levelRows(fairness)]);
    case "dump_queues":
      return formatTable([QUEUE_COLUMNS, ...queueRows(fairness)]);
    case "dump_requests":
      return formatTable([REQUEST_COLUMNS, ...requestRows(fairness)]);
    default:
      return undefined;
  }
}

const LEVEL_COLUMNS = [
  "PriorityLevelName",
  "ActiveQueues",
  "IsIdle",
  "IsQuiescing",
  "WaitingRequests",
  "ExecutingRequests",
  "DispatchedRequests",
  "RejectedRequests",
  "TimedoutRequests",
  "CancelledRequests",
];

function levelRows({ levels }: PriorityAndFairness): readonly (readonly Cell[])[] {
  return levels.map((level) => [
    level.name,
    level.queues.filter(({ requests }) => requests.length > 0).length,
    level.waiting + level.executing === 0,
    false,
    level.waiting,
    level.executing,
    level.dispatched,
    level.rejected,
    level.timedOut,
    level.cancelled,
  ]);
}

const QUEUE_COLUMNS = ["PriorityLevelName", "Index", "PendingRequests", "InitialSeatsSum"];

function queueRows({ levels }: PriorityAndFairness): readonly (readonly Cell[])[] {
  return levels.flatMap(({ name, queues }) =>
    queues.map(({ requests }, index) => [
      name,
      index,
      requests.length,
      requests.reduce((sum, { seats }) => sum + seats, 0),
    ]),
  );
}

const REQUEST_COLUMNS = [
  "PriorityLevelName",
  "FlowSchemaName",
  "QueueIndex",
  "RequestIndexInQueue",
  "FlowDistingsher", // Same spelling as in kube-apiserver.
  "ArriveTime",
  "InitialSeats",
];

function requestRows({ levels }: PriorityAndFairness): readonly (readonly Cell[])[] {
  return levels.flatMap(({ name, queues }) =>
    queues.flatMap(({ requests }, queue) =>
      requests.map(({ flowSchema, distinguisher, arrivedMs, seats }, index) => [
        name,
        flowSchema,
        queue,
        index,
        // User names may contain any characters.
        escapeLine(distinguisher),
        microTimeText(arrivedMs),
        seats,
      ]),
    ),
  );
}

/** Formats a table. Cells end with a comma, and columns are aligned. */
function formatTable(rows: readonly (readonly Cell[])[]): string {
  const texts = rows.map((row) =>
    row.map((cell, i) => (i < row.length - 1 ? `${String(cell)},` : String(cell))),
  );
  const widths = texts[0]?.map((_, i) => Math.max(...texts.map((row) => row[i]?.length ?? 0)));
  return texts
    .map((row) =>
      row
        .map((cell, i) => cell.padEnd((widths?.[i] ?? 0) + 1))
        .join("")
        .trimEnd(),
    )
    .map((line) => `${line}\n`)
    .join("");
}
