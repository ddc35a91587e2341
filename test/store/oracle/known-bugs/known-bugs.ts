/**
 * The known wrong answers of the original etcd, by release. Each occurrence is counted. If the
 * servers may have different states afterwards, the program ends there. Each name describes etcd's
 * behaviour, and `goneIn` is the release that fixed it.
 */
import { ALARM_BUGS } from "./alarm-bugs.ts";
import { AUTH_BUGS } from "./auth-bugs.ts";
import { KEY_BUGS } from "./key-bugs.ts";
import { MAINTENANCE_BUGS } from "./maintenance-bugs.ts";
import { MEMBER_BUGS } from "./member-bugs.ts";
import { WATCH_BUGS } from "./watch-bugs.ts";
import type { AnsweredStep, KnownBug } from "./known-bug.ts";

/** The first bug that fits is counted. */
const KNOWN_BUGS: readonly KnownBug[] = [
  ...MAINTENANCE_BUGS,
  ...ALARM_BUGS,
  ...KEY_BUGS,
  ...MEMBER_BUGS,
  ...AUTH_BUGS,
  ...WATCH_BUGS,
];

/** `minor` is the original's minor release, for example 4 for 3.4.23. */
export function knownBugOf(minor: number, answered: AnsweredStep): string | undefined {
  return KNOWN_BUGS.find(
    ({ beginsIn = 0, goneIn, isMet }) => minor >= beginsIn && minor < goneIn && isMet(answered),
  )?.name;
}

/** Whether a program must end after the known bug with this name. */
export function endsProgram(name: string): boolean {
  return KNOWN_BUGS.some((bug) => bug.name === name && bug.endsProgram);
}
