/** Ends the old writers of volumes. Releases, rollbacks and `sagong dev` do this before they apply workloads. */
import {
  CRON_JOBS,
  DAEMON_SETS,
  DEPLOYMENTS,
  isApiError,
  JOBS,
  type KubeObject,
  PODS,
  REPLICA_SETS,
  type Resource,
  STATEFUL_SETS,
} from "@sagong/api";
import { delay } from "@sagong/base";
import { CommandError, type Session } from "@sagong/client/session";
import { applyPlan, type PlanWriter } from "../apply-plan.ts";
import { objectName, podTemplateOf } from "../object-kinds.ts";
import type { PlanStep } from "../plan-project.ts";
import { type Handover, planHandover } from "./plan-handover.ts";
import { writtenPlaces } from "./written-places.ts";

export interface HandoverContext {
  readonly session: Session;
  readonly writer: PlanWriter;
  readonly say: (sentence: string) => void;
  readonly timeoutMs: number;
  /** Throws if the command may no longer write. */
  readonly checkLease?: () => void;
}

const POLL_MS = 250;
/** Owners come first: if one is seen idle, the later lists have all that it has created. */
const LISTED: readonly Resource[] = [
  CRON_JOBS,
  DAEMON_SETS,
  DEPLOYMENTS,
  STATEFUL_SETS,
  JOBS,
  REPLICA_SETS,
  PODS,
];

/** Resolves when the next steps may be applied. Rejects if an old writer does not end in time. */
export async function handOverVolumes(given: Handover, context: HandoverContext): Promise<void> {
  const { session, writer, say, timeoutMs, checkLease } = context;
  const { clock, signal } = session;
  const handover = inNamespace(given, session.namespace);
  if (handover.next.every(({ object }) => writtenPlaces(object).length === 0)) return;
  const namespaces = new Set(handover.wanted.map(({ metadata }) => metadata.namespace));
  const untilMs = clock.monotonicMs() + timeoutMs;
  const handled = new Set<string>();
  for (;;) {
    const writers = planHandover(handover, await listWorkloads(session, namespaces));
    const [first] = writers;
    if (!first) return;
    for (const { workload, successor, stop } of writers) {
      const name = objectName(workload);
      const heir = objectName(successor) === name ? "its next version" : objectName(successor);
      const line = `${stop ? "Stopping" : "Waiting for the end of"} ${name}, because ${heir} gets its volume`;
      const key = `${workload.metadata.uid} ${line}`;
      if (handled.has(key)) continue;
      handled.add(key);
      say(line);
      if (stop) await applyPlan(session, [stop], writer, checkLease);
    }
    if (clock.monotonicMs() >= untilMs) {
      const name = objectName(first.workload);
      throw new CommandError(
        `${objectName(first.successor)} cannot start, because ${name} still uses its volume after ${timeoutMs / 1_000} s: see sagong why ${name} -n ${first.workload.metadata.namespace}`,
      );
    }
    await delay(clock, POLL_MS, signal);
  }
}

function inNamespace(handover: Handover, namespace: string): Handover {
  const place = (object: KubeObject): KubeObject => ({
    ...object,
    metadata: { ...object.metadata, namespace: object.metadata.namespace || namespace },
  });
  const placeStep = (step: PlanStep): PlanStep => ({ ...step, object: place(step.object) });
  return {
    ...handover,
    wanted: handover.wanted.filter(podTemplateOf).map(place),
    next: handover.next.map(placeStep),
    later: handover.later.map(placeStep),
  };
}

async function listWorkloads(
  { calls }: Session,
  namespaces: ReadonlySet<string | undefined>,
): Promise<readonly KubeObject[]> {
  const lists: (readonly KubeObject[])[] = [];
  for (const namespace of namespaces) {
    for (const resource of LISTED) {
      try {
        lists.push((await calls.list(resource, { namespace })).items);
      } catch (error) {
        // A narrow role omits the kinds that its project does not use.
        const isNeeded = resource === PODS || resource === REPLICA_SETS;
        if (isNeeded || !isApiError(error, "Forbidden")) throw error;
      }
    }
  }
  return lists.flat();
}
