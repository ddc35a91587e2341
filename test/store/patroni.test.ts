/**
 * Debian's Patroni runs two PostgreSQL servers, and elects their primary in a three-member store
 * with authentication. The test spends most of its time waiting for the crashed primary's lease to
 * expire.
 */
import { chmodSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { afterAll, beforeAll, describe, expect, it, onTestFailed } from "vitest";
import { hasDebianPrograms, postgresBin } from "../support/debian-images.ts";
import { PATRONI_PREFIX, PatroniNode } from "./support/patroni-node.ts";
import { storeCluster, type StoreProcess } from "../support/store-process.ts";
import { findTool, run } from "../support/tools.ts";
import { retryUntil } from "../support/until.ts";

const LIMIT_MS = 90_000;
const SAMPLE_MS = 200;
const patroni = findTool("patroni");
const etcdctl = findTool("etcdctl");
const bin = hasDebianPrograms() ? postgresBin() : undefined;

let dir: string;
let members: readonly StoreProcess[] = [];
let nodes: readonly PatroniNode[] = [];

describe.skipIf(!patroni || !etcdctl || !bin)("Patroni on three members", () => {
  beforeAll(async () => {
    dir = mkdtempSync(join(tmpdir(), "sagong-patroni-"));
    chmodSync(dir, 0o755);
    members = await storeCluster(dir, { count: 3, flags: { "bcrypt-cost": 4 } });
    await Promise.all(members.map((member) => member.start()));
    await findLeader();
    for (const command of [
      "user add root:root",
      "user grant-role root root",
      "user add patroni:secret",
      "role add patroni",
      "role grant-permission patroni readwrite /service/ --prefix",
      "user grant-role patroni patroni",
      "auth enable",
    ])
      await runStoreCommand(command);
    const hosts = members.map(({ endpoint }) => endpoint);
    const etcd3 = { hosts, username: "patroni", password: "secret" };
    const settings = { program: patroni ?? "", postgresBin: bin ?? "", dir, etcd3 };
    nodes = await PatroniNode.create(["one", "two"], settings);
  });

  afterAll(async () => {
    await Promise.all(members.map((member) => member.end("SIGKILL")));
    await Promise.all(nodes.map((node) => node.crash()));
    rmSync(dir, { recursive: true, force: true });
  });

  it("fails over with the replicated rows while the store's leader is killed", async () => {
    onTestFailed(() => {
      for (const { name, output } of nodes) console.log(`Patroni ${name}:\n${output}`);
    });
    // Both nodes compete for the key that allows one of them to create the database.
    for (const node of nodes) node.start();
    const stopSampling = sampleRoles();
    const [primary, replica] = await findPrimaryAndReplica();
    await primary.query("create table orders (id int); insert into orders values (1)");
    await waitForRows(replica, "1");

    // The primary keeps its role without the store's leader. It still writes its position to the store.
    const first = await findLeader();
    await first.end("SIGKILL");
    await findLeader();
    const position = await readKey("status");
    await primary.query("insert into orders values (2)");
    await retryUntil("the primary reports its position", LIMIT_MS, async () =>
      expect(await readKey("status")).not.toBe(position),
    );
    await waitForRows(replica, "1,2");
    expect(await readKey("leader")).toBe(primary.name);
    await first.start();

    // The next leader of the store must expire the lease of the crashed primary.
    const second = await findLeader();
    await Promise.all([primary.crash(), second.end("SIGKILL")]);
    await retryUntil("the replica is promoted", LIMIT_MS, async () =>
      expect(await replica.role()).toBe("primary"),
    );
    expect(await readKey("leader")).toBe(replica.name);
    await replica.query("insert into orders values (3)");
    await waitForRows(replica, "1,2,3");

    // The former primary comes back as a replica.
    primary.start();
    await waitForRows(primary, "1,2,3");
    expect(await findPrimaryAndReplica()).toEqual([replica, primary]);
    expect(await stopSampling()).toEqual([primary.name, replica.name]);
  }, 240_000);
});

/**
 * Polls both servers for their roles until the returned function is called. That function returns
 * each observed set of primaries once.
 */
function sampleRoles(): () => Promise<readonly string[]> {
  const seen = new Set<string>();
  const stop = new AbortController();
  const sample = async (): Promise<void> => {
    while (!stop.signal.aborted) {
      const roles = await Promise.all(nodes.map((node) => node.role()));
      const primaries = nodes.filter((_, at) => roles[at] === "primary").map(({ name }) => name);
      if (primaries.length > 0) seen.add(primaries.join(" and "));
      await pause(SAMPLE_MS);
    }
  };
  const sampling = sample();
  const end = async (): Promise<readonly string[]> => {
    stop.abort();
    await sampling;
    return [...seen];
  };
  onTestFailed(async () => void (await end()));
  return end;
}

function findPrimaryAndReplica(): Promise<readonly [PatroniNode, PatroniNode]> {
  return retryUntil("one primary and one replica run", LIMIT_MS, async () => {
    const roles = await Promise.all(nodes.map((node) => node.role()));
    const [primary, replica] = [nodes[roles.indexOf("primary")], nodes[roles.indexOf("replica")]];
    if (primary && replica) return [primary, replica];
    await pause(SAMPLE_MS);
    throw new Error(`the roles are ${roles.join(" and ")}`);
  });
}

function waitForRows(node: PatroniNode, ids: string): Promise<void> {
  return retryUntil(`${node.name} has the rows ${ids}`, LIMIT_MS, async () =>
    expect(await node.query("select string_agg(id::text, ',' order by id) from orders")).toBe(ids),
  );
}

function findLeader(): Promise<StoreProcess> {
  return retryUntil("the store has a leader", LIMIT_MS, async () => {
    const lines = (await runStoreCommand("endpoint status")).split("\n");
    // The columns are endpoint, id, version, size and whether the member leads.
    const leaders = lines.map((line) => line.split(", ")).filter((row) => row[4] === "true");
    const leader = members.find(({ endpoint }) => endpoint === leaders[0]?.[0]);
    if (!leader || leaders.length > 1) throw new Error(lines.join("\n"));
    return leader;
  });
}

function readKey(name: string): Promise<string> {
  return runStoreCommand(`get ${PATRONI_PREFIX}${name} --print-value-only`);
}

async function runStoreCommand(command: string): Promise<string> {
  const endpoints = members.filter(({ isRunning }) => isRunning).map(({ endpoint }) => endpoint);
  const words = [`--endpoints=${endpoints.join(",")}`, "--user=root:root", ...command.split(" ")];
  const { code, stdout, stderr } = await run(etcdctl ?? "", words, { env: { ETCDCTL_API: "3" } });
  if (code !== 0) throw new Error(`etcdctl ${command}: ${stderr}`);
  return stdout.trim();
}
