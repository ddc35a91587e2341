/** `sagong store setup`: writes and maintains the folders of a store on several servers. */
import { errorText } from "@sagong/base";
import { realClock } from "@sagong/base/real";
import { EXIT_USAGE, type Io, printError } from "@sagong/base/terminal";
import {
  parseClientName,
  parseHost,
  type SetupRequest,
  setUpStore,
} from "@sagong/orchestrator/store-setup";
import { createProgram, parseArguments, runAndReportFailure } from "../command-line.ts";
import { collectUnsplit } from "../session/kubectl-flags.ts";

type Action = "client" | "revoke" | "add" | "remove";

interface Flags extends Partial<Record<Action | "prefix", readonly string[]>> {
  readonly dir: string;
  readonly renew?: true;
}

const NAME = "sagong store setup";

const EXAMPLES = `
Examples:
  sagong store setup 10.0.0.1 10.0.0.2 10.0.0.3
  sagong store setup --client shop --prefix shop/
  sagong store setup --client prometheus
  sagong store setup --add 10.0.0.4
  sagong store setup --renew`;

export async function storeSetupCommand(args: readonly string[], io: Io): Promise<number> {
  const program = createProgram(NAME, io)
    .description(
      "Write certificates, settings and a systemd unit for each server of a store, and a folder for its administrator. A second run keeps your edits.",
    )
    .argument("[hosts...]", "IP addresses or DNS names of 1, 3, 5 or 7 servers")
    .option("--dir <folder>", "folder for all files of this store", "sagong-store")
    .option(
      "--client <name>",
      "create a user and its certificate; the store must run",
      collectUnsplit,
    )
    .option(
      "--prefix <prefix>",
      "with --client: keys that it may read and write; may be repeated (default: none)",
      collectUnsplit,
    )
    .option(
      "--revoke <name>",
      "delete a client's user and revoke its certificates; root gets a new one",
      collectUnsplit,
    )
    .option(
      "--add <host>",
      "add a member; repeat the command when it runs, to let it vote",
      collectUnsplit,
    )
    .option("--remove <host>", "remove a member and revoke its certificates", collectUnsplit)
    .option("--renew", "replace all certificates with ones for another year")
    .addHelpText("after", EXAMPLES);
  const exit = parseArguments(program, args);
  if (exit !== undefined) return exit;
  const flags = program.opts<Flags>();
  let request: SetupRequest;
  try {
    request = requestOf(program.args, flags);
  } catch (error) {
    printError(io, `${NAME}: ${errorText(error)}`);
    return EXIT_USAGE;
  }
  const say = (sentence: string): void => io.err(`${sentence}\n`);
  return runAndReportFailure(NAME, io, async () =>
    io.out(await setUpStore(flags.dir, request, { clock: realClock(), signal: io.signal, say })),
  );
}

function requestOf(hosts: readonly string[], flags: Flags): SetupRequest {
  const { prefix: prefixes = [], renew: isRenewed = false } = flags;
  const actions = (["client", "revoke", "add", "remove"] as const).flatMap((kind) =>
    (flags[kind] ?? []).map((value) => ({ kind, value })),
  );
  if (actions.length + Number(hosts.length > 0 || isRenewed) > 1)
    throw new Error("Expected only one of: hosts, --client, --revoke, --add, --remove, --renew");
  if (prefixes.length > 0 && !flags.client) throw new Error("--prefix needs --client");
  // An unset shell variable must not open the whole store.
  if (prefixes.includes(""))
    throw new Error('--prefix is "", expected the start of keys, such as shop/');
  const [action] = actions;
  if (!action) return { kind: "write", hosts: hosts.map(parseHost), isRenewed };
  const { kind, value } = action;
  if (kind === "add" || kind === "remove") return { kind, host: parseHost(value) };
  const name = parseClientName(value);
  return kind === "client" ? { kind, name, prefixes } : { kind, name };
}
