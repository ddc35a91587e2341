/** Tests members that have no data: in a new cluster, joining late, and with an emptied folder. */
import { rm } from "node:fs/promises";
import { createLogger, decodeUtf8, encodeUtf8 } from "@sagong/base";
import type { StoreConfig } from "@sagong/kv";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { ClusterService, KvService, PutRequest, RangeRequest } from "../src/gen/rpc.ts";
import {
  clusterConfigs,
  eventually,
  startMember,
  stopMember,
  temporaryDir,
  type TestMember,
} from "./member-cluster.ts";

const { put, range } = KvService.methods;
const { memberList } = ClusterService.methods;

let dir: Awaited<ReturnType<typeof temporaryDir>>;
let configs: StoreConfig[];
let running: TestMember[];

beforeEach(async () => {
  dir = await temporaryDir();
  configs = await clusterConfigs(dir.path, 3);
  running = [];
});

afterEach(async () => {
  await Promise.all(running.map(stopMember));
  await dir.remove();
});

async function start(i: number, more: Partial<StoreConfig> = {}): Promise<TestMember> {
  const config = configs[i];
  if (!config) throw new Error("no such member");
  const member = await startMember({ ...config, ...more }, { seed: i + 1 });
  running.push(member);
  return member;
}

async function stop(member: TestMember): Promise<void> {
  running = running.filter((other) => other !== member);
  await stopMember(member);
}

async function stopAndWipe({ config, ...member }: TestMember): Promise<void> {
  await stop({ config, ...member });
  await rm(config.dataDir, { recursive: true });
}

const write = (member: TestMember, value: string): Promise<unknown> =>
  eventually(
    () =>
      member.channel
        .unary(put, PutRequest.create({ key: encodeUtf8("k"), value: encodeUtf8(value) }), {
          timeoutMs: 5_000,
        })
        .catch(() => undefined),
    "a put is acknowledged",
  );

/** Reads the member's own data. */
async function readLocalValue(member: TestMember): Promise<string | undefined> {
  const request = RangeRequest.create({ key: encodeUtf8("k"), serializable: true });
  const { kvs } = await member.channel.unary(range, request, { timeoutMs: 5_000 });
  return kvs[0] && decodeUtf8(kvs[0].value);
}

const waitForValue = (member: TestMember, value: string): Promise<unknown> =>
  eventually(
    async () => (await readLocalValue(member).catch(() => undefined)) === value || undefined,
    `${member.config.name} has ${value}`,
  );

/** Two members can acknowledge a write before the third has any data, or is known to them. */
async function startAllWithData(): Promise<[TestMember, TestMember, TestMember]> {
  const all = await Promise.all([start(0), start(1), start(2)]);
  await write(all[0], "acknowledged");
  for (const member of all) {
    await waitForValue(member, "acknowledged");
    await eventually(async () => {
      const { members } = await member.channel.unary(memberList, { linearizable: false });
      return members.every(({ clientUrls }) => clientUrls.length > 0);
    }, `${member.config.name} knows all members`);
  }
  return all;
}

const waitForFatalError = ({ store }: TestMember): Promise<unknown> =>
  new Promise((resolve) => void store.onFatal(resolve));

describe("a member without data", () => {
  it("bootstraps a new cluster with one peer, and a third member can join later", async () => {
    const [first] = [await start(0), await start(1)];
    await write(first, "early");
    await waitForValue(await start(2), "early");
  });

  it("refuses to rejoin a cluster that it belonged to, and explains the fix", async () => {
    const [first, , third] = await startAllWithData();
    await stopAndWipe(third);
    const emptied = await start(2);
    expect(String(await waitForFatalError(emptied))).toMatch(
      /the data directory .*m3 is empty, and m3 has taken part in this cluster before: .* Put the directory back; or, if it is lost for good, start m3 once with --initial-cluster-state=existing, while all other members run/,
    );
    await write(first, "goes on");
  });

  it("refuses a returning member after a majority has begun again", async () => {
    const [first, second, third] = await startAllWithData();
    await Promise.all([stop(first), stopAndWipe(second), stopAndWipe(third)]);
    const [renewed] = await Promise.all([start(1), start(2)]);
    await write(renewed, "second life");
    const errors: unknown[] = [];
    const logger = createLogger("warn", ({ fields }) => errors.push(fields["error"]));
    const returned = await startMember(first.config, { logger });
    running.push(returned);
    await expect.poll(() => errors.join("\n")).toMatch(/begun without data twice/);
    expect(await readLocalValue(returned)).toBe("acknowledged");
    expect(await readLocalValue(renewed)).toBe("second life");
  });

  it("is refilled from its peers on request, and rejoins as the same member", async () => {
    const [first, second, third] = await startAllWithData();
    await stopAndWipe(third);
    await stop(second);
    // The member needs answers from all its peers, because the stopped peer may know more than the
    // running peer.
    const filled = await start(2, { initialClusterState: "existing" });
    await expect(readLocalValue(filled)).rejects.toThrow("etcdserver: no leader");
    // Clients that have several endpoints move on to the next endpoint.
    await eventually(async () => {
      const why = await readLocalValue(filled).then(String, String);
      return why.includes("No connection established") || undefined;
    }, "the port is closed");
    await start(1);
    await waitForValue(filled, "acknowledged");
    await stop(filled);
    const again = await start(2);
    await stop(first);
    await write(again, "by the second and the third");
  });
});
