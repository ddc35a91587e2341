import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { diskFiles } from "../import/disk-files.js";
import { checkContext } from "./check-context.js";

function deployedProject(): string {
  const folder = mkdtempSync(join(tmpdir(), "sagong-context-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  mkdirSync(join(folder, ".sagong-deploy"));
  writeFileSync(join(folder, ".sagong-deploy/kubeconfig"), "key");
  writeFileSync(join(folder, "index.html"), "page");
  return folder;
}

it("checkContext() refuses a folder with the access to servers, until it is ignored", () => {
  const folder = deployedProject();
  const file = join(folder, ".dockerignore");
  expect(() => checkContext(folder, [])).toThrow("use another folder");
  expect(() => checkContext(folder, [file])).toThrow(`add the line .sagong-deploy to ${file}`);
  writeFileSync(file, ".sagong-deploy\n");
  expect(() => checkContext(folder, [file])).not.toThrow();
});

it("the copy of a mounted folder lacks the access to servers", () => {
  expect(diskFiles(undefined).namesIn(deployedProject())).toEqual(["index.html"]);
});
