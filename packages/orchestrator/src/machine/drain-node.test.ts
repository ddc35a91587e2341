import { NODES, PODS } from "@sagong/api";
import type { Node } from "@sagong/api/gen/core-v1";
import { VirtualClock } from "@sagong/base";
import { advanceClock, openMemoryCluster } from "@sagong/insight/fork";
import { expect, it } from "vitest";
import { drainNode } from "./drain-node.ts";

const { signal } = new AbortController();
const node = (status: "True" | "Unknown"): Node => ({
  metadata: { name: "c" },
  status: { conditions: [{ type: "Ready", status }] },
});

it("drainNode() deletes the pods of a machine that disappears during the drain", async () => {
  const clock = new VirtualClock();
  const cluster = await openMemoryCluster({ clock });
  const { client } = cluster;
  await client.create(NODES, node("True"));
  await client.update(NODES, node("True"), { subresource: "status" });
  await client.create(PODS, {
    metadata: { namespace: "default", name: "web" },
    spec: { nodeName: "c", containers: [{ name: "c", image: "host" }] },
  });
  const said: string[] = [];
  const say = (sentence: string): void => void said.push(sentence);
  const done = drainNode({ name: "c", timeoutMs: 300_000 }, { client, clock, signal, say });
  await advanceClock(clock, 10_000);
  expect((await client.list(PODS)).items).toHaveLength(1);
  await client.update(NODES, node("Unknown"), { subresource: "status" });
  await advanceClock(clock, 1_000);
  await done;
  expect((await client.list(PODS)).items).toEqual([]);
  expect(said).toEqual(["c does not answer: deleting its pods without waiting for their end"]);
  await cluster.close();
});
