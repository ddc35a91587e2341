/** The random faults of one run, as plain data. */
import { type Random, randomBelow } from "@sagong/base";

export interface ClusterSize {
  readonly servers: number;
  readonly managers: number;
  readonly schedulers: number;
  readonly nodes: number;
}

export type FaultAction =
  | { readonly kind: "kill-api-server"; readonly server: number; readonly downMs: number }
  | { readonly kind: "stop-api-server"; readonly server: number; readonly downMs: number }
  | { readonly kind: "stale-api-server"; readonly server: number; readonly forMs: number }
  | { readonly kind: "compact" }
  | {
      readonly kind: "stale-informer";
      readonly who: string;
      readonly resource: string;
      readonly forMs: number;
    }
  | { readonly kind: "break-watches"; readonly who: string }
  | { readonly kind: "slow"; readonly who: string; readonly forMs: number }
  | { readonly kind: "lose-requests"; readonly who: string; readonly forMs: number }
  | { readonly kind: "lose-answers"; readonly who: string; readonly forMs: number }
  | { readonly kind: "cut"; readonly who: string; readonly forMs: number }
  | { readonly kind: "kill"; readonly who: string; readonly downMs: number }
  | { readonly kind: "stop"; readonly who: string; readonly downMs: number }
  | { readonly kind: "pause-process"; readonly who: string; readonly forMs: number }
  | { readonly kind: "power-loss"; readonly node: number; readonly downMs: number }
  | { readonly kind: "unready-pod"; readonly node: number; readonly forMs: number };

export type FaultStep = { readonly atMs: number } & FaultAction;

export interface FaultPlanOptions {
  readonly size: ClusterSize;
  readonly safetyMs: number;
  /** The changes that users make. */
  readonly changes: readonly { readonly atMs: number }[];
  /** Resources whose watches may be delayed; `*` means all. */
  readonly resources: readonly string[];
}

/**
 * Plans the faults. Each run uses only some kinds of fault, so that one kind does not hide the
 * effects of another. Most faults strike during a change, and many strike the same program.
 */
export function planFaults(random: Random, about: FaultPlanOptions): FaultStep[] {
  const { safetyMs, changes } = about;
  const below = (limit: number): number => randomBelow(random, limit);
  const makers = FAULTS.filter(() => below(3) === 0);
  if (makers.length === 0) return [];
  const favourite = below(2) === 0 ? pickProgram({ ...about, below }) : undefined;
  return Array.from({ length: below(20) }, () => {
    const make = makers[below(makers.length)] ?? FAULTS[0];
    const change = changes[below(changes.length)];
    const anyMs = 2_000 + below(safetyMs - 2_000);
    const atMs = change && below(4) > 0 ? change.atMs - 1_000 + below(1_500) : anyMs;
    return {
      atMs: Math.min(Math.max(atMs, 0), safetyMs),
      ...make({ ...about, below, favourite }),
    };
  });
}

/** Whether the fault strikes a machine, or the agent on it. */
export function isNodeFault(action: FaultAction): boolean {
  return "node" in action || ("who" in action && action.who.startsWith("node-"));
}

interface FaultContext extends Pick<FaultPlanOptions, "size" | "resources"> {
  readonly below: (limit: number) => number;
  /** The program that most of the faults strike. */
  readonly favourite?: string | undefined;
}
type FaultMaker = (context: FaultContext) => FaultAction;

const FAULTS: readonly [FaultMaker, ...FaultMaker[]] = [
  ({ below, size }) => {
    const kind = below(3) === 0 ? "stop-api-server" : "kill-api-server";
    return { kind, server: below(size.servers), downMs: 200 + below(8_000) };
  },
  ({ below, size }) => {
    return { kind: "stale-api-server", server: below(size.servers), forMs: 500 + below(4_000) };
  },
  () => ({ kind: "compact" }),
  (context) => staleInformerFault(context),
  (context) => staleInformerFault(context),
  (context) => ({ kind: "break-watches", who: pickProgram(context) }),
  (context) => ({ kind: "slow", who: pickProgram(context), forMs: 1_000 + context.below(10_000) }),
  (context) => ({
    kind: "lose-requests",
    who: pickProgram(context),
    forMs: 500 + context.below(6_000),
  }),
  (context) => ({
    kind: "lose-answers",
    who: pickProgram(context),
    forMs: 500 + context.below(6_000),
  }),
  (context) => ({ kind: "cut", who: pickProgram(context), forMs: 500 + context.below(20_000) }),
  (context) => ({
    kind: context.below(3) === 0 ? "stop" : "kill",
    who: pickProgram(context),
    downMs: 1_000 + context.below(8_000),
  }),
  (context) => ({
    kind: "pause-process",
    who: pickProgram(context),
    forMs: 100 + context.below(2_500),
  }),
  ({ below, size }) => ({
    kind: "power-loss",
    node: below(size.nodes),
    downMs: 500 + below(8_000),
  }),
  ({ below, size }) => ({
    kind: "unready-pod",
    node: below(size.nodes),
    forMs: 500 + below(6_000),
  }),
];

function staleInformerFault(context: FaultContext): FaultAction {
  const { below, resources } = context;
  const resource = resources[below(resources.length)] ?? "*";
  return { kind: "stale-informer", who: pickProgram(context), resource, forMs: 500 + below(6_000) };
}

/** A random program. Controllers are more likely than others, because most mistakes would be in them. */
function pickProgram({ below, size, favourite }: FaultContext): string {
  if (favourite !== undefined && below(3) > 0) return favourite;
  const kind = below(5);
  if (kind < 3) return `controller-manager-${below(size.managers)}`;
  if (kind < 4) return `scheduler-${below(size.schedulers)}`;
  return `node-${below(size.nodes)}`;
}
