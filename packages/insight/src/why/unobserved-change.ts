/** Explains a change that an object's controller has not processed. Pure. */
import type { KubeObject } from "@sagong/api";
import { type Answer, problemAnswer } from "./answer.ts";
import type { Facts } from "./facts.ts";

/** The time that a working controller may need for a change. */
const REACTION_MS = 30_000;

export interface ObservedObject {
  readonly about: string;
  readonly object: KubeObject;
  /** The generation that the status is about. */
  readonly observed: number | undefined;
  /** The program that must run. Default: the controller manager. */
  readonly controller?: string;
}

export function explainUnobservedGeneration(
  facts: Facts,
  { about, object, observed = 0, controller }: ObservedObject,
): Answer | undefined {
  if ((object.metadata.generation ?? 0) <= observed) return undefined;
  return problemAnswer(about, "has a change that no controller has processed yet", {
    field: "status.observedGeneration",
    help: [
      controller === undefined
        ? "check that the controller manager is running (in Sagong: sagong controller-manager)"
        : `check that ${controller} is running, and read its log`,
    ],
    ...transientAfterChange(facts, object),
  });
}

/** Marks a problem as transient while controllers may still react to the object's last change. */
export function transientAfterChange(
  facts: Facts,
  object: KubeObject,
): Pick<Answer, "isTransient"> {
  return transientFor(facts, lastWriteTime(object), REACTION_MS);
}

/** Marks a problem as transient while it is younger than `limitMs`. */
export function transientFor(
  facts: Facts,
  since: string | undefined,
  limitMs: number,
): Pick<Answer, "isTransient"> {
  return facts.nowMs - Date.parse(since ?? "") < limitMs ? { isTransient: true } : {};
}

function lastWriteTime({ metadata }: KubeObject): string | undefined {
  const writes = (metadata.managedFields ?? []).filter(
    ({ subresource }) => subresource !== "status",
  );
  return (
    writes
      .flatMap(({ time }) => time ?? [])
      .toSorted()
      .at(-1) ?? metadata.creationTimestamp
  );
}
