import type { Command } from "@sagong/base/terminal";
import { typeCommand } from "@sagong/base/testing";
import { describe, expect, it } from "vitest";
import { storeCommand } from "./store.ts";

it.each([
  [["grpc-proxy", "start"], "sagong store gateway start"],
  [["gateway"], "missing required argument 'command'"],
  [["gateway", "--endpoints=here", "start"], 'Expected host:port, found "here"'],
])("storeCommand() rejects %j with a hint", async (args, sentence) => {
  const { code, err } = await typeCommand(storeCommand, args);
  expect(err).toContain(sentence);
  expect(code).toBe(2);
});

describe("storeCommand() logs its settings", () => {
  /** Returns the first line. The missing certificate ends the start before it opens anything. */
  async function firstLine(program: string, env: Record<string, string> = {}): Promise<string> {
    const args = ["--snapshot-catchup-entries=7", "--cert-file=/missing", "--key-file=/missing"];
    const calledAs: Command = (words, io) =>
      storeCommand(words, { ...io, env, program: ["node", program] });
    const { err } = await typeCommand(calledAs, args);
    return err.split("\n")[0] ?? "";
  }

  it("as JSON if the program is called etcd", async () => {
    expect(JSON.parse(await firstLine("/bin/etcd"))).toMatchObject({
      level: "info",
      caller: "sagong/store",
      "snapshot-catchup-entries": 7,
    });
  });

  it("as text under its own name, or on request", async () => {
    const text = " snapshot-catchup-entries=7 ";
    expect(await firstLine("/bin/sagong")).toContain(text);
    expect(await firstLine("/bin/etcd", { ETCD_LOG_FORMAT: "console" })).toContain(text);
  });
});
