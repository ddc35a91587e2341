import { expect, it } from "vitest";
import { addLines, MAX_LINES } from "./log-buffer.ts";

const line = (time: string, pod = "a") => ({ time, pod, container: "main", text: time });

it("addLines() sorts lines of different pods by time, and breaks ties by arrival order", () => {
  const lines = addLines([line("1"), line("3")], [line("2", "b"), line("3", "b")]);
  expect(lines.map(({ time, pod }) => time + pod)).toEqual(["1a", "2b", "3a", "3b"]);
});

it("addLines() drops the oldest lines", () => {
  const many = Array.from({ length: MAX_LINES }, (_, index) =>
    line(String(index).padStart(9, "0")),
  );
  const lines = addLines(many, [line("1")]);
  expect([lines.length, lines[0]?.time, lines.at(-1)?.time]).toEqual([MAX_LINES, "000000001", "1"]);
});
