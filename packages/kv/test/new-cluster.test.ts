/** Tests how new members find each other, and when they say that they are ready. */
import { createLogger, encodeUtf8 } from "@sagong/base";
import { realClock } from "@sagong/base/real";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { ClusterService, KvService, PutRequest } from "../src/gen/rpc.ts";
import { loadStoreConfig, memoryMemberDisk, type RunningStore, startStore } from "../src/index.ts";
import type { StoreDependencies } from "../src/member/daemon.ts";
import { eventually, temporaryDir } from "./member-cluster.ts";

const READY = "ready to serve client requests";

let folder: Awaited<ReturnType<typeof temporaryDir>>;
let stores: RunningStore[];
/** Log messages of all members, as `name: message`. */
let log: string[];

beforeEach(async () => {
  folder = await temporaryDir();
  stores = [];
  log = [];
});
afterEach(async () => {
  await Promise.all(stores.map((store) => store.close()));
  await folder.remove();
});

const peerUrlOf = (name: string): string => `unix://${folder.path}/${name}`;
const logged = (line: string): Promise<boolean> => eventually(() => log.includes(line), line);

async function start(
  name: string,
  args: readonly string[],
  more: Pick<StoreDependencies, "disk" | "signal"> = { disk: memoryMemberDisk() },
): Promise<RunningStore> {
  const flags = {
    name,
    "listen-client-urls": "http://127.0.0.1:0",
    "advertise-client-urls": "http://127.0.0.1:0",
    "listen-peer-urls": peerUrlOf(name),
    "initial-advertise-peer-urls": peerUrlOf(name),
  };
  const own = Object.entries(flags).map(([flag, value]) => `--${flag}=${value}`);
  const loaded = loadStoreConfig([...own, ...args], {});
  if (loaded.kind !== "config") throw new Error(JSON.stringify(loaded));
  const logger = createLogger("info", ({ message }) => log.push(`${name}: ${message}`));
  const around = { clock: realClock(), logger, randomSeed: name.charCodeAt(0) };
  const store = await startStore(loaded.config, { ...around, ...more });
  stores.push(store);
  return store;
}

/** Returns the names that the member knows, without asking a leader. */
async function namesKnownTo(store: RunningStore): Promise<readonly string[]> {
  const channel = store.memoryChannel();
  const list = await channel.unary(ClusterService.methods.memberList, { linearizable: false });
  await channel.close();
  return list.members.flatMap(({ name, clientUrls }) => (clientUrls.length > 0 ? [name] : []));
}

it("a member logs that it is ready only when it has a leader and has published its URLs", async () => {
  const cluster = [`--initial-cluster=a=${peerUrlOf("a")},b=${peerUrlOf("b")}`];
  const first = await start("a", cluster);
  expect(log).toContain("a: serving client traffic");
  expect(log).not.toContain(`a: ${READY}`);
  await start("b", cluster);
  await logged(`a: ${READY}`);
  expect(log).toContain("a: published local member to cluster through raft");
  expect(await namesKnownTo(first)).toContain("a");
});

describe("members with --discovery-endpoints", () => {
  async function startService(size: string | undefined) {
    const service = await start("service", []);
    if (size !== undefined) {
      const channel = service.memoryChannel();
      const key = encodeUtf8("/_etcd/registry/t/_config/size");
      await channel.unary(
        KvService.methods.put,
        PutRequest.create({ key, value: encodeUtf8(size) }),
      );
      await channel.close();
    }
    const address = service.clientUrls[0]?.replace("http://", "");
    return { service, args: ["--discovery-token=t", `--discovery-endpoints=${address}`] };
  }

  it("form a cluster of the given size, refuse one more, and restart without the service", async () => {
    const { service, args } = await startService("2");
    const onDisk = () => start("a", [...args, `--data-dir=${folder.path}/data`], {});
    const [a, b] = await Promise.all([onDisk(), start("b", args)]);
    await eventually(async () => (await namesKnownTo(b)).length === 2, "both have published");
    await expect(start("c", args)).rejects.toThrow("discovery: cluster is full");

    await Promise.all([service.close(), a.close()]);
    const again = await onDisk();
    await eventually(async () => (await namesKnownTo(again)).length === 2, "both are known");
    expect((await namesKnownTo(again)).toSorted()).toEqual(["a", "b"]);
  }, 60_000);

  it("keep their place if they are stopped while they wait for the others", async () => {
    const { args } = await startService("2");
    const stop = new AbortController();
    const stopped = start("a", args, { disk: memoryMemberDisk(), signal: stop.signal }).catch(
      (error: unknown) => error,
    );
    await logged("a: waiting for members to register");
    stop.abort(new Error("stopped"));
    expect(await stopped).toBe(stop.signal.reason);
    await start("b", args);
    await start("a", args);
    await logged(`a: ${READY}`);
  }, 60_000);

  it.each([
    [undefined, "missing"],
    ["0", '"0"'],
  ])("refuse to start if the size is %j", async (size, shown) => {
    const { args } = await startService(size);
    await expect(start("a", args)).rejects.toThrow(
      `/_etcd/registry/t/_config/size is ${shown}, expected the number of members`,
    );
  });
});
