import { once } from "node:events";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:net";
import { tmpdir } from "node:os";
import type { Io } from "@sagong/base/terminal";
import { expect, it, onTestFinished } from "vitest";
import { listenForConsole } from "./on-demand-console.ts";

/** Stands in for `sagong console`: answers with its code, its arguments and its process id. */
const PROGRAM = `
  const { createServer } = require("node:http");
  const told = JSON.stringify([process.env.SAGONG_CONSOLE_CODE, process.argv.slice(2), process.pid]);
  const server = createServer((_, answer) => answer.end(told));
  server.listen(0, "127.0.0.1", () => console.log("http://127.0.0.1:" + server.address().port + "/#code=x"));
`;

function ioOf(program: string): {
  readonly io: Io;
  readonly said: string[];
  readonly stop: () => void;
} {
  const folder = mkdtempSync(`${tmpdir()}/sagong-awaited-`);
  onTestFinished(() => rmSync(folder, { recursive: true }));
  writeFileSync(`${folder}/program.cjs`, program);
  const [said, stopping] = [[""].slice(1), new AbortController()];
  const io = {
    program: [process.execPath, `${folder}/program.cjs`],
    env: { PATH: process.env["PATH"] },
    err: (text: string) => void said.push(text),
    signal: stopping.signal,
  } as unknown as Io; // The mock has only the fields that are used.
  return { io, said, stop: () => stopping.abort() };
}

const PLACE = { portOffset: 21_000, kubeconfig: "/a/kubeconfig" };

async function fetchJson(address: string): Promise<[string | null, string[], number]> {
  return (await fetch(address)).json() as Promise<[string | null, string[], number]>; // The program above prints this type.
}

it("listenForConsole() starts the console on the first request, and accepts the printed sign-in code", async () => {
  const { io } = ioOf(PROGRAM);
  const awaited = await listenForConsole(PLACE, io);
  onTestFinished(() => awaited.close());
  const [first, second] = await Promise.all([
    fetchJson(awaited.address),
    fetchJson(awaited.address),
  ]);
  expect(first).toEqual(second);
  const [code, words, pid] = first;
  expect(new URL(awaited.address).hash).toBe(`#code=${code}`);
  expect(words).toEqual([
    "console",
    "--no-open",
    "--port=0",
    "--kubeconfig=/a/kubeconfig",
    "--context=sagong",
  ]);

  process.kill(pid);
  // The sign-in code is valid only once, so a second process does not get it.
  await expect
    .poll(() => fetchJson(awaited.address).catch(() => []))
    .toEqual([null, words, expect.anything()]);
});

it("listenForConsole() uses another port if the default is in use, and stops with the program", async () => {
  const other = createServer().listen(6440 + PLACE.portOffset, "127.0.0.1");
  onTestFinished(() => void other.close());
  await once(other, "listening");
  const { io, stop } = ioOf(PROGRAM);
  const awaited = await listenForConsole(PLACE, io);
  const [, , pid] = await fetchJson(awaited.address);
  stop();
  await awaited.close();
  await expect(fetch(awaited.address)).rejects.toThrow("fetch failed");
  expect(() => process.kill(pid, 0)).toThrow("ESRCH");
});

it("listenForConsole() says why the console does not start", async () => {
  const { io, said } = ioOf("console.error('no cluster'); process.exitCode = 1;");
  const awaited = await listenForConsole(PLACE, io);
  onTestFinished(() => awaited.close());
  await expect(fetch(awaited.address)).rejects.toThrow("fetch failed");
  expect(said.join("")).toContain("no cluster");
  expect(said.join("")).toContain("Cannot start the web console: it ended with exit code 1");
});
