/**
 * Adding and removing members as an operator does: with `etcdctl member …` and processes on
 * loopback.
 */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { decodeUtf8, encodeUtf8, prefixEnd } from "@sagong/base";
import { freePorts } from "@sagong/base/testing";
import { KvService, RangeRequest } from "@sagong/kv/testing";
import { createChannel } from "@sagong/rpc";
import { afterEach, describe, expect, it } from "vitest";
import { storeCluster, StoreProcess } from "../support/store-process.ts";
import { findTool, run } from "../support/tools.ts";
import { retryUntil } from "../support/until.ts";
import { WriteLoad } from "./support/write-load.ts";

const ETCDCTL = findTool("etcdctl");
const LIMIT_MS = 200_000;
/**
 * The timeout covers a dozen process starts, plus three waits of five seconds until a member counts
 * as healthy.
 */
const TEST_MS = 600_000;
const kv = KvService.methods;

let root: string;
let running: StoreProcess[] = [];
afterEach(async () => {
  await Promise.all(running.map((member) => member.end("SIGKILL")));
  running = [];
  rmSync(root, { recursive: true, force: true });
});

async function startCluster(count: number): Promise<readonly StoreProcess[]> {
  root = mkdtempSync(join(tmpdir(), "sagong-members-"));
  const members = await storeCluster(root, { count });
  running.push(...members);
  await Promise.all(members.map((member) => member.start()));
  return members;
}

/** Output of etcdctl. Rejects with its error output if it fails. */
async function etcdctl(endpoint: string, ...words: readonly string[]): Promise<string> {
  const { code, stdout, stderr } = await run(ETCDCTL ?? "", [`--endpoints=${endpoint}`, ...words]);
  if (code !== 0) throw new Error(stderr);
  return stdout;
}

interface ListedMember {
  readonly id: string;
  readonly status: string;
  readonly name: string;
  readonly peerUrl: string;
  readonly isLearner: boolean;
}

async function list(endpoint: string): Promise<readonly ListedMember[]> {
  const lines = (await etcdctl(endpoint, "member", "list")).trim().split("\n");
  return lines.map((line) => {
    const [id = "", status = "", name = "", peerUrl = "", , isLearner] = line.split(", ");
    return { id, status, name, peerUrl, isLearner: isLearner === "true" };
  });
}

/** Adds a member and starts it with the settings that etcdctl prints. */
async function joinCluster(
  endpoint: string,
  name: string,
  words: readonly string[] = [],
): Promise<StoreProcess> {
  const [client, peer] = await freePorts(2);
  const peerUrl = `http://127.0.0.1:${peer}`;
  // Members count as healthy after they have been connected for five seconds.
  const added = await retryUntil(`${name} is added`, LIMIT_MS, () =>
    etcdctl(endpoint, "member", "add", name, `--peer-urls=${peerUrl}`, ...words),
  );
  const [, initialCluster = ""] = /ETCD_INITIAL_CLUSTER="(.*)"/.exec(added) ?? [];
  const member = new StoreProcess(name, `127.0.0.1:${client}`, {
    name,
    "data-dir": join(root, name),
    "listen-client-urls": `http://127.0.0.1:${client}`,
    "advertise-client-urls": `http://127.0.0.1:${client}`,
    "listen-peer-urls": peerUrl,
    "initial-advertise-peer-urls": peerUrl,
    "initial-cluster": initialCluster,
    "initial-cluster-state": "existing",
  });
  running.push(member);
  member.spawn();
  await retryUntil(`${name} has started`, LIMIT_MS, async () => {
    const own = (await list(endpoint)).find((one) => one.name === name);
    if (own?.status !== "started") throw new Error(`${name} has said:\n${member.output}`);
  });
  return member;
}

describe.skipIf(ETCDCTL === undefined)("etcdctl member", () => {
  it(
    "adds a learner, promotes it when it is in sync, and removes it",
    async () => {
      const [first] = await startCluster(1);
      const endpoint = first?.endpoint ?? "";
      const learner = await joinCluster(endpoint, "n2", ["--learner"]);
      const id = (await list(endpoint)).find(({ isLearner }) => isLearner)?.id ?? "";
      await expect(
        etcdctl(endpoint, "member", "add", "n3", "--peer-urls=http://127.0.0.1:9", "--learner"),
      ).rejects.toThrow("etcdserver: too many learner members in cluster");
      await expect(etcdctl(learner.endpoint, "put", "a", "b")).rejects.toThrow(
        "etcdserver: rpc not supported for learner",
      );
      await retryUntil("it is promoted", LIMIT_MS, () =>
        etcdctl(endpoint, "member", "promote", id),
      );
      await expect(etcdctl(endpoint, "member", "promote", id)).rejects.toThrow(
        "etcdserver: can only promote a learner member",
      );
      await etcdctl(learner.endpoint, "put", "a", "b");
      await retryUntil("it is removed", LIMIT_MS, () => etcdctl(endpoint, "member", "remove", id));
      expect(await learner.exited).not.toBe(0);
      expect(learner.output).toContain("was removed from the cluster for good");
      await expect(etcdctl(endpoint, "member", "remove", id)).rejects.toThrow(
        "etcdserver: member not found",
      );
    },
    TEST_MS,
  );

  it(
    "replaces all members one by one under load, and loses no acknowledged write",
    async () => {
      let members = await startCluster(3);
      const load = new WriteLoad(members.map((member) => member.endpoint));
      for (const old of members) {
        const others = members.filter((member) => member !== old);
        const endpoint = others[0]?.endpoint ?? "";
        const name = `n-${old.name}`;
        const added = await joinCluster(endpoint, name, ["--learner"]);
        const idOf = async (wanted: string): Promise<string> =>
          (await list(endpoint)).find((one) => one.name === wanted)?.id ?? "";
        const [newId, oldId] = [await idOf(name), await idOf(old.name)];
        await retryUntil(`${name} is promoted`, LIMIT_MS, () =>
          etcdctl(endpoint, "member", "promote", newId),
        );
        await load.waitUntilMemberKnown(added.endpoint);
        members = [...others, added];
        await retryUntil(`${old.name} is removed`, LIMIT_MS, () =>
          etcdctl(endpoint, "member", "remove", oldId),
        );
        await old.exited;
        expect(old.output).toContain("was removed from the cluster for good");
      }
      const { acknowledged, failures, longestGapMs } = await load.stop();
      const figures = `${acknowledged.length} writes acknowledged, ${failures.length} failed`;
      console.log(`${figures}, ${Math.round(longestGapMs)} ms at most without one`);
      expect(acknowledged.length).toBeGreaterThan(50);
      const channel = createChannel({ endpoint: `http://${members[0]?.endpoint}` });
      const key = encodeUtf8("w/");
      const request = RangeRequest.create({ key, rangeEnd: prefixEnd(key), keysOnly: true });
      const { kvs } = await channel.unary(kv.range, request, { timeoutMs: LIMIT_MS });
      await channel.close();
      const found = new Set(kvs.map((one) => decodeUtf8(one.key)));
      expect(acknowledged.filter((one) => !found.has(one))).toEqual([]);
      // The members return without further flags, because their folders contain the membership.
      for (const member of members) await member.end("SIGKILL");
      await Promise.all(members.map((member) => member.start()));
      const [one] = members;
      await retryUntil("the new members serve", LIMIT_MS, () =>
        etcdctl(one?.endpoint ?? "", "put", "x", "y"),
      );
    },
    TEST_MS,
  );
});
