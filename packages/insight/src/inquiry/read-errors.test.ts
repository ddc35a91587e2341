import { PassThrough } from "node:stream";
import { VirtualClock } from "@sagong/base";
import { ApiCalls } from "@sagong/client/objects";
import { expect, it } from "vitest";
import { readErrors } from "./read-errors.ts";

const MIB = 1024 * 1024;
const SEARCH = {
  namespace: "a",
  pod: "b",
  container: "c",
  tailLines: 3,
  limitBytes: MIB,
  isWhole: true,
};

it.each<[string, (body: PassThrough, clock: VirtualClock) => void]>([
  ["only its last 3 lines were read", (body) => body.end("b\nc\n")],
  ["its end is beyond the limit of 1 MiB", (body) => body.write(`${"x".repeat(MIB)}\n`)],
  ["reading took more than 15s", (_, clock) => clock.advance(15_000)],
  ["aborted", (body) => body.destroy(new Error("aborted"))],
])("readErrors() keeps the errors so far, and says: %s", async (gap, goOn) => {
  const clock = new VirtualClock();
  const stream = async ({ signal }: { readonly signal: AbortSignal }) => {
    const body = new PassThrough({ signal });
    body.write("1970-01-01T00:00:01.000000000Z ERROR a\n");
    setImmediate(() => goOn(body, clock));
    return body;
  };
  const options = { signal: new AbortController().signal, onWarning: () => {} };
  const calls = new ApiCalls({ stream } as never, options);
  expect(await readErrors({ calls, clock }, SEARCH)).toEqual({
    kind: "errors",
    errors: [{ line: "ERROR a", count: 1, atMs: 1_000 }],
    gap,
  });
});
