import { createLogger } from "@sagong/base";
import { expect, it } from "vitest";
import { removeRules } from "./remove-rules.ts";

it("removeRules() logs a warning instead of failing if nftables is not permitted", async () => {
  const told: string[] = [];
  const logger = createLogger("warn", ({ message }) => told.push(message));
  const refuses = ["sh", "-c", "echo Operation not permitted >&2; exit 1"];
  await removeRules({ table: "pods", entrance: refuses }, logger);
  expect(told).toEqual(["network rules of pods were not removed"]);
});
