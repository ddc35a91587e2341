import { realClock } from "@sagong/base/real";
import { expect, it, onTestFinished } from "vitest";
import { createEtcdClient, type EtcdClient } from "../src/client/index.ts";
import { clusterConfigs, startMember, stopMember, temporaryDir } from "./member-cluster.ts";

const TTL = 600;
const [IDLE, RENEWED] = [1n, 2n];

it("keeps a lease's remaining time over a restart, unless the lease may have been renewed", async () => {
  const dir = await temporaryDir();
  onTestFinished(() => dir.remove());
  const [config] = await clusterConfigs(dir.path, 1);
  if (!config) throw new Error("no member");
  /** Each run is a term. `intervalMs` is undefined for a leader without checkpoints. */
  const run = async (intervalMs: number | undefined, work: (client: EtcdClient) => unknown) => {
    const member = await startMember({ ...config, leaseCheckpointIntervalMs: intervalMs });
    try {
      await work(createEtcdClient({ channels: [member.channel] }, { clock: realClock() }));
    } finally {
      await stopMember(member);
    }
  };
  const ttlOf = async (client: EtcdClient, id: bigint) =>
    (await client.leaseTimeToLive({ id })).ttl;

  await run(50, async (client) => {
    for (const id of [IDLE, RENEWED]) await client.leaseGrant({ id, ttl: TTL });
    await expect.poll(() => ttlOf(client, IDLE)).toBeLessThan(TTL - 4);
    await client.leaseKeepAliveOnce(RENEWED);
  });
  await run(undefined, async (client) => {
    const renewed = await ttlOf(client, RENEWED);
    expect(await ttlOf(client, IDLE)).toBeLessThan(renewed - 1);
    await client.leaseKeepAliveOnce(IDLE);
  });
  await run(50, async (client) => {
    const idle = await ttlOf(client, IDLE);
    expect(idle).toBeGreaterThanOrEqual(await ttlOf(client, RENEWED));
  });
});
