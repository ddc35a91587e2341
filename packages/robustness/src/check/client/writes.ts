/**
 * The writes of the shipped client.
 *
 * Verified:
 * - `client-verdict-true`: a call that resolved has written once. A call whose error says that its
 *   write did not happen has not written. No call writes twice. If every connection was refused,
 *   the error says that the write did not happen;
 * - `client-write-ends`: a write that a survivor has passed on to a lost leader ends in time;
 * - `client-no-lost-update`: each `transact()` on a counter adds one to the value before it.
 */
import { addToGroup } from "@sagong/base";
import type { Operation, Violation } from "../../history/history.ts";
import type { ServiceWrite } from "../../history/service-history.ts";
import { describePair } from "../model/compare-answers.ts";
import { putValuesOf } from "../request-effects.ts";
import type { ClientFacts } from "./check-client.ts";
import { deadlineAfter } from "./steady-times.ts";

/** The numbers of writes that fit each verdict. */
const TIMES: Readonly<Record<ServiceWrite["verdict"], readonly number[]>> = {
  happened: [1],
  "did not happen": [0],
  "may have happened": [0, 1],
};

export function checkWrites(
  writes: readonly ServiceWrite[],
  facts: ClientFacts,
): readonly Violation[] {
  const { store, seenMs } = facts;
  const violations: Violation[] = [];
  const byValue = new Map(writes.map((write) => [write.value, write]));
  const revisions = new Map<ServiceWrite, number[]>();
  for (const { revision, event } of store.eventsIn("service/")) {
    if (event.kind !== "put") continue;
    const { key, value } = event.kv;
    const write = byValue.get(value.slice(value.indexOf(" ") + 1));
    if (write) addToGroup(revisions, write, revision);
    if (write?.kind !== "transact") continue;
    const before = store.get(key, revision - 1);
    if (Number.parseInt(value, 10) === Number.parseInt(before?.value ?? "0", 10) + 1) continue;
    const text = `transact() was to add one to ${describePair(before)}, and wrote ${describePair(event.kv)}`;
    violations.push({ guarantee: "client-no-lost-update", text, atMs: seenMs(revision) });
  }
  const attempts = new Map<string, Operation[]>();
  for (const operation of facts.operations) {
    for (const value of putValuesOf(operation.request)) addToGroup(attempts, value, operation);
  }
  for (const write of writes) {
    const sent = attempts.get(write.value)?.filter(mayHaveArrived) ?? [];
    violations.push(...checkVerdict(write, sent, revisions.get(write) ?? []));
    violations.push(...checkEnd(write, sent, facts));
  }
  return violations;
}

function checkVerdict(
  write: ServiceWrite,
  sent: readonly Operation[],
  made: readonly number[],
): readonly Violation[] {
  const { kind, verdict, error = "no error", calledMs: atMs } = write;
  const isVague = verdict === "may have happened" && kind !== "transact" && sent.length === 0;
  if (TIMES[verdict].includes(made.length) && !isVague) return [];
  const truth = isVague ? "It was never sent" : `Its revisions: ${made.join(", ") || "none"}`;
  const text = `${describeWrite(write)} ${verdict}, by its client (${error}). ${truth}`;
  return [{ guarantee: "client-verdict-true", text, atMs }];
}

function checkEnd(
  write: ServiceWrite,
  sent: readonly Operation[],
  { steady = [] }: ClientFacts,
): readonly Violation[] {
  const { calledMs, settledMs } = write;
  const takeovers = steady.filter(
    ({ survivors, fromMs, failoverMs }) =>
      Math.abs(calledMs - fromMs) < failoverMs &&
      sent.every(({ member }) => survivors?.includes(member)),
  );
  const atMs = deadlineAfter(calledMs, takeovers);
  if (sent.length === 0 || settledMs <= atMs) return [];
  const text = `${describeWrite(write)} was due at ${atMs} ms, and ended at ${settledMs} ms`;
  return [{ guarantee: "client-write-ends", text, atMs }];
}

function describeWrite({ client, kind, value }: ServiceWrite): string {
  return `${client}'s ${kind} of "${value}"`;
}

function mayHaveArrived({ outcome }: Operation): boolean {
  return outcome.kind !== "refused" || !outcome.error.includes("ECONNREFUSED");
}
