/** `sagong kv lock` and `elect`: locks and leader elections between programs. */
import { decodeUtf8, EMPTY_BYTES, encodeUtf8 } from "@sagong/base";
import { aborted } from "@sagong/base/terminal";
import { Queue, RangeResponse } from "@sagong/kv/client";
import type { Command as Program } from "commander";
import { KV_EXIT, KvError, refuseArguments } from "../kv-error.ts";
import { withQueueLock } from "../queue-place.ts";
import { runProgram } from "../run-program.ts";
import type { Session, WithSession } from "../session.ts";
import { parseIntegerFlag } from "../text/integer.ts";
import { addCommand } from "./add-command.ts";

/** etcdctl's defaults in seconds. */
const LOCK_TTL = 10;
const ELECTION_TTL = 60;

export function addConcurrencyCommands(program: Program, withSession: WithSession): void {
  addCommand<{ readonly ttl: string }>(program, withSession, {
    name: "lock",
    summary: "acquire a lock, and hold it",
    description:
      "Wait for a lock, and hold it until interrupted. With a command, hold the lock only\n" +
      "while the command runs, and set ETCD_LOCK_KEY and ETCD_LOCK_REV in its environment.",
    usage: "<name> [-- command args…]",
    examples: ["lock deploy", "lock deploy -- sh -c 'make deploy'"],
    addFlags: (command) =>
      command.option(
        "--ttl <seconds>",
        "time in seconds until the lock is released after this process has crashed",
        String(LOCK_TTL),
      ),
    run: lock,
  });
  addCommand<{ readonly listen?: true }>(program, withSession, {
    name: "elect",
    summary: "become the leader of an election, or watch the leaders",
    description:
      "Wait until this client is the leader, print that, and remain the leader until interrupted.",
    usage: "<name> [value]",
    examples: ["elect boss me", "elect boss --listen"],
    addFlags: (command) =>
      command.option("-l, --listen", "only show the current leader and every new one"),
    run: elect,
  });
}

async function lock(
  session: Session,
  [name, ...command]: readonly string[],
  flags: { readonly ttl: string },
): Promise<void> {
  if (name === undefined) {
    refuseArguments("lock takes a lock name argument and an optional command to execute");
  }
  const print = session.printer("get");
  // etcd's client also uses its default if the TTL is not positive.
  const given = parseIntegerFlag("ttl", flags.ttl);
  const ttl = given > 0 ? given : ELECTION_TTL;
  const spec = { name: encodeUtf8(name), value: EMPTY_BYTES, ttl };
  await withQueueLock(session, spec, async ({ key, response, ended }) => {
    if (command.length > 0) {
      const failure = await runProgram(session, command, {
        ETCD_LOCK_KEY: decodeUtf8(key),
        ETCD_LOCK_REV: String(response.header?.revision ?? 0),
      });
      if (failure) throw new KvError(failure.exitCode, failure.text);
      return;
    }
    print({ response });
    await aborted(ended);
    if (!session.io.signal.aborted) throw new KvError(KV_EXIT.failure, "session expired");
  });
}

async function elect(
  session: Session,
  [name, value, ...others]: readonly string[],
  { listen = false }: { readonly listen?: boolean },
): Promise<void> {
  if (name === undefined || others.length > 0) {
    refuseArguments("elect takes one election name argument and an optional proposal argument");
  }
  if (value === undefined && !listen) refuseArguments("no proposal argument but -l not set");
  if (value !== undefined && listen) refuseArguments("proposal given but -l is set");
  if (value === undefined) return await observe(session, encodeUtf8(name));
  const print = session.printer("get");
  const spec = { name: encodeUtf8(name), value: encodeUtf8(value), ttl: ELECTION_TTL };
  await withQueueLock(session, spec, async ({ response, ended }) => {
    print({ response });
    await aborted(ended);
    if (!session.io.signal.aborted) {
      throw new KvError(KV_EXIT.failure, "elect: session expired");
    }
  });
}

async function observe(session: Session, name: Uint8Array): Promise<void> {
  const print = session.printer("get");
  const { signal } = session.io;
  const queue = new Queue(await session.client(), name, signal);
  try {
    for await (const { header, kv } of queue.watchFirst()) {
      print({ response: RangeResponse.create({ header, kvs: [kv] }) });
    }
  } catch (error) {
    if (!signal.aborted) throw error;
  }
}
