/**
 * The writes of the shipped client.
 *
 * Verified:
 * - `client-verdict-true`: a call that resolved has written once. A call whose error says that its
 *   write did not happen has not written. No call writes twice. If every connection was refused,
 *   the error says that the write did not happen;
 * - `client-no-lost-update`: each `transact()` on a counter adds one to the value before it.
 */
import { addToGroup } from "@sagong/base";
import type { Operation, Violation } from "../../history/history.ts";
import type { ServiceWrite } from "../../history/service-history.ts";
import { describePair } from "../model/compare-answers.ts";
import { putValuesOf } from "../request-effects.ts";
import type { ClientFacts } from "./check-client.ts";

/** The numbers of writes that fit each verdict. */
const TIMES: Readonly<Record<ServiceWrite["verdict"], readonly number[]>> = {
  happened: [1],
  "did not happen": [0],
  "may have happened": [0, 1],
};

export function checkWrites(
  writes: readonly ServiceWrite[],
  { store, seenMs, operations }: ClientFacts,
): readonly Violation[] {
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
  const sent = new Set(
    operations.filter(mayHaveArrived).flatMap((one) => putValuesOf(one.request)),
  );
  for (const write of writes) {
    const { client, kind, value, verdict, error = "no error", calledMs: atMs } = write;
    const made = revisions.get(write) ?? [];
    const isVague = verdict === "may have happened" && kind !== "transact" && !sent.has(value);
    if (TIMES[verdict].includes(made.length) && !isVague) continue;
    const text = `${client}'s ${kind} of "${value}" ${verdict}, by its client (${error}). ${isVague ? "It was never sent" : `The revisions that wrote it: ${made.join(", ") || "none"}`}`;
    violations.push({ guarantee: "client-verdict-true", text, atMs });
  }
  return violations;
}

function mayHaveArrived({ outcome }: Operation): boolean {
  return outcome.kind !== "refused" || !outcome.error.includes("ECONNREFUSED");
}
