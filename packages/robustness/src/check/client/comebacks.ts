/**
 * The registrations, leaderships and mirrors that the shipped client keeps up by itself.
 *
 * Verified, `client-comes-back`: after a loss, a registered key is in the store again, the only
 * candidate of an election leads again, and a mirror is current again. `lead()` does not give up.
 */
import type { Violation } from "../../history/history.ts";
import type { Feed, Kept, ServiceHistory } from "../../history/service-history.ts";
import type { ClientFacts } from "./check-client.ts";
import { deadlineAfter } from "./steady-times.ts";

/** The timeout of a call that was sent to a bad member. */
const CALL_MS = 10_000;
/** A new leader adds two election timeouts to a lease, and looks for expired ones twice a second. */
const EXPIRY_MS = 2_500;

interface Outage {
  readonly what: string;
  readonly fromMs: number;
  readonly toMs: number;
  readonly graceMs: number;
}

export function checkComebacks(services: ServiceHistory, facts: ClientFacts): readonly Violation[] {
  const guarantee = "client-comes-back";
  const outages = [
    ...services.kept.flatMap((kept) =>
      kept.kind === "registration" ? findAbsences(kept, facts) : findVacancies(kept, services),
    ),
    ...services.feeds.flatMap(findStaleTimes),
  ];
  return [
    ...outages.flatMap(({ what, fromMs, toMs, graceMs }) => {
      const atMs = deadlineAfter(fromMs, facts.steady ?? [], { graceMs });
      if (toMs <= atMs) return [];
      return [
        { guarantee, text: `${what} was lost at ${fromMs} ms, and not back by ${atMs} ms`, atMs },
      ];
    }),
    ...services.kept.flatMap(({ client, kind, error, endedMs: atMs }) =>
      error === undefined
        ? []
        : [{ guarantee, text: `${client}'s ${kind} gave up: ${error}`, atMs }],
    ),
  ];
}

function findAbsences({ key, endedMs }: Kept, { store, seenMs }: ClientFacts): readonly Outage[] {
  const events = store.eventsIn(key);
  return events.flatMap(({ revision, event }, i) => {
    if (event.kind !== "delete") return [];
    const next = events[i + 1];
    const toMs = Math.min(endedMs, next ? seenMs(next.revision) : Infinity);
    return [
      { what: `the registered key ${key}`, fromMs: seenMs(revision), toMs, graceMs: CALL_MS },
    ];
  });
}

/** The key of the last term may have to expire first. */
function findVacancies(
  { key, ttlMs, endedMs }: Kept,
  { holds }: ServiceHistory,
): readonly Outage[] {
  const terms = holds.filter(({ name }) => name === key);
  return terms.map(({ lostMs }, i) => ({
    what: `the leadership of ${key}`,
    fromMs: lostMs,
    toMs: terms[i + 1]?.settledMs ?? endedMs,
    graceMs: CALL_MS + ttlMs + EXPIRY_MS,
  }));
}

function findStaleTimes({ client, steps, endedMs }: Feed): readonly Outage[] {
  const reports = steps.filter((step) => step.kind === "status");
  return reports.flatMap(({ isCurrent, atMs }, i) => {
    const toMs = reports[i + 1]?.atMs ?? endedMs;
    return isCurrent ? [] : [{ what: `${client}'s mirror`, fromMs: atMs, toMs, graceMs: CALL_MS }];
  });
}
