import { expect, it } from "vitest";
import { explanationText } from "./explanation-text.ts";

it("explanationText() rewrites its own lines, but no quoted log", () => {
  const answer = {
    about: "job/a",
    text: "failed",
    isWell: false,
    evidence: ["job/a"],
    help: ["see job/a"],
  };
  const text = explanationText(answer, {
    nodes: false,
    rewrite: (line) => line.replace("job/a", "a"),
  });
  expect(text).toBe("a failed\n  | job/a\nWhat helps:\n  see a\n");
});
