/** Crashes during the store's background work, and requests that overload it. */
import type { Loss, SimulatedMember } from "../member/simulated-member.ts";
import { randomBetween, oneOf, shuffle } from "../traffic/random-choices.ts";
import { type Fault, numberParameter, type ScheduledFault, textParameter } from "./fault.ts";
import type { FaultContext, Undo } from "./fault-context.ts";
import { restartWithFlags } from "./version-faults.ts";

const AS_IF_NOT_BEGUN =
  "the work is done whole, goes on, or has not begun: revisions never go back";

export const STORAGE_WORK_FAULTS: readonly Fault[] = [
  crashDuringWorkFault("crash-in-compaction", (context) => context.clients?.compactNow()),
  crashDuringWorkFault("crash-in-batch", (context) => context.clients?.burst(100)),
  {
    group: "storage-work",
    name: "quota-hit",
    items: ["quota hit"],
    isCovered: true,
    promise: "writes are refused before they are applied; deletes, compactions and reads go on",
    plan: (random) => ({
      durationMs: randomBetween(random, [5_000, 15_000]),
      parameters: { quotaBytes: randomBetween(random, [1, 256]) * 1024 },
    }),
    apply: (context, planned) =>
      restartWithFlags(context, context.members, () => ({
        quotaBackendBytes: numberParameter(planned, "quotaBytes"),
      })),
  },
  {
    group: "storage-work",
    name: "large-requests",
    items: ["large requests"],
    isCovered: true,
    promise: "up to the limit they are served, beyond it refused; heartbeats do not wait for them",
    plan: (random) => ({ durationMs: randomBetween(random, [2_000, 5_000]), parameters: {} }),
    apply: ({ clients }, { durationMs }) => clients?.sendLargeRequests(durationMs),
  },
];

function crashDuringWorkFault(name: string, work: (context: FaultContext) => void): Fault {
  return {
    group: "storage-work",
    name,
    items: ["crash at each compaction/defrag/batch point"],
    isCovered: true,
    promise: AS_IF_NOT_BEGUN,
    plan: (random) => ({
      durationMs: randomBetween(random, [1_000, 6_000]),
      parameters: {
        afterMs: randomBetween(random, [0, 400]),
        loss: oneOf(random, ["process", "power"]),
        members: oneOf(random, ["one", "all"]),
      },
    }),
    apply: (context, planned) => {
      work(context);
      return crashAfter(context, planned);
    },
  };
}

function crashAfter(context: FaultContext, planned: ScheduledFault): Undo {
  const loss: Loss = textParameter(planned, "loss") === "power" ? "power" : "process";
  const isAll = textParameter(planned, "members") === "all";
  const struck: readonly SimulatedMember[] = isAll
    ? context.members
    : shuffle(context.random, context.members).slice(0, 1);
  let up: Undo = () => {};
  const cancel = context.after(numberParameter(planned, "afterMs"), () => {
    up = context.down(struck, loss);
  });
  return () => {
    cancel();
    up();
  };
}
