import { VirtualClock } from "@sagong/base";
import { expect, it } from "vitest";
import { StopReminder } from "./stop-reminder.ts";

function startReminder(): {
  clock: VirtualClock;
  output: { bytes: number };
  said: string[];
  reminder: StopReminder;
} {
  const clock = new VirtualClock();
  const output = { bytes: 0 };
  const said: string[] = [];
  const reminder = new StopReminder({
    clock,
    startedBy: "startCluster()",
    outputBytes: () => output.bytes,
    say: (text) => said.push(text),
  });
  return { clock, output, said, reminder };
}

it("StopReminder prints one reminder when no more tests finish", () => {
  const { clock, output, said } = startReminder();
  for (let finished = 0; finished < 5; finished++) {
    clock.advance(9_000);
    output.bytes += 100;
  }
  expect(said).toEqual([]);
  clock.advance(60_000);
  expect(said).toEqual([expect.stringContaining("what startCluster() returned still runs")]);
});

it("StopReminder prints nothing after stop()", () => {
  const { clock, said, reminder } = startReminder();
  reminder.close();
  clock.advance(60_000);
  expect(said).toEqual([]);
});
