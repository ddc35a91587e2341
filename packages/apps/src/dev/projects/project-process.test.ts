import { mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { assertDefined } from "@sagong/base";
import { markdownTable } from "@sagong/base/testing";
import { afterEach, beforeEach, expect, it, onTestFinished } from "vitest";
import { getOrCreateProject, projectFile } from "../../project/project-records.ts";
import {
  requestFromProjectProcess,
  findProjectProcess,
  type ProjectLocation,
  type RequestHandler,
  serveProject,
} from "./project-process.ts";

let place: ProjectLocation;
beforeEach(() => {
  const dataDir = mkdtempSync(join(tmpdir(), "sagong-process-"));
  place = {
    dataDir,
    namespace: getOrCreateProject(dataDir, { name: "shop", folder: dataDir }).namespace,
  };
});
afterEach(() => rmSync(place.dataDir, { recursive: true }));

const file = (): string => projectFile(place.dataDir, place.namespace, "process");
const silent = { print: () => {}, signal: new AbortController().signal };

async function serve(handle: RequestHandler) {
  onTestFinished(await serveProject(place, { isBackground: true, handle }));
  return assertDefined(findProjectProcess(place), "the process has written its file");
}

it("passes progress, answers and errors to the calling command", async () => {
  const host = await serve(async (request, { print }) => {
    print("Building\n");
    if (request === "wrong") throw new Error("no such service");
    return { got: request };
  });
  const printed: string[] = [];
  const caller = { ...silent, print: (text: string) => void printed.push(text) };
  expect(await requestFromProjectProcess(host, "up", caller)).toEqual({ got: "up" });
  expect(printed).toEqual(["Building\n"]);
  await expect(requestFromProjectProcess(host, "wrong", silent)).rejects.toThrow(
    "error: no such service",
  );
});

it("serves only callers with the token, which other users cannot read", async () => {
  const handled: unknown[] = [];
  const host = await serve(async (request) => handled.push(request));
  const page = readFileSync(
    new URL("../../../../../docs/operate/access.md", import.meta.url),
    "utf8",
  );
  const rows = markdownTable(page, "A running project");
  expect(rows.map(({ cells }) => cells["all five"])).toEqual(["no"]);
  for (const kind of rows.flatMap(({ names }) => names))
    for (const token of ["", "old"])
      await expect(requestFromProjectProcess({ ...host, token }, { kind }, silent)).rejects.toThrow(
        "wrong token",
      );
  expect(handled).toEqual([]);
  expect(statSync(file()).mode & 0o077).toBe(0);
});

it.each([
  ["a process that has ended", JSON.stringify({ pid: process.pid, startTime: "earlier" })],
  ["a power failure", ""],
])(
  "replaces the process file left by %s, but not the file of a running process",
  async (_cause, text) => {
    writeFileSync(file(), text);
    expect(findProjectProcess(place)).toBeUndefined();
    await serve(async () => true);
    await expect(serve(async () => true)).rejects.toThrow(
      "another command is starting this project",
    );
  },
);
