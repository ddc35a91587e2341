import { seededRandom } from "@sagong/base";
import { expect, it } from "vitest";
import { describeConditions, drawConditions } from "./conditions.ts";

it("drawConditions() reaches the hardest value of each condition within 50 seeds", () => {
  const drawn = Array.from({ length: 50 }, (_, seed) => drawConditions(seededRandom(seed)));
  const report = drawn.map(describeConditions).join("\n");
  for (const text of [
    "round trip 200 ms",
    " 20 Mbit/s",
    "loss 0.1%",
    "sync 100 ms",
    "read 2 ms",
    "values of 1500000 bytes",
    "scattered keys",
    "prev-kv old-revision slow fragments",
  ]) {
    expect(report).toContain(text);
  }
});
