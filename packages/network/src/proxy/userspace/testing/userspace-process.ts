/** Runs the userspace proxy as a process in a test's network namespace. */
import { fileURLToPath } from "node:url";
import type { NetworkNamespace } from "@sagong/base/testing";
import { proxyProcess } from "../../testing/proxy-process.ts";
import type { RemoteProxy } from "../../testing/remote-proxy.ts";

/** `localhost`: only serves node ports at localhost, beside the kernel's proxy. */
type Scope = "all places" | "localhost";

export function userspaceProcess(scope: Scope): (network: NetworkNamespace) => RemoteProxy {
  const entry = fileURLToPath(new URL("userspace-program.ts", import.meta.url));
  return proxyProcess("userspace", entry, scope);
}
