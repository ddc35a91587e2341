import type { Command as Program } from "commander";
import { readTransaction } from "../grammar/read-transaction.ts";
import type { WithSession } from "../session.ts";
import { expectWords } from "./add-command.ts";

interface TxnFlags {
  readonly interactive?: true;
}

export function addTxnCommand(program: Program, withSession: WithSession): void {
  program
    .command("txn")
    .summary("run several requests in one transaction, with conditions")
    .description(
      "Read a transaction from standard input: comparisons, requests if all of them are true, and\n" +
        "requests otherwise. Write one per line, and an empty line after each of the three parts.\n\n" +
        '  comparison:  TARGET("key") OPERATOR "value"\n' +
        "               TARGET    value, version, create, mod (revisions) or lease\n" +
        "               OPERATOR  =, !=, < or >\n" +
        "  request:     get, put or del with their flags; words with spaces in \"…\" or '…'",
    )
    .usage("[flags]")
    .option("-i, --interactive", "ask for the three parts one by one")
    .argument("[words...]")
    .addHelpText("after", EXAMPLES)
    .action((words: readonly string[], { interactive }: TxnFlags) =>
      withSession(async (session) => {
        expectWords(words, 0, "txn command does not accept argument");
        const print = session.printer("txn");
        const request = await readTransaction({
          readLine: () => session.input.readLine(),
          prompt: (text) => {
            if (interactive) session.write([`${text}\n`]);
          },
        });
        const client = await session.client();
        print(await client.txn(request, session.callOptions));
      }),
    );
}

const EXAMPLES = `
Example:
  sagong kv txn <<'END'
  version("lock") = "0"

  put lock mine

  get lock

  END`;
