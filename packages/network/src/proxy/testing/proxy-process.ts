/** Runs a program that calls `serveProxy` as a process in a test's network namespace. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { canCreateNetworkNamespaces, type NetworkNamespace } from "@sagong/base/testing";
import { afterAll, beforeAll } from "vitest";
import { emitProgram } from "../../testing/emitted-program.ts";
import { RemoteProxy } from "./remote-proxy.ts";

/** `entry`: path of the program's source. */
export function proxyProcess(
  name: string,
  entry: string,
  ...args: readonly string[]
): (network: NetworkNamespace) => RemoteProxy {
  let dir: string;
  let program: string;
  beforeAll(async () => {
    dir = mkdtempSync(join(tmpdir(), `sagong-${name}-`));
    if (canCreateNetworkNamespaces()) program = await emitProgram(entry, dir);
  });
  afterAll(() => rmSync(dir, { recursive: true, force: true }));
  return (network) => new RemoteProxy(name, network, [program, ...args]);
}
