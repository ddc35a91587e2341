/** `sagong history`: lists the changes of an object, a namespace or the cluster. */
import {
  describeChanges,
  formatObjectName,
  historyOf,
  keyIn,
  readRecentChanges,
  revisionBefore,
  type ServerResource,
  type ToldChange,
} from "@sagong/client/objects";
import { parseWholeNumber } from "../command-line.ts";
import { type Command, errStyleOf, styleOf } from "@sagong/base/terminal";
import { changesText } from "./history/changes-text.ts";
import { recentChangesText } from "./history/recent-changes-text.ts";
import { checkReportFormat, REPORT_OPTION, reportText } from "./output/report-format.ts";
import * as common from "../session/common-options.ts";
import { CommandError, type Session } from "@sagong/client/session";
import { option } from "../session/kubectl-flags.ts";
import { parseTargets } from "../session/resource-arguments.ts";
import { objectCommand } from "../session/session.ts";

interface HistoryFlags {
  readonly allNamespaces: boolean;
  readonly since?: string;
  readonly by?: string;
  readonly limit: number;
  readonly status: boolean;
  readonly output?: string;
}

const LIMIT = 100;
/** The number of changes that `--limit 0` shows. */
const SERVER_LIMIT = 500;

export const historyCommand: Command = objectCommand<HistoryFlags>({
  name: "history",
  description:
    "Show what has changed in a namespace, in the cluster or in one object: when, by whom, and which fields. Also works for deleted objects.",
  usage: "[TYPE | TYPE/NAME] [flags]",
  examples: [
    "sagong history",
    "sagong history -A --since 1h --by dave",
    "sagong history configmaps",
    "sagong history deployment/web --no-status",
    "sagong get deployment/web -o yaml --at 4711",
  ],
  options: [
    common.allNamespaces,
    option(
      "--since <when>",
      "show only later changes: 10m (ago), 2026-01-31T14:00:00Z, a revision",
    ),
    option("--by <user>", "show only the changes of this user"),
    option(
      "--limit <count>",
      "maximum number of changes to show, latest first",
      (text) => parseWholeNumber(text) || SERVER_LIMIT,
      LIMIT,
    ),
    option("--no-status", "omit changes of an object's status"),
    REPORT_OPTION,
  ],
  check: (_words, flags) => checkReportFormat(flags.output),
  run: history,
});

function history(session: Session, words: readonly string[], flags: HistoryFlags): Promise<void> {
  if (words.length === 0) return showRecentChanges(session, undefined, flags);
  const [target, ...others] = parseTargets(words, session.resources, "history");
  if (!target || others.length > 0)
    throw new CommandError(
      'expected one type or one object, as in "sagong history deployment/web"',
    );
  const { resource, name } = target;
  if (name === undefined) return showRecentChanges(session, resource, flags);
  if (flags.allNamespaces)
    throw new CommandError("-A cannot be combined with the name of an object: expected -n");
  return showChangesOfObject(session, { resource, name }, flags);
}

async function showRecentChanges(
  session: Session,
  resource: ServerResource | undefined,
  { allNamespaces, since, by: user, limit, output }: HistoryFlags,
): Promise<void> {
  const { io, calls } = session;
  const isEverywhere = allNamespaces || resource?.namespaced === false;
  const namespace = isEverywhere ? undefined : session.namespace;
  const query = { namespace, resource, since, user, limit };
  const { changes: found, hasMore, gap } = await readRecentChanges(calls, query);
  const changes = found.toReversed();
  const report = changes.map((change) => ({
    ...reportOf(change),
    about: formatObjectName(change.resource, change.name),
    namespace: change.namespace,
  }));
  const text = (): string =>
    recentChangesText(changes, { hasNamespace: allNamespaces, style: styleOf(io) });
  io.out(reportText(output, { changes: report, hasMore }, text));
  if (changes.length === 0 && output === undefined) {
    const place = namespace === undefined ? "" : ` in the namespace ${namespace}`;
    io.err(`No changes found${place}, among the objects that you may list.\n`);
  }
  if (gap !== undefined)
    io.err(errStyleOf(io).dim(`Earlier changes are not known: ${gap}.`) + "\n");
  if (hasMore) sayThereIsMore(session, limit);
}

async function showChangesOfObject(
  session: Session,
  { resource, name }: { readonly resource: ServerResource; readonly name: string },
  { since, by, limit, status, output }: HistoryFlags,
): Promise<void> {
  const { io, calls } = session;
  const key = keyIn(session.namespace, { resource, name });
  const after = since === undefined ? 0 : await revisionBefore(calls, since);
  const found = await historyOf(calls, resource, key, { limit });
  const isShown = ({ what, fields, user, revision }: ToldChange): boolean =>
    revision > after &&
    user === (by ?? user) &&
    (status || what !== "changed" || fields.length > 0);
  const changes = describeChanges(found).filter(isShown);
  const hasMore = found.hasMore === true && (found.changes[0]?.revision ?? 0) > after;
  const report = changes.map((change) => ({
    ...reportOf(change),
    status: status ? change.status : undefined,
  }));
  const text = (): string =>
    changesText(changes, { hasStatus: status, style: styleOf(io) }) ||
    `${formatObjectName(resource, name)} has no recorded changes.\n`;
  io.out(reportText(output, { changes: report, hasMore }, text));
  if (hasMore) sayThereIsMore(session, limit);
}

/** The fields of a change for `-o json`. Whole objects are left out: they contain secrets. */
function reportOf({ revision, time, user, manager, what, fields }: ToldChange): object {
  return { revision, time, user, manager, what, fields };
}

function sayThereIsMore({ io }: Session, limit: number): void {
  const hint = errStyleOf(io).command(`--limit ${limit * 5}`);
  io.err(`There are older changes. To see more, add ${hint}.\n`);
}
