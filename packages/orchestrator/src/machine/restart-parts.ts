/**
 * Restarts a machine's components with the currently installed program, and checks that each one
 * works again. Pods and service rules are not interrupted: the node agent and the proxy are killed
 * instead of stopped, and the new processes take over the existing pods and rules.
 */
import { NODES } from "@sagong/api";
import type { Node } from "@sagong/api/gen/core-v1";
import type { Clock } from "@sagong/base";
import type { ObjectClient } from "@sagong/client";
import { isServerReady, SERVER_NAME } from "@sagong/network/balancer";
import type { ClusterLayout } from "../layout/layout.ts";
import { localApiServerUrl } from "../layout/machine-layout.ts";
import { waitForStoreReady, pollUntil } from "../run/readiness.ts";
import type { Supervisor } from "../run/supervisor.ts";

export interface RestartDependencies {
  readonly restart: Supervisor["restart"];
  readonly client: Pick<ObjectClient, "get">;
  /** PEM certificate of the CA that signed the API server's certificate. */
  readonly ca: string;
  readonly clock: Clock;
  readonly signal: AbortSignal;
}

/**
 * Rejects with `ClusterError` at the first component that does not work. The remaining components
 * are not restarted.
 */
export async function restartComponents(
  layout: ClusterLayout,
  { restart, client, ca, ...around }: RestartDependencies,
): Promise<void> {
  // Without its store, the API server would fail requests. While this API server is stopped,
  // clients use another machine's.
  await restart("apiserver", "stopped", async () => {
    for (const { name } of layout.members) await restart(name, "stopped");
    await waitForStoreReady(layout, around);
  });
  await pollUntil("the API server", around, (signal) =>
    isServerReady(localApiServerUrl(layout), {
      ca,
      servername: SERVER_NAME,
      clock: around.clock,
      signal,
    }),
  );
  // The proxy must still run while DNS and ingress withdraw their endpoints.
  await Promise.all(
    ["controller-manager", "scheduler", "dns", "ingress"].map((name) => restart(name, "stopped")),
  );
  const startedMs = around.clock.wallMs();
  await Promise.all(
    ["proxy", ...layout.nodes.map((node) => node.name)].map((name) => restart(name, "killed")),
  );
  for (const { name } of layout.nodes) {
    await pollUntil(`node ${name}`, around, async (signal) =>
      hasRestartedSince(await client.get(NODES, { name }, { signal }), startedMs),
    );
  }
}

/**
 * Whether the node's agent has started since the given time. The reported time has a precision of
 * one second.
 */
function hasRestartedSince({ status }: Node, sinceMs: number): boolean {
  const ready = status?.conditions?.find(({ type }) => type === "Ready");
  return Date.parse(ready?.lastHeartbeatTime ?? "") >= Math.floor(sinceMs / 1_000) * 1_000;
}
