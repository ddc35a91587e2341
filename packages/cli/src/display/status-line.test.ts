import { VirtualClock } from "@sagong/base";
import { PLAIN, StatusLine } from "@sagong/base/terminal";
import { Progress } from "@sagong/orchestrator/parts";
import { expect, it } from "vitest";
import { waitingTitle } from "./waiting-title.ts";

const ERASE = "\r\u001b[K";

function openLine(columns: () => number | undefined = () => 40) {
  const clock = new VirtualClock();
  const writes: string[] = [];
  const write = (text: string): void => void writes.push(text);
  const line = new StatusLine({ write, columns, style: PLAIN }, clock);
  const print = (text: string): void => {
    line.makeRoomFor(text);
    write(text);
  };
  /** The last text that was drawn during `ms`, without the spinner. */
  const after = (ms: number): string | undefined => {
    writes.length = 0;
    clock.advance(ms);
    return writes.at(-1)?.slice("\r⠋ ".length, -"\u001b[K".length);
  };
  return { line, clock, writes, print, after };
}

it("shows nothing for quick work", () => {
  const { line, writes, after } = openLine();
  const activity = line.begin("Starting");
  expect(after(400)).toBeUndefined();
  activity.end();
  expect(writes).toEqual([]);
  expect(after(1_000)).toBeUndefined();
});

it("shows the newest work with its seconds and detail, and erases it at the end", () => {
  const { line, writes, after } = openLine();
  line.begin("Deploying");
  expect(after(1_000)).toBe("Deploying 1 s");
  const build = line.begin("Building");
  build.update("RUN make");
  expect(after(2_000)).toBe("Building 2 s  RUN make");
  build.end();
  expect(writes.at(-1)).toBe(ERASE);
  expect(after(100)).toBe("Deploying 3 s");
});

it("escapes a detail, and cuts it to the width", () => {
  const { line, after } = openLine(() => 30);
  const { update } = line.begin("Go");
  update("\u001b[2J\nand much more than fits");
  expect(after(1_000)).toBe("Go 1 s  \\u001b[2J\\nand m…");
  update("界".repeat(30));
  expect(after(100)).toBe(`Go 1 s  ${"界".repeat(8)}…`);
});

it("erases the line before other output, and waits for the end of that output's line", () => {
  const { line, writes, print, after } = openLine();
  line.begin("Go");
  after(1_000);
  print("half");
  expect(writes.slice(-2)).toEqual([ERASE, "half"]);
  expect(after(1_000)).toBeUndefined();
  print(" a line\n");
  expect(after(100)).toBe("Go 2 s");
});

it("hides the line until a question is answered", async () => {
  const { line, print, after } = openLine();
  line.begin("Go");
  print("Continue? ");
  await line.hold(() => Promise.resolve(expect(after(1_000)).toBeUndefined()));
  expect(after(100)).toBe("Go 1 s");
});

it("shows nothing in a background job", () => {
  const { line, after } = openLine(() => undefined);
  line.begin("Go");
  expect(after(1_000)).toBeUndefined();
});

it("Progress prints a step in a terminal when the step has ended", async () => {
  const { line, clock, writes, print, after } = openLine();
  const progress = new Progress({ err: print, statusLine: line }, clock);
  await progress.step("Store", () => Promise.resolve(expect(after(1_200)).toBe("Store 1 s")));
  await expect(progress.step("API", () => Promise.reject(new Error("no")))).rejects.toThrow("no");
  expect(writes.slice(-3)).toEqual([ERASE, "✓ Store 1.2 s\n", "✗ API failed\n"]);
});

it.each([
  ["get pods", false, "Waiting for the cluster"],
  ["get pods -Aw", false, undefined],
  ["rollout status deploy/web -w", false, "Waiting for the rollout"],
  ["exec web -- sh", false, undefined],
  ["kv -w json get a", false, "Waiting for the store"],
  ["kv --hex watch a", false, undefined],
  ["start", true, undefined],
  ["dev", true, undefined],
  ["dev up -d", true, "Starting the app"],
  ["dev logs -f", true, undefined],
  ["dev down", true, "Removing the app"],
  ["deploy --yes", false, "Deploying"],
  ["deploy --environment staging exec web ps", false, undefined],
  ["node remove b", true, "Removing the machine"],
])("the title of sagong %s", (line, isDaemon, title) => {
  const [name = "", ...args] = line.split(" ");
  expect(waitingTitle(name, args, isDaemon)).toBe(title);
});
