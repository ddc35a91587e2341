/** Decides with the end of a running pod's log whether a suspicious setting does harm. Pure. */
import type { Stored } from "@sagong/api";
import type { Pod } from "@sagong/api/gen/core-v1";
import type { Answer } from "../answer.ts";
import type { Facts } from "../facts.ts";
import { asDoubt } from "../remarks.ts";
import type { LoggedError } from "./error-tally.ts";

const TAIL = { tailLines: 500, limitBytes: 1024 * 1024 };
/** An older error may be over. */
const RECENT_MS = 10 * 60_000;

/** The errors at the end of the logs of all containers. */
export function lastErrors(facts: Facts, { metadata, spec }: Stored<Pod>): readonly LoggedError[] {
  const { namespace = "", name: pod } = metadata;
  return (spec?.containers ?? []).flatMap(({ name: container }) =>
    facts.errors({ namespace, pod, container, ...TAIL }),
  );
}

/** Programs try optional things once at their start, so only a repeated error counts. */
function isOngoing(facts: Facts, errors: readonly LoggedError[]): boolean {
  const recent = errors.filter(({ atMs }) => !(facts.nowMs - atMs > RECENT_MS));
  return recent.length > 1 || recent.some(({ count }) => count > 1);
}

/** Returns the suspicion as a problem if `errors` go on, and otherwise as a doubt. */
export function judgeSuspicion(
  facts: Facts,
  suspicion: Answer,
  errors: readonly LoggedError[],
): Answer {
  const last = errors.at(-1);
  const answer = last ? { ...suspicion, evidence: [last.line] } : suspicion;
  return isOngoing(facts, errors) ? answer : asDoubt(answer);
}
