import { expect, it } from "vitest";
import { typeCommand } from "../testing/type-command.js";
import { joinCommand } from "./join.js";

it("joinCommand() refuses a missing token file on a machine that has not joined", async () => {
  const words = ["--token-file=/nowhere/token", "--data-dir=/nowhere/data"];
  expect(await typeCommand(joinCommand, words)).toMatchObject({
    code: 2,
    err: expect.stringContaining("--token-file: expected a file with a token: ENOENT"),
  });
});
