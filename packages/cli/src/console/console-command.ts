/** `sagong console`: serves the web console on this machine, and opens it in the browser. */
import { setMaxListeners } from "node:events";
import { hasCode } from "@sagong/base";
import { realClock } from "@sagong/base/real";
import { aborted, type Command, EXIT_OK, type Io } from "@sagong/base/terminal";
import { findKubeconfig, KubeconfigError } from "@sagong/client/rest";
import {
  CommandError,
  type ConnectionFlags,
  type Session,
  unexpectedArgumentsError,
} from "@sagong/client/session";
import { type ConsoleOptions, startConsole } from "@sagong/console";
import { parsePortNumber } from "../command-line.ts";
import { option } from "../session/kubectl-flags.ts";
import { objectCommand } from "../session/session.ts";
import { checkStoreFlags, chooseStore, STORE_OPTIONS, type StoreFlags } from "./choose-store.ts";
import { FIRST_CODE } from "./on-demand-console.ts";
import { openBrowser } from "./open-browser.ts";

interface ConsoleFlags extends StoreFlags, Pick<ConnectionFlags, "kubeconfig" | "context"> {
  readonly port?: number;
  readonly open: boolean;
}

export const consoleCommand: Command = objectCommand<ConsoleFlags>({
  name: "console",
  description:
    "Open the web console of a cluster, until Ctrl-C. It answers only on this machine, and has the rights of the kubeconfig's user.",
  usage: "[flags]",
  examples: [
    "sagong console",
    "sagong console --context staging",
    "sagong console --endpoints 127.0.0.1:2379 --user root\n      also shows this store",
    "sagong console --no-open --port 8080\n      then, from elsewhere: ssh -L 8080:127.0.0.1:8080 HOST",
  ],
  options: [
    option("--port <port>", "port on 127.0.0.1 (default: 6440, or a free port)", parsePortNumber),
    option("--no-open", "only print the address"),
    ...STORE_OPTIONS,
  ],
  check: (words, flags) => {
    if (words.length > 0) throw unexpectedArgumentsError(words);
    checkStoreFlags(flags);
  },
  runOffline: (flags, commandIo) => {
    if (flags.endpoints === undefined || hasKubeconfig(flags, commandIo)) return undefined;
    return runStoreOnlyConsole(flags, commandIo);
  },
  run: (session, _words, flags) => runConsole(session, flags),
});

async function runConsole(session: Session, flags: ConsoleFlags & ConnectionFlags): Promise<void> {
  const store = await chooseStore(flags, session);
  const { io, server, signal } = session;
  await serveConsole({ session, server, store }, flags, { io, signal });
}

/** Shows a store without a cluster, such as an etcd that has nothing to do with Kubernetes. */
async function runStoreOnlyConsole(flags: ConsoleFlags, io: Io): Promise<number> {
  const store = await chooseStore(flags, { io, kubeconfig: undefined, server: "" });
  await serveConsole({ server: "", store }, flags, { io, signal: io.signal });
  return EXIT_OK;
}

function hasKubeconfig({ kubeconfig, context }: ConsoleFlags, { env }: Io): boolean {
  if (kubeconfig !== undefined || context !== undefined) return true; // An error in this choice is the user's concern.
  try {
    findKubeconfig({ kubeconfig, context, env });
    return true;
  } catch (error) {
    if (error instanceof KubeconfigError) return false;
    throw error;
  }
}

async function serveConsole(
  shown: Pick<ConsoleOptions, "session" | "server" | "store">,
  { port, open }: ConsoleFlags,
  { io, signal }: { readonly io: Io; readonly signal: AbortSignal },
): Promise<void> {
  setMaxListeners(0, signal); // Every open request of the pages listens to it.
  const firstCode = io.env[FIRST_CODE];
  const options = { ...shown, clock: realClock(), port, firstCode };
  const console = await startConsole(options).catch((error: unknown) => {
    if (!hasCode(error, "EADDRINUSE")) throw error;
    throw new CommandError(`--port ${port}: another program uses this port`);
  });
  try {
    const address = console.newAddress();
    io.out(`${address}\n`);
    if (open) await openBrowser(address, { env: io.env, signal });
    if (io.terminal) {
      io.err(
        "This address signs in one browser, within ten minutes. Enter: a new one. Ctrl-C: stop.\n",
      );
      void printAddressOnEnter(io, () => console.newAddress());
    }
    await aborted(signal);
  } finally {
    await console.close();
  }
}

/** Prints a new address for each line of input. */
async function printAddressOnEnter(
  { stdin, out, signal }: Io,
  newAddress: () => string,
): Promise<void> {
  try {
    for await (const _line of stdin) out(`${newAddress()}\n`);
  } catch (error) {
    if (!signal.aborted) throw error; // Otherwise the program has closed its input because it ends.
  }
}
