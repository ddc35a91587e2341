/** Runs a table of rules. Each has the frames to send and the endpoint's expected reaction. */
import { describe, expect, it } from "vitest";
import { type Role, SUBJECTS, type TestSession, reactionOf } from "./subject.ts";

export interface Rule {
  /** Section and rule, in our own words. */
  readonly name: string;
  /** The role to which the rule applies. Default: both. */
  readonly role?: Role;
  /** The frames to send after the connection was opened. */
  readonly send: (talk: TestSession) => readonly Uint8Array[];
  /** See `reactionOf`; `%` stands for the number of the first stream. */
  readonly expected: string;
}

export function describeRules(title: string, list: readonly Rule[]): void {
  for (const subject of SUBJECTS) {
    describe(`${title}, as a ${subject.role}`, () => {
      for (const { name, role, send, expected } of list) {
        if (role !== undefined && role !== subject.role) continue;
        it(name, () => {
          const talk = subject.connect();
          talk.send(...send(talk));
          expect(reactionOf(talk)).toBe(expected.replace("%", "1"));
        });
      }
    });
  }
}
