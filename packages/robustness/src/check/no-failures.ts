/**
 * Checks a run without faults, whose clients are patient: the store answers every request.
 * A refusal is an answer, unless its reason is the load. A call that its caller cancels needs none.
 */
import { isEtcdError } from "@sagong/kv/client";
import type { History, Violation } from "../history/history.ts";
import { describeRequest } from "./describe-operation.ts";

/** A request may have a megabyte. */
const SHOWN_CHARACTERS = 80;
/** A lock's waiter cancels its write when its short lease ends on a slow link. */
const CANCELLED = "the call was cancelled";

export function checkNoFailures({ operations }: Pick<History, "operations">): readonly Violation[] {
  return operations.flatMap(({ client, member, request, outcome, calledMs }) => {
    if (outcome.kind === "answered" || outcome.error === CANCELLED) return [];
    if (outcome.kind === "refused" && !isEtcdError(outcome.error, "tooManyRequests")) return [];
    const asked = describeRequest(request).slice(0, SHOWN_CHARACTERS);
    const text = `${client} at ${member} got "${outcome.error}", although there was no fault: ${asked}`;
    return [{ guarantee: "no-failure-without-fault", text, atMs: calledMs }];
  });
}
