/** `sagong kv lease …`: manages leases, the TTLs that keys can be attached to. */
import { delay } from "@sagong/base";
import { isEtcdError, type LeaseKeepAliveResponse } from "@sagong/kv/client";
import type { Command as Program } from "commander";
import { errorMessage } from "../error-message.ts";
import { KV_EXIT, KvError, refuseArguments } from "../kv-error.ts";
import type { Session, WithSession } from "../session.ts";
import { hexId, parseLeaseId, parseSafeInteger } from "../text/integer.ts";
import { requireOneWord } from "./add-command.ts";
import { makeCommandGroup } from "./group.ts";

/** Renewals per TTL, as in clientv3. */
const RENEWALS_PER_TTL = 3;

export function addLeaseCommands(program: Program, withSession: WithSession): void {
  const lease = makeCommandGroup(program.command("lease"), "sagong kv lease")
    .description("Manage leases. When a lease ends, the keys that are attached to it are deleted.")
    .usage("<command>")
    .addHelpText("after", EXAMPLES);
  const add = <Flags>(
    name: string,
    usage: string,
    run: (session: Session, words: readonly string[], flags: Flags) => Promise<void>,
  ): Program =>
    lease
      .command(name)
      .usage(usage)
      .argument("[words...]")
      .addHelpText("after", EXAMPLES)
      .action((words: readonly string[], flags: Flags) =>
        withSession((session) => run(session, words, flags)),
      );
  add("grant", "<ttl>", grant).description(
    "Create a lease that ends after <ttl> seconds unless it is renewed.",
  );
  add("revoke", "<lease id>", revoke).description("End a lease, and delete its keys.");
  add("timetolive", "[flags] <lease id>", timeToLive)
    .description("Show the remaining time of a lease.")
    .option("--keys", "also print the keys that are attached to the lease");
  add("list", "", list).description("List the active leases.");
  add("keep-alive", "[flags] <lease id>", keepAlive)
    .description("Renew a lease repeatedly, until it ends or the command is interrupted.")
    .option("--once", "renew the lease only once");
}

async function grant(session: Session, words: readonly string[]): Promise<void> {
  const ttl = parseSafeInteger(requireOneWord(words, "lease grant command needs TTL argument"));
  if (ttl.kind === "error") refuseArguments(`bad TTL (${ttl.error})`);
  const print = session.printer("lease grant");
  const client = await session.client();
  print(
    await withErrorPrefix("failed to grant lease", () =>
      client.leaseGrant({ ttl: ttl.value }, session.callOptions),
    ),
  );
}

async function revoke(session: Session, words: readonly string[]): Promise<void> {
  const id = requireLeaseId(words, "lease revoke command needs 1 argument");
  const print = session.printer("lease revoke");
  const client = await session.client();
  const response = await withErrorPrefix("failed to revoke lease", () =>
    client.leaseRevoke(id, session.callOptions),
  );
  print({ id, response });
}

async function timeToLive(
  session: Session,
  words: readonly string[],
  { keys = false }: { readonly keys?: boolean },
): Promise<void> {
  const id = requireLeaseId(words, "lease timetolive command needs lease ID as argument");
  const print = session.printer("lease timetolive");
  const client = await session.client();
  const response = await client
    .leaseTimeToLive({ id, keys }, session.callOptions)
    .catch(throwBadConnection);
  print({ response, withKeys: keys });
}

async function list(session: Session, words: readonly string[]): Promise<void> {
  if (words.length > 0) refuseArguments("lease list command does not accept argument");
  const print = session.printer("lease list");
  const client = await session.client();
  print(await client.leaseLeases(session.callOptions).catch(throwBadConnection));
}

async function keepAlive(
  session: Session,
  words: readonly string[],
  { once }: { readonly once?: boolean },
): Promise<void> {
  const id = requireLeaseId(words, "lease keep-alive command needs lease ID as argument");
  const print = session.printer("lease keep-alive");
  const client = await session.client();
  const { signal } = session.io;
  for (;;) {
    let response: LeaseKeepAliveResponse;
    try {
      response = await client.leaseKeepAliveOnce(id, session.callOptions);
    } catch (error) {
      if (signal.aborted) return;
      throwBadConnection(error);
    }
    if (response.ttl <= 0) break;
    print(response);
    if (once) return;
    const isAborted = await delay(session.clock, (response.ttl * 1000) / RENEWALS_PER_TTL, signal)
      .then(() => false)
      .catch(() => true);
    if (isAborted) return;
  }
  if (once) {
    throw new KvError(KV_EXIT.badConnection, "etcdserver: requested lease not found");
  }
  if (session.format === "simple") session.write([`lease ${hexId(id)} expired or revoked.\n`]);
}

function throwBadConnection(error: unknown): never {
  throw new KvError(KV_EXIT.badConnection, errorMessage(error));
}

function requireLeaseId(words: readonly string[], otherwise: string): bigint {
  return parseLeaseId(requireOneWord(words, otherwise), "lease ID arg");
}

/** Converts errors of `call` to the form `what (why)`. */
async function withErrorPrefix<T>(what: string, call: () => Promise<T>): Promise<T> {
  try {
    return await call();
  } catch (error) {
    if (isEtcdError(error, "authFailed")) throw error;
    throw new KvError(KV_EXIT.failure, `${what} (${errorMessage(error)})`);
  }
}

const EXAMPLES = `
Examples:
  sagong kv lease grant 60
  sagong kv put session alive --lease 32695410dcc0ca06
  sagong kv lease keep-alive 32695410dcc0ca06
  sagong kv lease timetolive 32695410dcc0ca06 --keys
  sagong kv lease revoke 32695410dcc0ca06`;
