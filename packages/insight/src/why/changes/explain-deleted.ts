/** Explains an object that no longer exists. Pure. */
import type { ObjectKey, Resource } from "@sagong/api";
import { type Answer, problemAnswer, withoutHelp } from "../answer.ts";
import type { Facts } from "../facts.ts";
import type { PastChange } from "../questions.ts";
import { agoText } from "../moment-text.ts";
import { subjectOf } from "../subjects.ts";

const MAX_EVENTS = 5;

/** Turns the answer of the moment before a deletion into one of today. Its advice is out of date. */
export function explainDeleted(last: Answer, deletion: PastChange, nowMs: number): Answer {
  const { unchecked, manager: _manager, ...state } = withoutHelp(last);
  const text = `was deleted ${agoText(nowMs - deletion.ms)} by ${deletion.author}; its last state follows`;
  return problemAnswer(last.about, text, {
    isTransient: false,
    causes: [state],
    ...(last.subject && { subject: last.subject }),
    ...(unchecked && { unchecked }),
  });
}

/** Events outlive their object, by default for an hour. Undefined if there are none. */
export function explainByLeftEvents(
  facts: Facts,
  resource: Resource,
  key: ObjectKey,
): Answer | undefined {
  const evidence = facts
    .events({ kind: resource.kind, metadata: key })
    .filter(({ involvedObject }) => involvedObject.kind === resource.kind)
    .slice(-MAX_EVENTS)
    .map(({ reason, message }) => `${reason}: ${message}`);
  if (evidence.length === 0) return undefined;
  const about = `${resource.kind.toLowerCase()}/${key.name}`;
  return problemAnswer(about, "no longer exists; these were its last events", {
    evidence,
    subject: subjectOf(resource, key),
    unchecked: ["its last state and its logs: the server shows no history of it"],
  });
}
