/** Node.js replaces bytes that are not UTF-8 in arguments and variables. Only a shell can pass them. */
import { execFile } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { expect, it, onTestFinished } from "vitest";
import { variablesOf } from "../src/dev/verbs/command-flags.ts";
import { readData } from "../src/objects/create/read-data.ts";

const PROGRAM = fileURLToPath(new URL("../../../bin/sagong.mjs", import.meta.url));

it.each([
  ['sagong kv put "$odd" v', "argument 2 after the command"],
  ['sagong kv user add "ann:$odd"', "argument 3 after the command"],
  ['ETCDCTL_WATCH_KEY="$odd" sagong kv watch', "the variable ETCDCTL_WATCH_KEY"],
  ['OTHER="$odd" sagong import compose.yaml', "the variable OTHER"],
])("%s is refused", async (line, subject) => {
  const { code, err, connections } = await runInShell(line);
  expect(err).toContain(`${subject} has bytes that are not UTF-8`);
  expect(err).not.toContain("hidden");
  expect({ code, connections }).toEqual({ code: 1, connections: 0 });
});

it("a variable that no command reads may hold any bytes", async () => {
  const outcome = await runInShell('UNUSED="$odd" OTHER=plain sagong import compose.yaml');
  expect(outcome).toMatchObject({ code: 0, out: expect.stringContaining("plain") });
});

it("-e and --from-env-file refuse a variable that has lost bytes", () => {
  const env = { OTHER: "a\uFFFD" };
  const flags = { fromEnvFile: [join(folderWith("names", "OTHER\n"), "names")] };
  expect(() => variablesOf({ env: ["OTHER"] }, { env })).toThrow("OTHER has bytes");
  expect(() => readData({ flags, env, of: "a" })).toThrow("OTHER has bytes");
});

/** One server stands for the store and for the registry. It has nothing. */
async function runInShell(line: string) {
  let connections = 0;
  await using server = createServer((_request, response) => response.writeHead(404).end());
  await once(server.on("connection", () => connections++).listen(0, "127.0.0.1"), "listening");
  const host = `127.0.0.1:${(server.address() as AddressInfo).port}`;
  const cwd = folderWith(
    "compose.yaml",
    `services: {a: {image: "${host}/a", environment: [OTHER]}}`,
  );
  const env = { PATH: process.env["PATH"], HOME: cwd, ETCDCTL_ENDPOINTS: host };
  const script = String.raw`odd=$(printf 'hidden\377'); ${line.replace("sagong", 'exec "$0" "$1"')}`;
  const { promise, resolve } = Promise.withResolvers<{ out: string; err: string }>();
  const words = ["-c", script, process.execPath, PROGRAM];
  const child = execFile("sh", words, { cwd, env, timeout: 30_000 }, (_error, out, err) =>
    resolve({ out, err }),
  );
  return { ...(await promise), code: child.exitCode, connections };
}

function folderWith(name: string, text: string): string {
  const folder = mkdtempSync(join(tmpdir(), "sagong-bytes-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  writeFileSync(join(folder, name), text);
  return folder;
}
