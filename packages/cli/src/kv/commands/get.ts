import { encodeUtf8 } from "@sagong/base";
import { RangeResponse } from "@sagong/kv/client";
import type { Command as Program } from "commander";
import { refuseArguments } from "../kv-error.ts";
import { addRangeFlags, type RangeFlags, rangeRequest } from "../requests/range-request.ts";
import type { WithSession } from "../session.ts";

export function addGetCommand(program: Program, withSession: WithSession): void {
  addRangeFlags(program.command("get"))
    .summary("get a key or a range of keys")
    .description("Get a key, or the keys from <key> up to but not including <range_end>.")
    .usage("[flags] <key> [range_end]")
    .argument("[words...]")
    .addHelpText("after", EXAMPLES)
    .action((words: readonly string[], flags: RangeFlags) =>
      withSession(async (session) => {
        const request = rangeRequest(words.map(encodeUtf8), flags);
        if (flags.printValueOnly && session.format !== "simple") {
          refuseArguments("print-value-only is only for `--write-out=simple`");
        }
        const print = session.printer("get");
        const client = await session.client();
        const response = flags.stream
          ? await joinParts(client.rangeStream(request, session.callOptions))
          : await client.range(request, session.callOptions);
        const show = flags.countOnly ? "count" : flags.printValueOnly ? "values" : "everything";
        print({ response, show });
      }),
    );
}

/** The last part has the header and the count. */
async function joinParts(stream: AsyncIterable<RangeResponse>): Promise<RangeResponse> {
  const parts = await Array.fromAsync(stream);
  return RangeResponse.create({ ...parts.at(-1), kvs: parts.flatMap(({ kvs }) => kvs) });
}

const EXAMPLES = `
Examples:
  sagong kv get greeting
  sagong kv get a z --limit 10
      keys from a up to z, ten at most
  sagong kv get greet --prefix --keys-only
  sagong kv get "" --from-key --count-only
      how many keys there are
  sagong kv get greeting --rev 7 -w json`;
