/** Tests a failed leader whose disk is slow to close the log. */
import { assertDefined, encodeUtf8, silentLogger } from "@sagong/base";
import { realClock } from "@sagong/base/real";
import { createChannel } from "@sagong/rpc";
import { expect, it } from "vitest";
import { DataDirError } from "../src/disk/data-dir-error.ts";
import type { MemberDisk } from "../src/disk/member-disk.ts";
import { KvService, PutRequest } from "../src/gen/rpc.ts";
import { memoryMemberDisk, startStore } from "../src/index.ts";
import { clusterConfigs, eventually } from "./member-cluster.ts";

const LIMIT_MS = 30_000;

/** A disk whose folder can be made to disappear. Its log closes only after `release`. */
function createFailingDisk() {
  const memory = memoryMemberDisk();
  const state = { isLost: false, isClosing: false, release: (): void => {} };
  const released = new Promise<void>((resolve) => (state.release = resolve));
  const disk: MemberDisk = {
    ...memory,
    diskSpace: () => (state.isLost ? Promise.reject(new DataDirError("lost")) : memory.diskSpace()),
    openLog: async (options) => {
      const close = (): Promise<void> => {
        state.isClosing = true;
        return released;
      };
      return Object.assign(await memory.openLog(options), { close });
    },
  };
  return { disk, state };
}

it("a failed leader closes its peer port first, so that no follower sends it a write", async () => {
  const members = await Promise.all(
    (await clusterConfigs("/never/written", 3, { electionTimeoutMs: 2_000 })).map(
      async (config, i) => {
        const { disk, state } = createFailingDisk();
        const around = { clock: realClock(), logger: silentLogger, randomSeed: i + 1, disk };
        const store = await startStore(config, around);
        return { state, store, channel: createChannel({ endpoint: store.clientUrls[0] ?? "" }) };
      },
    ),
  );
  const put = ({ channel }: (typeof members)[number]): Promise<unknown> =>
    channel.unary(KvService.methods.put, PutRequest.create({ key: encodeUtf8("a") }), {
      timeoutMs: LIMIT_MS,
    });
  try {
    for (const member of members) await put(member);
    const leader = assertDefined(
      members.find(({ store }) => store.status().role === "leader"),
      "a write was acknowledged",
    );
    const closed = new Promise((resolve) =>
      leader.store.onFatal(() => resolve(leader.store.close())),
    );
    leader.state.isLost = true;
    await eventually(() => leader.state.isClosing, "the leader closes its log", LIMIT_MS);
    const follower = assertDefined(
      members.find((member) => member !== leader),
      "there are three members",
    );
    // The follower notices the closed connection before it receives a request on a new connection.
    await follower.channel.close();
    follower.channel = createChannel({ endpoint: follower.store.clientUrls[0] ?? "" });
    await expect(put(follower)).resolves.toHaveProperty("header");
    leader.state.release();
    await closed;
  } finally {
    for (const { state } of members) state.release();
    await Promise.all(members.map(({ channel }) => channel.close()));
    await Promise.all(members.map(({ store }) => store.close()));
  }
}, 90_000);
