/** `sagong kv make-mirror`: parses the flags and connects to the other store. `mirror.ts` copies the data. */
import { delay, TaskGroup } from "@sagong/base";
import { CompactedError } from "@sagong/kv/client";
import type { Command as Program } from "commander";
import { addDefaultTrueFlag } from "../global-flags.ts";
import { credentialsOf } from "../connection.ts";
import { KV_EXIT, KvError, refuseArguments } from "../kv-error.ts";
import { mirror } from "../mirror.ts";
import { askPassword } from "../password-prompt.ts";
import type { Session, WithSession } from "../session.ts";
import { parseIntegerFlag } from "../text/integer.ts";
import { addCommand, expectWords } from "./add-command.ts";

interface MirrorFlags {
  readonly prefix: string;
  readonly rev: string;
  readonly maxTxnOps: string;
  /** False if `--no-dest-prefix` is given. */
  readonly destPrefix?: string | false;
  readonly destCert?: string;
  readonly destKey?: string;
  readonly destCacert?: string;
  readonly destInsecureTransport: boolean;
  readonly destUser?: string;
  readonly destPassword?: string;
}

/** Interval of progress reports. */
const REPORT_MS = 30_000;

export function addMakeMirrorCommand(program: Program, withSession: WithSession): void {
  addCommand<MirrorFlags>(program, withSession, {
    name: "make-mirror",
    summary: "copy all keys, and then every change, to another store",
    description:
      "Copy all keys to another store, and then every change, until interrupted. Every 30\n" +
      "seconds it prints the number of keys that it has written.",
    usage: "<endpoint>",
    examples: ["make-mirror --prefix /app/ --dest-prefix /copy/ 10.0.0.9:2379"],
    addFlags: (command) =>
      addDefaultTrueFlag(
        command,
        "dest-insecure-transport",
        "use http if <endpoint> has no https://",
      )
        .option("--prefix <prefix>", "copy only keys with this prefix", "")
        .option("--dest-prefix <prefix>", "prefix that replaces --prefix in the other store")
        .option("--no-dest-prefix", "remove --prefix from the keys in the other store")
        .option(
          "--rev <revision>",
          "copy only changes from this revision on; 0: copy everything",
          "0",
        )
        .option("--max-txn-ops <count>", "maximum number of changes in one transaction", "128")
        .option("--dest-cacert <file>", "certificate authority of the other store")
        .option("--dest-cert <file>", "client certificate for the other store")
        .option("--dest-key <file>", "private key of that certificate")
        .option(
          "--dest-user <name[:password]>",
          "user name for the other store, with or without the password",
        )
        .option(
          "--dest-password <password>",
          "password of --dest-user; --dest-user then contains only the name",
        ),
    run: makeMirror,
  });
}

async function makeMirror(
  session: Session,
  words: readonly string[],
  flags: MirrorFlags,
): Promise<void> {
  expectWords(words, 1, "make-mirror takes one destination argument");
  const fromRevision = parseIntegerFlag("rev", flags.rev);
  const operationsMax = parseIntegerFlag("max-txn-ops", flags.maxTxnOps);
  if (operationsMax < 1) refuseArguments(`--max-txn-ops is ${operationsMax}, expected at least 1`);
  const { prefix, destPrefix = prefix } = flags;
  const { signal } = session.io;
  let copied = 0;
  const stop = new AbortController();
  const reports = new TaskGroup(() => {});
  reports.run("tell how many", async () => {
    for (;;) {
      await delay(session.clock, REPORT_MS, stop.signal);
      session.write([`${copied}\n`]);
    }
  });
  try {
    await mirror(await session.client(), await connectToDestination(session, words, flags), {
      prefix,
      toPrefix: destPrefix === false ? "" : destPrefix,
      fromRevision,
      operationsMax,
      signal,
      onCopied: (count) => {
        copied += count;
      },
    });
  } catch (error) {
    if (signal.aborted) return;
    if (!(error instanceof CompactedError)) throw error;
    const message = "etcdserver: mvcc: required revision has been compacted";
    throw new KvError(KV_EXIT.failure, message);
  } finally {
    stop.abort();
    await reports.settled();
  }
}

async function connectToDestination(
  session: Session,
  endpoints: readonly string[],
  flags: MirrorFlags,
): ReturnType<Session["connect"]> {
  const { destUser: user = "", destPassword: password = "" } = flags;
  const credentials = await credentialsOf({ user, password }, () =>
    askPassword(session, "Destination Password: "),
  );
  const connection = {
    cacert: flags.destCacert,
    cert: flags.destCert,
    key: flags.destKey,
    insecureTransport: flags.destInsecureTransport,
    endpointsName: "<endpoint>",
  };
  return await session.connect(endpoints, connection, credentials);
}
