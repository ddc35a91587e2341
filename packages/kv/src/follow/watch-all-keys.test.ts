import { RpcError, StatusCode } from "@sagong/rpc";
import { describe, expect, it } from "vitest";
import type { EtcdClient, WatchSpec } from "../client/etcd-client.ts";
import { watchAllKeys } from "./watch-all-keys.ts";

const TOO_LARGE = new RpcError(StatusCode.resourceExhausted, "too large");

describe("watchAllKeys()", () => {
  it("asks for fragments only for the revisions of a response that was too large", async () => {
    expect(await watchesFor([[6, TOO_LARGE], [500, 1_006, 1_007], [1_007]])).toEqual([
      { startRevision: 5, fragment: false },
      { startRevision: 6, fragment: true },
      { startRevision: 1_006, fragment: false },
    ]);
  });

  it("fails if even a fragment is too large", async () => {
    await expect(watchesFor([[TOO_LARGE], [TOO_LARGE], [6]])).rejects.toBe(TOO_LARGE);
  });
});

/** Returns the watches that were opened. Each one gets the next list of revisions and errors. */
async function watchesFor(answers: (readonly (number | Error)[])[]): Promise<unknown[]> {
  const stop = new AbortController();
  const watches: unknown[] = [];
  const watch: EtcdClient["watch"] = ({ startRevision, fragment }: WatchSpec) => ({
    requestProgress: () => {},
    async *[Symbol.asyncIterator]() {
      watches.push({ startRevision, fragment });
      for (const answer of answers.shift() ?? []) {
        if (answer instanceof Error) throw answer;
        yield { revision: answer, events: [], header: undefined };
      }
      stop.abort();
    },
  });
  for await (const { events } of watchAllKeys({ watch }, 5, stop.signal))
    expect(events).toEqual([]);
  return watches;
}
