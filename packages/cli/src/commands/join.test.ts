import { typeCommand } from "@sagong/base/testing";
import { expect, it } from "vitest";
import { joinCommand } from "./join.ts";

it("joinCommand() refuses a missing token file on a machine that has not joined", async () => {
  const words = ["--token-file=/nowhere/token", "--data-dir=/nowhere/data"];
  expect(await typeCommand(joinCommand, words)).toMatchObject({
    code: 2,
    err: expect.stringContaining("--token-file: expected a file with a token: ENOENT"),
  });
});

it("joinCommand() refuses --history for a machine of the control plane", async () => {
  expect(await typeCommand(joinCommand, ["--control-plane", "--history", "7d"])).toMatchObject({
    code: 2,
    err: expect.stringContaining("--history: expected a node"),
  });
});
