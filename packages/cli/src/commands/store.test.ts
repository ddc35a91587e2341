import { typeCommand } from "@sagong/base/testing";
import { expect, it } from "vitest";
import { storeCommand } from "./store.js";

it.each([
  [["grpc-proxy", "start"], "sagong store gateway start"],
  [["gateway"], "missing required argument 'command'"],
  [["gateway", "--endpoints=here", "start"], 'Expected host:port, found "here"'],
])("storeCommand() rejects %j with a hint", async (args, sentence) => {
  const { code, err } = await typeCommand(storeCommand, args);
  expect(err).toContain(sentence);
  expect(code).toBe(2);
});
