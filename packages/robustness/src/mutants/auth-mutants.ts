/**
 * Mistakes in user and role checks: a check is skipped, runs at the wrong time, or uses the wrong
 * data.
 */
import type { Mutant } from "./mutant.ts";
import { CONTENDED, repeatInRounds, spanAllRounds } from "./mutant-hints.ts";

const ROUNDS = { count: 5, everyMs: 3_500 };
const RIGHTS_CHANGE = [spanAllRounds(ROUNDS, "auth-change", {})];
const HINTS = { members: 3, schedule: RIGHTS_CHANGE, profile: CONTENDED } as const;
/** Forwarded requests arrive after the permissions have changed more than once. */
const LATE_REQUESTS = [
  ...RIGHTS_CHANGE,
  ...repeatInRounds(ROUNDS, [
    {
      fault: "one-way-cut",
      atMs: 500,
      durationMs: 2_000,
      parameters: { member: 1, leader: false, direction: "from" },
    },
  ]),
];

export const AUTH_MUTANTS: readonly Mutant[] = [
  {
    name: "rights-are-not-asked-when-applied",
    class: "own: rights",
    mistake: "a request from the log is applied without a check of the user's rights",
    file: "packages/kv/src/apply/applier.ts",
    edits: [{ find: "type.authorize(this.#rights, requester, value);", replace: "{}" }],
    expects: ["rights-kept"],
    hints: HINTS,
  },
  {
    name: "rights-are-not-asked-of-reads",
    class: "own: rights",
    mistake: "ranges are answered whatever their user may do",
    file: "packages/kv/src/member/kv-requests.ts",
    edits: [
      {
        find: "authorization.checkRange(authenticator.requesterOf(caller), request);",
        replace: "{}",
      },
    ],
    expects: ["rights-kept"],
    hints: HINTS,
  },
  {
    name: "rights-outlive-their-change",
    class: "own: rights",
    mistake: "a user's rights stay cached after a role has changed",
    file: "packages/kv/src/auth/auth-store.ts",
    edits: [{ find: "this.#rights.clear();", replace: "" }],
    expects: ["rights-kept", "members-equal", "linearizable"],
    hints: HINTS,
  },
  {
    name: "requests-outlive-their-user",
    class: "own: rights",
    mistake: "a request is applied although the rights have changed since it was sent",
    file: "packages/kv/src/auth/authorization.ts",
    edits: [{ find: "requester.authRevision < this.#auth.revision", replace: "false" }],
    expects: ["rights-kept"],
    hints: { ...HINTS, schedule: LATE_REQUESTS },
  },
  {
    name: "users-summed-by-printed-keys",
    class: "own: rights",
    mistake: "a user that was read from the database counts once more when it changes",
    file: "packages/kv/src/auth/auth-records.ts",
    edits: [
      {
        find: "const name = toBinaryString(key);\n    const sum",
        replace: "const name = String(key);\n    const sum",
      },
    ],
    expects: ["liveness", "no-crash"],
    hints: {
      members: 1,
      schedule: [
        ...RIGHTS_CHANGE,
        ...repeatInRounds(ROUNDS, [{ fault: "kill-all", atMs: 2_000, durationMs: 300 }]),
      ],
      profile: CONTENDED,
    },
  },
];
