/**
 * `sagong kv follow`: shows, compares and promotes a store that was started with `--follow`. The
 * store talks to its etcd, so these commands need only the store's endpoints and credentials.
 */
import { errorText, randomId, seededRandom } from "@sagong/base";
import { randomSeed } from "@sagong/base/real";
import { FollowService, type FollowStatus } from "@sagong/kv/client";
import { RpcError, StatusCode } from "@sagong/rpc";
import type { Command as Program } from "commander";
import { KV_EXIT, KvError, refuseArguments } from "../kv-error.ts";
import { runProgram } from "../run-program.ts";
import type { Session, WithSession } from "../session.ts";
import { addCommand, addGroup, expectWords } from "./add-command.ts";

const { methods } = FollowService;
/** A comparison reads all data of both sides, so `--command-timeout` does not apply. */
const LONG_CALL_MS = 60 * 60_000;

interface PromoteFlags {
  readonly force?: boolean;
  readonly allowStaleReads?: boolean;
}

export function addFollowCommands(program: Program, withSession: WithSession): void {
  const follow = addGroup(program, {
    name: "follow",
    description: "Manage a store that follows an etcd (sagong store --follow).",
    examples: ["follow status", "follow compare", "follow promote -- ./stop-etcd.sh"],
  });
  addCommand(follow, withSession, {
    name: "status",
    description: "Show how far the store is behind its etcd.",
    examples: ["follow status"],
    run: showStatus,
  });
  addCommand(follow, withSession, {
    name: "compare",
    description: "Compare the store's keys and history with its etcd, and copy leases and users.",
    examples: ["follow compare"],
    run: compare,
  });
  addCommand<PromoteFlags>(follow, withSession, {
    name: "promote",
    summary: "make the store writable, and its etcd read-only",
    description:
      "Compare the store with its etcd, make etcd refuse writes, copy the last writes, and make the store writable. " +
      "The command after -- runs before the last step. It must stop etcd, so that no client reads old data there.",
    usage: "[-- <command> [arguments]]",
    examples: ["follow promote -- ./stop-etcd.sh", "follow promote --force"],
    addFlags: (command) =>
      command
        .option(
          "--force",
          "for an etcd that has stopped; writes that the store has not copied are lost",
        )
        .option(
          "--allow-stale-reads",
          "promote without a command; etcd serves old data until you stop it",
        ),
    run: (session, words, flags) => promote(session, words, flags),
  });
}

async function showStatus(session: Session, words: readonly string[]): Promise<void> {
  expectWords(words, 0, "follow status accepts no arguments");
  const print = createPrinter(session);
  const status = await (await session.client()).call(methods.status, {}, longCall(session));
  printStatus(status, print);
  if (status.problem !== "") throw new KvError(KV_EXIT.failure, status.problem);
}

async function compare(session: Session, words: readonly string[]): Promise<void> {
  expectWords(words, 0, "follow compare accepts no arguments");
  const print = createPrinter(session);
  const client = await session.client();
  const { revision, hash } = await client.call(methods.compare, {}, longCall(session));
  print(`the store and etcd have the same keys at revision ${revision} (hash ${hash})`, {
    revision,
    hash,
  });
}

async function promote(
  session: Session,
  command: readonly string[],
  { force: isForced = false, allowStaleReads = false }: PromoteFlags,
): Promise<void> {
  if (isForced) expectWords(command, 0, "follow promote --force accepts no command");
  const print = createPrinter(session);
  const client = await session.client();
  const before = await client.call(methods.status, {}, longCall(session));
  if (!before.state) throw new KvError(KV_EXIT.failure, "the store does not follow an etcd");
  if (before.state.promotedAt > 0) return printStatus(before, print);
  if (!isForced && before.sourceRevision === 0) {
    throw new KvError(
      KV_EXIT.failure,
      `the store cannot ask the etcd at ${before.sourceUrls.join(",")}: ${before.problem}; if etcd has stopped for good, add --force`,
    );
  }
  if (!isForced && !allowStaleReads && command.length === 0) {
    refuseArguments(
      "follow promote has no command, expected one after -- that stops etcd; " +
        "to let etcd serve old data until you stop it, add --allow-stale-reads",
    );
  }
  const revision = isForced ? 0 : await fence(session, command);
  // The fence stays after a failure, because the store may have been promoted all the same.
  const after = await client
    .call(methods.promote, { revision }, longCall(session))
    .catch((error: unknown) => {
      if (isForced) throw error;
      throw new KvError(
        KV_EXIT.failure,
        `${errorText(error)}; etcd refuses writes now: run the command again, with --force if etcd has stopped`,
      );
    });
  printStatus(after, print);
}

/** Makes etcd refuse writes and runs `command`. Returns etcd's last revision. */
async function fence(session: Session, command: readonly string[]): Promise<number> {
  const client = await session.client();
  const alarm = { memberId: randomId(seededRandom(randomSeed())) };
  const { header } = await client
    .call(methods.fence, alarm, longCall(session))
    .catch((error: unknown) => {
      if (!(error instanceof RpcError) || error.code !== StatusCode.unavailable) throw error;
      throw new KvError(
        KV_EXIT.failure,
        `${errorText(error)}; etcd may refuse writes now: run the command again, or \`etcdctl alarm disarm\` there`,
      );
    });
  if (!header) throw new KvError(KV_EXIT.failure, "the store did not report etcd's last revision");
  const failure = command.length > 0 ? await runProgram(session, command, {}) : undefined;
  if (!failure) return header.revision;
  // The call has no signal, so that it is also made after Ctrl-C.
  const outcome = await client.call(methods.unfence, alarm, { timeoutMs: LONG_CALL_MS }).then(
    () => "etcd accepts writes again",
    (error: unknown) =>
      `etcd still refuses writes (${errorText(error)}): run \`etcdctl alarm disarm\` there, ` +
      `or, if it has stopped, \`sagong kv follow promote --force\`: the store has all its writes`,
  );
  throw new KvError(
    KV_EXIT.failure,
    `${command[0]} failed: ${failure.text}; the store was not promoted, and ${outcome}`,
  );
}

type Print = (sentence: string, fields: object) => void;

function createPrinter(session: Session): Print {
  const { format } = session;
  if (format !== "simple" && format !== "json") {
    refuseArguments(`--write-out is ${format}, expected simple or json`);
  }
  return (sentence, fields) =>
    session.write([`${format === "json" ? JSON.stringify(fields) : sentence}\n`]);
}

function printStatus(
  { header, state, sourceUrls, sourceRevision }: FollowStatus,
  print: Print,
): void {
  const revision = header?.revision ?? 0;
  if (!state) return print("the store does not follow an etcd", { state: "none", revision });
  const { promotedAt } = state;
  if (promotedAt > 0) {
    const sentence = `the store is writable: it was promoted at revision ${promotedAt}`;
    return print(sentence, { state: "promoted", revision, promotedAt });
  }
  const behind = sourceRevision === 0 ? undefined : Math.max(0, sourceRevision - revision);
  const distance = behind === undefined ? "" : `, ${behind} behind`;
  print(`following ${sourceUrls.join(",") || "an etcd"} at revision ${revision}${distance}`, {
    state: "following",
    revision,
    behind,
    source: sourceUrls,
  });
}

function longCall({ callOptions }: Session): Session["callOptions"] {
  return { ...callOptions, timeoutMs: LONG_CALL_MS };
}
