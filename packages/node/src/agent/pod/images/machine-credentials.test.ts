import { createLogger, silentLogger } from "@sagong/base";
import { expect, it } from "vitest";
import { machineCredentials } from "./machine-credentials.ts";

const config = { auths: { "x.io": { username: "ann", password: "secret" } } };

it("machineCredentials() returns the registry's login, then anonymous access", async () => {
  const of = (image: string) => machineCredentials(image, async () => config, silentLogger);
  expect((await of("x.io/a:1")).map(({ username }) => username)).toEqual(["ann", ""]);
  expect(await of("y.io/a:1")).toEqual([]);
});

it("machineCredentials() reports a configuration that it cannot read", async () => {
  const lines: unknown[] = [];
  const logger = createLogger("warn", ({ fields }) => lines.push(fields));
  const read = () => Promise.reject(new Error("no JSON"));
  expect(await machineCredentials("x.io/a", read, logger)).toEqual([]);
  expect(lines).toEqual([{ error: "no JSON" }]);
});
