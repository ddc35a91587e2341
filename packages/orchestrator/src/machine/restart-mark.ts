/**
 * Marks the node of a service that restarts, so that the cluster does not give up its pods while
 * their agent is away. A failure only costs this protection, so it is reported and stops nothing.
 */
import { LEASES, NODES } from "@sagong/api";
import { SERVICE_RESTART } from "@sagong/api/extensions";
import { errorText } from "@sagong/base";
import type { ObjectClient } from "@sagong/client";
import type { ClusterLayout } from "../layout/layout.ts";
import { connectAsAdmin } from "../layout/write-kubeconfigs.ts";
import type { ClusterDependencies } from "../run/running-cluster.ts";
import { waitUntil } from "./control-plane-admin.ts";

type Dependencies = Pick<ClusterDependencies, "clock" | "progress" | "signal">;

const ANNOUNCE_MS = 5_000;
const HEARTBEAT_MS = 30_000;

export async function announceRestart(layout: ClusterLayout, around: Dependencies): Promise<void> {
  const limit = new AbortController();
  const timer = around.clock.schedule(ANNOUNCE_MS, () =>
    limit.abort(new Error("no answer in time")),
  );
  await withClient(layout, around, (client) => setMark(client, layout, "", limit.signal));
  timer.cancel();
}

/** Waits for the new agent's first heartbeat. Without it, the node would count as silent at once. */
export function endRestart(layout: ClusterLayout, around: Dependencies): Promise<void> {
  const { machine: name = "" } = layout;
  const { clock, signal } = around;
  const sinceMs = clock.wallMs();
  return withClient(layout, around, async (client) => {
    const { metadata } = await client.get(NODES, { name }, { signal });
    if (metadata.annotations?.[SERVICE_RESTART] === undefined) return;
    const isHeard = async (): Promise<boolean> => {
      const { spec } = await client.get(LEASES, { namespace: "kube-node-lease", name }, { signal });
      return Date.parse(spec?.renewTime ?? "") >= sinceMs;
    };
    await waitUntil(isHeard, HEARTBEAT_MS, around);
    await setMark(client, layout, null, signal);
  });
}

async function setMark(
  client: ObjectClient,
  { machine: name = "" }: ClusterLayout,
  value: "" | null,
  signal: AbortSignal,
): Promise<void> {
  const patch = { metadata: { annotations: { [SERVICE_RESTART]: value } } };
  await client.patch(NODES, { name }, patch, { type: "merge", signal });
}

async function withClient(
  { kubeconfig }: ClusterLayout,
  { clock, progress }: Dependencies,
  work: (client: ObjectClient) => Promise<void>,
): Promise<void> {
  await using admin = connectAsAdmin(kubeconfig, clock);
  try {
    await work(admin.client);
  } catch (error) {
    progress.say(`Cannot change the node's annotation ${SERVICE_RESTART}: ${errorText(error)}`);
  }
}
