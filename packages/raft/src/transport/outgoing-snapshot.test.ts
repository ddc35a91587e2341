import { VirtualClock } from "@sagong/base";
import { RpcError, StatusCode } from "@sagong/rpc";
import { expect, it } from "vitest";
import { SnapshotHeader } from "../gen/raft.ts";
import { GIVE_UP_MS, sendSnapshot } from "./outgoing-snapshot.ts";

const STEP_MS = 250;

async function* chunks(): AsyncGenerator<Uint8Array> {
  yield Uint8Array.of(1);
}

it("sendImage() gives up on a peer that refuses every connection", async () => {
  const clock = new VirtualClock();
  const open = (): never => {
    throw new RpcError(StatusCode.unavailable, "the connection was refused");
  };
  const options = { header: SnapshotHeader.create(), chunks: chunks(), clock, open };
  const errors: unknown[] = [];
  let breaks = 0;
  const sent = sendSnapshot({ ...options, onBreak: () => breaks++ }, new AbortController().signal);
  sent.catch((error: unknown) => errors.push(error));
  for (let ms = 0; ms <= GIVE_UP_MS + STEP_MS; ms += STEP_MS) {
    await new Promise(setImmediate);
    clock.advance(STEP_MS);
  }
  expect(errors.map(String)).toEqual([expect.stringContaining("has not received any part")]);
  expect(breaks).toBe(1);
});
