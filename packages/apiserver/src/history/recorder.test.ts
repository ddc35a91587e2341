import { setImmediate as nextTurn } from "node:timers/promises";
import { decodeUtf8, silentLogger, sleep, VirtualClock } from "@sagong/base";
import type { WatchSpec } from "@sagong/kv/client";
import { expect, it } from "vitest";
import { STATE_KEY } from "./history-keys.ts";
import { Recorder, type RecorderDependencies } from "./recorder.ts";
import { WriteAuthors } from "./write-authors.ts";

const REVISIONS = 10;

/** Starts a recording from a store that reports one revision after each pause. */
function startRecording(pauseMs: number, signal?: AbortSignal) {
  const clock = new VirtualClock();
  const header = { revision: REVISIONS };
  const written: string[] = [];
  const store = {
    put: async () => ({ header }),
    range: async () => ({ kvs: [] }),
    txn: async ({ compare }: { compare: { key: Uint8Array }[] }) => {
      written.push(...compare.map(({ key }) => decodeUtf8(key)));
      return { succeeded: true, header };
    },
    async *watch({ signal: ended }: WatchSpec) {
      for (let revision = 1; revision <= REVISIONS; revision++) {
        await sleep(clock, pauseMs, ended);
        if (ended?.aborted) return;
        yield { revision, events: [] };
      }
    },
  } as unknown as RecorderDependencies["store"];
  const around = { store, clock, logger: silentLogger };
  const notes = new WriteAuthors({ ...around, server: "one", isRecorded: true });
  const outcome = new Recorder(3_600_000, { ...around, notes })
    .recordIfDue(0, signal)
    .then(() => written, String);
  const passMinutes = async (minutes: number) => {
    for (let i = 0; i < minutes; i++) {
      await nextTurn();
      clock.advance(60_000);
    }
  };
  return { outcome, passMinutes };
}

it("a recording may take any time, as long as the store reports changes", async () => {
  const { outcome, passMinutes } = startRecording(60_000);
  await passMinutes(REVISIONS);
  expect(await outcome).toEqual([STATE_KEY]);
});

it("a recording fails if the store reports nothing for two minutes", async () => {
  const { outcome, passMinutes } = startRecording(180_000);
  await passMinutes(2);
  expect(await outcome).toContain("did not report its changes in time");
});

it("a recording ends when the server stops", async () => {
  const closing = new AbortController();
  const { outcome, passMinutes } = startRecording(60_000, closing.signal);
  await passMinutes(1);
  closing.abort(new Error("stopping"));
  expect(await outcome).toContain("stopping");
});
