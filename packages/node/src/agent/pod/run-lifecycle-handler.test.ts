import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import type { LifecycleHandler } from "@sagong/api/gen/core-v1";
import { realClock } from "@sagong/base/real";
import { expect, it, onTestFinished } from "vitest";
import type { ContainerRuntime } from "../runtime/runtime.ts";
import { runLifecycleHandler } from "./run-lifecycle-handler.ts";

const run = (handler: LifecycleHandler, commands: (readonly string[])[] = []) =>
  runLifecycleHandler(handler, {
    runtime: {
      execSync: async (_id: string, command: readonly string[]) => {
        commands.push(command);
        return { exitCode: 0, stdout: "", stderr: "", timedOut: false };
      },
    } as unknown as ContainerRuntime, // Hooks only execute commands.
    clock: realClock(),
    container: { name: "c", env: [{ name: "A", value: "1" }] },
    containerId: "id",
    timeoutMs: 30_000,
    podIp: "127.0.0.1",
    signal: new AbortController().signal,
  });

it("a hook's command runs without variable expansion, unlike a probe's command", async () => {
  const commands: (readonly string[])[] = [];
  await run({ exec: { command: ["echo", "$(A)"] } }, commands);
  expect(commands).toEqual([["echo", "$(A)"]]);
});

it("httpGet: sends its headers, accepts any response, and falls back to plain HTTP", async () => {
  const asked: unknown[] = [];
  const server = createServer(({ url, headers }, response) => {
    asked.push([url, headers["x-a"], headers["user-agent"], headers.authorization]);
    response.writeHead(500).end();
  });
  onTestFinished(() => void server.close());
  await once(server.listen(0, "127.0.0.1"), "listening");
  // The address of a TCP server is never a string or null.
  const { port } = server.address() as AddressInfo;
  const httpHeaders = [
    { name: "X-A", value: "1" },
    { name: "Authorization", value: "secret" },
  ];
  const httpGet = { path: "bye?now", port, httpHeaders };
  expect(await run({ httpGet })).toBeUndefined();
  expect(await run({ httpGet: { ...httpGet, scheme: "HTTPS" } })).toBeUndefined();
  const common = ["/bye?now", "1", "kube-lifecycle/1.37"];
  expect(asked).toEqual([
    [...common, "secret"],
    [...common, undefined],
  ]);
  server.close();
  await once(server, "close");
  expect(await run({ httpGet })).toContain("connection refused");
});
