import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { quoteIfNeeded } from "@sagong/base";
import { typeCommand } from "@sagong/base/testing";
import { expect, it, onTestFinished } from "vitest";
import { deployCommand } from "./deploy-command.ts";
import { findMistypedVerb, findVerb } from "./find-verb.ts";

it("advises a server before it builds, if there is no cluster", async () => {
  const folder = mkdtempSync(join(tmpdir(), "sagong-deploy-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const file = join(folder, "compose.yaml");
  writeFileSync(file, "services: {web: {build: .}}");
  writeFileSync(join(folder, "Dockerfile"), "FROM scratch");
  // A build would fail, because the PATH has no builder.
  const env = { HOME: folder, PATH: folder, KUBECONFIG: join(folder, "missing") };
  const { code, err } = await typeCommand(
    deployCommand,
    ["-f", file],
    new AbortController().signal,
    env,
  );
  expect(err).toContain(
    `no servers yet. Name one: sagong deploy --file ${quoteIfNeeded(file)} root@HOST`,
  );
  expect(code).toBe(1);
});

it.each([
  ["logs -f web", "logs"],
  ["run web migrate --yes", "run"],
  ["logs --yes", undefined],
  ["run b -y", "run"],
  ["restart web --yes", "restart"],
  ["root@a status", undefined],
])("findVerb() finds in %s the verb %s", (line, verb) => {
  expect(findVerb(line.split(" "), [])?.verb).toBe(verb);
});

it.each([
  ["lgos", "logs"],
  ["restrat", "restart"],
  ["root@lgos", undefined],
  ["database", undefined],
])("findMistypedVerb() takes %s for %s", (word, verb) => {
  expect(findMistypedVerb(word)).toBe(verb);
});

it.each([
  ["scale web=two", '"web=two": expected SERVICE=COPIES'],
  ["scale web=two --yes", '"web=two": expected SERVICE=COPIES'],
  ["-y scale web=two", '"web=two": expected SERVICE=COPIES'],
  ["stop", "missing required argument"],
  ["--environment ../a ps", "Expected up to 20 lower-case letters"],
  ["logs -n x", "Expected a number of lines"],
  ["--remove b c", "--remove: expected one flag for each server, got c without one"],
  ["--remove b --replace c", "cannot be used with"],
  ["--remove b --via=-V", 'server "-V": expected user@host'],
])("refuses sagong deploy %s before it connects", async (line, message) => {
  expect(
    (await typeCommand(deployCommand, line.split(" "), new AbortController().signal)).err,
  ).toContain(message);
});
