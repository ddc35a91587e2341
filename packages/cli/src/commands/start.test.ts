import { typeCommand } from "@sagong/base/testing";
import { expect, it } from "vitest";
import { startCommand } from "./start.ts";

it.each([
  ["--runtime-config=x", "--runtime-config x: runtime-config invalid key x"],
  ["--scheduler-config=/nowhere/file", "--scheduler-config: cannot read"],
  ["--store-only --nodes=2 --single", "cannot use --nodes, --single"],
  ["--apiserver-arg=nothing", "--apiserver-arg: unknown option '--nothing'"],
])("startCommand() refuses %s before it starts a component", async (flag, message) => {
  expect(
    await typeCommand(startCommand, [...flag.split(" "), "--data-dir=/nowhere/data"]),
  ).toMatchObject({
    code: 2,
    err: expect.stringContaining(message),
  });
});
