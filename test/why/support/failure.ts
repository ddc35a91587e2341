import type { Site } from "./site.ts";

/** A check for what a user sees. Resolves to false while it is not there. */
export type Symptom = (site: Site) => Promise<boolean>;

export interface Failure {
  /** Also the name of its namespace. */
  readonly name: string;
  readonly title: string;
  /** A public page that describes this kind of failure. */
  readonly source: string;
  /** Whether all pods of the namespace run and are ready. */
  readonly isGreen?: boolean;
  /** Creates the objects. `site.pick()` marks the mistake. */
  readonly plant: (site: Site) => Promise<void>;
  readonly symptom: Symptom;
  /** The object at which the user sees the symptom. */
  readonly subject: string;
  /** The object to ask about in the healthy twin. Default: `subject`. */
  readonly healthySubject?: string;
  /** Whether the subject must count as healthy, with the cause as its first doubt. */
  readonly isDoubt?: boolean;
  /** The first cause must match all of these, without its advice. */
  readonly cause: readonly RegExp[];
  /** Replaces `cause` on the original control plane. */
  readonly causeOnOriginal?: readonly RegExp[];
  /** The first cause must match this, with its advice. */
  readonly advice?: RegExp;
}

/** The ways to say that something is not there. */
export const MISSING: RegExp = /not exist|not found|missing|\bno\b|unknown|not have|lacks/i;
