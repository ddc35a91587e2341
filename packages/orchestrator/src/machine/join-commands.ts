/**
 * Builds the commands that other machines run to join the cluster. Each command contains its own
 * expiring token.
 */
import { SECRETS } from "@sagong/api";
import type { ClusterInfo } from "../joining/cluster-info.ts";
import { joinCommand, newBootstrapToken, tokenSecret } from "../joining/new-token.ts";
import type { ClusterLayout } from "../layout/layout.ts";
import { joinServerOf } from "../layout/machine-layout.ts";
import { connectAsAdmin } from "../layout/write-kubeconfigs.ts";
import type { WaitDependencies } from "../step-dependencies.ts";
import { waitUntil } from "./control-plane-admin.ts";

export interface JoinCommands {
  readonly controlPlane: string;
  readonly node: string;
}

const TOKEN_MS = 60_000;

export async function joinCommands(
  layout: ClusterLayout,
  { clock, signal }: WaitDependencies,
): Promise<JoinCommands> {
  await using admin = connectAsAdmin(layout.kubeconfig, clock);
  const { client, config } = admin;
  const info: ClusterInfo = { server: joinServerOf(layout), ca: config.caData ?? "" };
  const commandFor = async (isForControlPlane: boolean): Promise<string> => {
    const kind = { isForControlPlane, description: "made by a start" };
    let token = newBootstrapToken();
    const isStored = async (): Promise<boolean> => {
      token = newBootstrapToken();
      await client.create(SECRETS, tokenSecret(token, { ...kind, nowMs: clock.wallMs() }));
      return true;
    };
    // A server that has just started may lose connections while the machine is busy.
    await waitUntil(isStored, TOKEN_MS, { clock, signal });
    return joinCommand(info, token, kind);
  };
  const [controlPlane, node] = await Promise.all([commandFor(true), commandFor(false)]);
  return { controlPlane, node };
}
