import { expect, it } from "vitest";
import { RequestLimit } from "./request-limit.ts";

it("RequestLimit starts requests in order and within the limit, also after failures", async () => {
  const limit = new RequestLimit(2);
  const started: number[] = [];
  let [running, most] = [0, 0];
  const request = async (number: number): Promise<void> => {
    started.push(number);
    most = Math.max(most, ++running);
    await Promise.resolve();
    running--;
    if (number < 3) throw new Error("refused");
  };
  await Promise.allSettled([1, 2, 3, 4, 5].map((number) => limit.run(() => request(number))));
  await limit.run(() => request(6));
  expect({ started, most }).toEqual({ started: [1, 2, 3, 4, 5, 6], most: 2 });
});
