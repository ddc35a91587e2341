/** `sagong history`: lists the changes of an object, with time, author and changed fields. */
import {
  historyOf,
  keyIn,
  formatObjectName,
  type ToldChange,
  describeChanges,
} from "@sagong/client/objects";
import { parseWholeNumber } from "../command-line.js";
import type { Command } from "../terminal.js";
import { changesText } from "./history/changes-text.js";
import { parseNamedObject } from "./history/named-object.js";
import { CommandError } from "./session/errors.js";
import { option } from "./session/kubectl-flags.js";
import { objectCommand, type Session } from "./session/session.js";

interface HistoryFlags {
  readonly limit: number;
  readonly status: boolean;
}

const LIMIT = 100;

export const historyCommand: Command = objectCommand<HistoryFlags>({
  name: "history",
  description:
    "Show the changes of an object: when each was made, by whom, and what it changed. Also works for deleted objects.",
  usage: "TYPE/NAME [flags]",
  examples: [
    "sagong history deployment/web",
    "sagong history node/node-1 --no-status",
    "sagong get deployment/web -o yaml --at 4711",
  ],
  options: [
    option(
      "--limit <count>",
      "maximum number of changes to show, latest first",
      parseWholeNumber,
      LIMIT,
    ),
    option("--no-status", "omit changes of the status"),
  ],
  check: (words) => {
    if (words.length === 0) {
      throw new CommandError(
        'name an object: expected TYPE/NAME, as in "sagong history deployment/web"',
      );
    }
  },
  run: history,
});

async function history(
  session: Session,
  words: readonly string[],
  flags: HistoryFlags,
): Promise<void> {
  const { resource, name } = parseNamedObject(session, words, "history");
  const key = keyIn(session.namespace, { resource, name });
  const told = describeChanges(
    await historyOf(session.calls, resource, key, { limit: flags.limit }),
  );
  const isShown = ({ what, fields }: ToldChange): boolean =>
    flags.status || what !== "changed" || fields.length > 0;
  const text = changesText(told.filter(isShown), { hasStatus: flags.status });
  session.io.out(text || `${formatObjectName(resource, name)} has no recorded changes.\n`);
}
