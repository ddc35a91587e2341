/** `sagong deploy tunnel`: lets kubectl, helm and other programs reach the API of closed servers. */
import { rmSync } from "node:fs";
import { dirname, join } from "node:path";
import { quoteIfNeeded } from "@sagong/base";
import { aborted, type Io } from "@sagong/base/terminal";
import { KUBECONFIG_CONTEXT, writeKubeconfig } from "@sagong/client/pki";
import { findKubeconfig } from "@sagong/client/rest";
import { CommandError } from "@sagong/client/session";
import type { Target } from "./open-target.ts";
import { adminKubeconfig } from "./remember-cluster.ts";

/** Keeps a kubeconfig for the target's tunnel until Ctrl-C. Rejects if the connection is cut. */
export async function serveTunnel({ session, servers }: Target, io: Io): Promise<void> {
  const { kubeconfig, server, namespace } = session;
  if (servers.length === 0 || kubeconfig === undefined)
    throw new CommandError("a tunnel expects the servers of a project, found only a kubeconfig");
  const access = findKubeconfig({ kubeconfig, context: KUBECONFIG_CONTEXT, env: {} });
  const path = join(dirname(kubeconfig), `tunnel-${new URL(server).port}.kubeconfig`);
  writeKubeconfig(path, { ...adminKubeconfig(access), server, namespace });
  try {
    io.err("The tunnel is open until Ctrl-C. For kubectl and helm, type in another terminal:\n");
    io.out(`export KUBECONFIG=${quoteIfNeeded(path)}\n`);
    await Promise.race([aborted(io.signal), aborted(session.signal)]);
    if (!io.signal.aborted) session.signal.throwIfAborted();
  } finally {
    rmSync(path, { force: true });
  }
}
