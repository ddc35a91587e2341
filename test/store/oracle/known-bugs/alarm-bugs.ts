/** Known bugs of etcd in requests while an alarm is on. */
import { AlarmType, KvService, type TxnRequest } from "@sagong/kv/testing";
import { differingParts } from "../step.ts";
import { type KnownBug, DENIED, NO_USER } from "./known-bug.ts";

export const ALARM_BUGS: readonly KnownBug[] = [
  {
    // etcd 3.7 uses another library for the text form of messages.
    name: "etcd since 3.7 has other spaces in the alarms of its status",
    beginsIn: 7,
    goneIn: Number.POSITIVE_INFINITY,
    isMet: ({ ours, theirs }) =>
      differingParts(ours, theirs).every(
        (part) =>
          part.path.startsWith("answer.errors.") &&
          String(part.ours).replaceAll(" ", "") === String(part.theirs).replaceAll(" ", ""),
      ),
  },
  {
    name: "etcd before 3.6 goes by the last of two alarms alone, and by neither when one has ended",
    goneIn: 6,
    endsProgram: true,
    isMet: ({ ours, theirs, alarms }) => {
      // Later differences may be a consequence of the first one.
      const [first] = differingParts(ours, theirs);
      const refusal = refusingAlarmOf(first?.ours);
      const otherRefusal = refusingAlarmOf(first?.theirs);
      return (
        refusal !== undefined &&
        alarms?.isIgnoredByOldEtcd(refusal) === true &&
        (otherRefusal === undefined || !alarms.isIgnoredByOldEtcd(otherRefusal))
      );
    },
  },
  {
    name: "etcd before 3.6 holds users to no rights while an alarm is on",
    goneIn: 6,
    endsProgram: true,
    isMet: ({ step, ours, theirs, alarms }) =>
      step?.kind === "call" &&
      (ours === DENIED || ours === NO_USER) &&
      theirs !== DENIED &&
      theirs !== NO_USER &&
      alarms?.isHeeded === true,
  },
  {
    // Sagong refuses such a caller before the request enters the log.
    name: "etcd reports its alarms to a writer without a login",
    goneIn: Number.POSITIVE_INFINITY,
    isMet: ({ ours, theirs }) => {
      // The way in which an Observe stream ends is a separate known bug.
      const parts = differingParts(ours, theirs).filter(
        (part) => !(part.path === "answer.refusal" && part.ours === NO_USER && !part.theirs),
      );
      // Locks and elections return the same text with a different code.
      const isNoUser = (answer: unknown): boolean => String(answer).endsWith(NO_USER.slice(1));
      return (
        parts.length > 0 &&
        parts.every((part) => isNoUser(part.ours) && refusingAlarmOf(part.theirs) !== undefined)
      );
    },
  },
  {
    name: "etcd that has no space left takes puts in a transaction within a transaction",
    goneIn: Number.POSITIVE_INFINITY,
    endsProgram: true,
    isMet: ({ step, ours, theirs }) => {
      if (step?.kind !== "call" || step.path !== KvService.methods.txn.path) return false;
      const { success, failure } = step.request as TxnRequest;
      return (
        refusingAlarmOf(ours) === AlarmType.NOSPACE &&
        refusingAlarmOf(theirs) === undefined &&
        [...success, ...failure].every(({ request }) => request?.kind !== "requestPut")
      );
    },
  },
];

/** The alarm that caused a refusal; undefined for other answers and refusals. */
function refusingAlarmOf(
  answer: unknown,
): typeof AlarmType.CORRUPT | typeof AlarmType.NOSPACE | undefined {
  if (typeof answer !== "string") return undefined;
  if (answer.endsWith("corrupt cluster")) return AlarmType.CORRUPT;
  return answer.endsWith("database space exceeded") ? AlarmType.NOSPACE : undefined;
}
