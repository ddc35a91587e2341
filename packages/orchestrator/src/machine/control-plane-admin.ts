/** Connections that let a command on one control plane machine administer the other machines. */
import { existsSync } from "node:fs";
import { join } from "node:path";
import { type Clock, delay } from "@sagong/base";
import type { ObjectClient } from "@sagong/client";
import type { Member, StatusResponse, EtcdClient } from "@sagong/kv/client";
import { readServers } from "@sagong/network/balancer";
import { readMachineRecord, recordedNetwork } from "../layout/cluster-record.ts";
import type { ClusterLayout } from "../layout/layout.ts";
import { machineLayout } from "../layout/machine-layout.ts";
import { ClusterError } from "../layout/options.ts";
import { CLIENT_PORT } from "../layout/ports.ts";
import { connectStoreAdmin, type StoreAccess } from "../layout/store-administrator.ts";
import { connectAsAdmin } from "../layout/write-kubeconfigs.ts";
import type { WaitDependencies } from "../step-dependencies.ts";

export interface ControlPlaneAdmin {
  /** Name of this machine. */
  readonly name: string;
  readonly client: ObjectClient;
  readonly store: EtcdClient;
  readonly storePkiDir: string;
  close(): Promise<void>;
}

/**
 * Grace period before an unresponsive machine counts as lost. A busy machine may be unresponsive
 * briefly.
 */
export const SLOW_MOMENT_MS = 10_000;
const POLL_MS = 200;
const ANSWER_MS = 2_000;

/**
 * Connects with the credentials in this machine's `dataDir`. Throws `ClusterError` if the folder is
 * not part of a control plane.
 */
export function openControlPlaneAdmin(
  dataDir: string,
  { clock }: { readonly clock: Clock },
): ControlPlaneAdmin {
  const machine = readMachineRecord(dataDir);
  const network = recordedNetwork(dataDir);
  if (!machine || !network || !existsSync(join(dataDir, "kubeconfig"))) {
    throw new ClusterError(
      `${dataDir} contains no machine of a control plane: expected --data-dir of \`sagong init\` or \`sagong join --control-plane\``,
    );
  }
  const layout = machineLayout(dataDir, { machine, network });
  const { kubeconfig, storePkiDir } = layout;
  const { client } = connectAsAdmin(kubeconfig, clock);
  const store = connectStoreAdmin(storeEndpoints(layout), { storePkiDir, clock });
  return {
    name: machine.name,
    client,
    store,
    storePkiDir,
    close: async () => {
      await client.close();
      await store.close();
    },
  };
}

/** Returns the store members' client URLs, with this machine's URL first. */
export function storeEndpoints({
  dataDir,
  members,
}: Pick<ClusterLayout, "dataDir" | "members">): readonly string[] {
  const own = members.map(({ secureClientUrl }) => secureClientUrl);
  const others = readServers(join(dataDir, "servers.json")).map(
    (url) => `https://${new URL(url).hostname}:${CLIENT_PORT}`,
  );
  return [...own, ...others];
}

/** The members that do not answer or have no leader. */
export async function findUnhealthyMembers(
  members: readonly Member[],
  access: StoreAccess,
): Promise<readonly Member[]> {
  const statuses = await statusesOf(members, access);
  return members.filter((_, i) => (statuses[i]?.leader ?? 0n) === 0n);
}

/** The members that answer, whether they have a leader or not. */
export async function findReachableMembers<T extends Pick<Member, "clientUrls">>(
  members: readonly T[],
  access: StoreAccess,
): Promise<readonly T[]> {
  const statuses = await statusesOf(members, access);
  return members.filter((_, i) => statuses[i] !== undefined);
}

function statusesOf(
  members: readonly Pick<Member, "clientUrls">[],
  access: StoreAccess,
): Promise<readonly (StatusResponse | undefined)[]> {
  return Promise.all(
    members.map(async ({ clientUrls }) => {
      if (clientUrls.length === 0) return undefined;
      const client = connectStoreAdmin(clientUrls, access);
      try {
        return await client.status({ timeoutMs: ANSWER_MS });
      } catch {
        return undefined; // Any error means that the member is not usable.
      } finally {
        await client.close();
      }
    }),
  );
}

/**
 * Polls until `isMet` returns true. Returns false if that takes longer than `ms`. Failed requests
 * are retried, because they are normal while machines come and go. A `ClusterError` is final and is
 * thrown at once.
 */
export async function waitUntil(
  isMet: () => Promise<boolean>,
  ms: number,
  { clock, signal }: WaitDependencies,
): Promise<boolean> {
  const endMs = clock.monotonicMs() + ms;
  for (;;) {
    try {
      if (await isMet()) return true;
      if (clock.monotonicMs() >= endMs) return false;
    } catch (error) {
      if (error instanceof ClusterError || clock.monotonicMs() >= endMs) throw error;
    }
    await delay(clock, POLL_MS, signal);
  }
}
