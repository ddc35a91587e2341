import { mkdtempSync, readdirSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { seededRandom, silentLogger } from "@sagong/base";
import { realClock } from "@sagong/base/real";
import { createServer, type RpcServer } from "@sagong/rpc";
import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import { readChange } from "../core/configuration-change.ts";
import { proposalsOf } from "../core/proposal-batch.ts";
import type { ConfState, Entry, LogIndex, NodeId, SnapshotMetadata, Term } from "../core/types.ts";
import { nodeLogFiles } from "../disk/node-log-files.ts";
import { WriteAheadLog } from "../storage/write-ahead-log.ts";
import { RpcTransport } from "../transport/rpc-transport.ts";
import type { RaftNode } from "./raft-node.ts";
import { startRaftNode } from "./start-raft-node.ts";
import type { StateMachine, StateMachineSnapshot } from "./state-machine.ts";

/** A state machine that keeps a list of texts. Its snapshot is the list. */
class TextStateMachine implements StateMachine {
  appliedIndex: LogIndex = 0;
  appliedTerm: Term = 0;
  confState: ConfState = { voters: IDS };
  texts: string[] = [];
  installed = 0;

  apply(entries: readonly Entry[]): void {
    for (const { index, term, kind, data } of entries) {
      this.appliedIndex = index;
      this.appliedTerm = term;
      if (kind === "conf-change") this.confState = readChange({ data }).confState;
      for (const text of proposalsOf({ kind, data }))
        this.texts.push(new TextDecoder().decode(text));
    }
  }

  flush(): Promise<LogIndex> {
    return Promise.resolve(this.appliedIndex);
  }

  openSnapshot(): Promise<StateMachineSnapshot> {
    const bytes = new TextEncoder().encode(JSON.stringify(this.texts));
    async function* chunks(): AsyncGenerator<Uint8Array> {
      for (let at = 0; at < bytes.length; at += 1000) yield bytes.subarray(at, at + 1000);
    }
    return Promise.resolve({
      index: this.appliedIndex,
      term: this.appliedTerm,
      confState: this.confState,
      chunks: chunks(),
      close: () => Promise.resolve(),
    });
  }

  async installSnapshot(
    metadata: SnapshotMetadata,
    chunks: AsyncIterable<Uint8Array>,
  ): Promise<void> {
    const parts: Uint8Array[] = [];
    for await (const chunk of chunks) parts.push(chunk);
    this.texts = JSON.parse(Buffer.concat(parts).toString("utf8")) as string[]; // Our own snapshot.
    this.appliedIndex = metadata.index;
    this.appliedTerm = metadata.term;
    this.confState = metadata.confState;
    this.installed++;
  }
}

interface Member {
  readonly id: NodeId;
  readonly machine: TextStateMachine;
  node: RaftNode;
  server: RpcServer;
}

const IDS: readonly NodeId[] = [1n, 2n, 3n];
let dir: string;
let ports: number[];
let members: (Member | undefined)[];

async function startMember(i: number, machine = new TextStateMachine()): Promise<Member> {
  const id = IDS[i] ?? 0n;
  const clock = realClock();
  const peers = IDS.flatMap((nodeId, j) =>
    j === i ? [] : [{ nodeId, url: `http://127.0.0.1:${ports[j]}` }],
  );
  const transport = new RpcTransport(
    { clusterId: 9n, nodeId: id, peers },
    { clock, logger: silentLogger },
  );
  const server = createServer({ services: [transport.service], maxRequestBytes: 64_000_000 });
  await server.listen({ host: "127.0.0.1", port: ports[i] ?? 0 });
  const storage = await WriteAheadLog.open({
    files: nodeLogFiles(`${dir}/${id}`),
    clusterId: 9n,
    memberId: id,
    initial: { index: 0, term: 0, confState: { voters: IDS } },
  });
  const node = await startRaftNode(
    {
      nodeId: id,
      heartbeatMs: 20,
      electionMs: 200,
      snapshotCount: 50,
      catchUpEntries: 10,
    },
    {
      clock,
      random: seededRandom(i + 1),
      logger: silentLogger,
      storage,
      transport,
      stateMachine: machine,
      defer: setImmediate,
      afterCurrent: (callback) => process.nextTick(callback),
    },
  );
  return { id, machine, node, server };
}

async function stopMember(i: number): Promise<void> {
  const member = members[i];
  members[i] = undefined;
  await member?.server.close(10);
  await member?.node.close();
}

const runningMembers = (): Member[] => members.filter((member) => member !== undefined);

function waitForLeader(): Promise<Member> {
  return vi.waitFor(
    () => {
      const found = runningMembers().find(({ node }) => node.status().role === "leader");
      expect(found).toBeDefined();
      return found as Member; // Checked in the line above.
    },
    { timeout: 20_000, interval: 10 },
  );
}

const waitUntilAppliedEverywhere = (text: string): Promise<void> =>
  vi.waitFor(
    () => {
      for (const { machine } of runningMembers()) expect(machine.texts.at(-1)).toBe(text);
    },
    { timeout: 20_000, interval: 10 },
  );

function propose(member: Member, text: string): void {
  member.node.propose(new TextEncoder().encode(text));
}

beforeEach(async () => {
  dir = mkdtempSync(`${tmpdir()}/sagong-raft-`);
  const probes = IDS.map(() => createServer({ services: [] }));
  ports = await Promise.all(
    probes.map(async (probe) => (await probe.listen({ host: "127.0.0.1", port: 0 })).port),
  );
  await Promise.all(probes.map((probe) => probe.close(1)));
  members = await Promise.all(IDS.map((_, i) => startMember(i)));
});

afterEach(async () => {
  await Promise.all(IDS.map((_, i) => stopMember(i)));
  rmSync(dir, { recursive: true, force: true });
});

describe("startRaftNode() over sockets", () => {
  it("replicates proposals from every member in the same order", async () => {
    await waitForLeader();
    for (const member of runningMembers()) {
      await vi.waitFor(() => expect(member.node.status().leaderId).toBeDefined());
      propose(member, `from ${member.id}`);
    }
    await vi.waitFor(() => {
      for (const { machine } of runningMembers()) expect(machine.texts).toHaveLength(3);
    });
    const [first, ...others] = runningMembers().map(({ machine }) => machine.texts);
    for (const other of others) expect(other).toEqual(first);
  });

  it("readIndex() on a follower is not below what the leader has committed", async () => {
    const first = await waitForLeader();
    propose(first, "x");
    await waitUntilAppliedEverywhere("x");
    const { commitIndex } = first.node.status();
    for (const { node } of runningMembers()) {
      expect(await node.readIndex()).toBeGreaterThanOrEqual(commitIndex);
    }
  });

  it("survives the loss of its leader, and the old leader catches up from disk after a restart", async () => {
    const first = await waitForLeader();
    propose(first, "before");
    await waitUntilAppliedEverywhere("before");
    const i = IDS.indexOf(first.id);
    await stopMember(i);
    const second = await waitForLeader();
    propose(second, "meanwhile");
    await waitUntilAppliedEverywhere("meanwhile");
    members[i] = await startMember(i); // Its state machine is new, so the log is replayed.
    await waitUntilAppliedEverywhere("meanwhile");
    expect(members[i]?.machine.texts).toEqual(second.machine.texts);
  });

  it("sends a snapshot to a member that needs compacted entries", async () => {
    const first = await waitForLeader();
    const behind = IDS.findIndex((id) => id !== first.id);
    await stopMember(behind);
    const now = await waitForLeader();
    for (let i = 0; i < 300; i++) {
      propose(now, `${i} ${"x".repeat(50)}`);
      // Every four proposals form one entry, and a compaction needs 60 entries.
      if (i % 4 === 3) {
        await vi.waitUntil(() => now.machine.texts.length === i + 1, {
          timeout: 20_000,
          interval: 1,
        });
      }
    }
    members[behind] = await startMember(behind);
    await waitUntilAppliedEverywhere(`299 ${"x".repeat(50)}`);
    expect(members[behind]?.machine.installed).toBe(1);
    expect(members[behind]?.machine.texts).toEqual(now.machine.texts);
  });

  it("shrinkLog() frees disk space without forcing a snapshot on a lagging member", async () => {
    const first = await waitForLeader();
    const behind = IDS.findIndex((id) => id !== first.id);
    await stopMember(behind);
    const now = await waitForLeader();
    const text = "x".repeat(1_100_000);
    propose(now, text);
    await waitUntilAppliedEverywhere(text);
    // An empty entry that is not applied yet may keep the segment, so the call is repeated.
    const isGone = (): boolean => {
      now.node.shrinkLog();
      return !readdirSync(`${dir}/${now.id}`).includes("0000000000000001.wal");
    };
    await vi.waitUntil(isGone, { timeout: 20_000 });
    members[behind] = await startMember(behind);
    await waitUntilAppliedEverywhere(text);
    expect(members[behind]?.machine.installed).toBe(0);
  });

  it("transferLeadership() makes the target the leader", async () => {
    const first = await waitForLeader();
    const target = IDS.find((id) => id !== first.id) ?? 0n;
    // A transfer gives up after one election timeout, which a busy machine can miss.
    await vi.waitFor(async () => {
      const current = await waitForLeader();
      if (current.id !== target) await current.node.transferLeadership(target);
      for (const { node } of runningMembers()) expect(node.status().leaderId).toBe(target);
    });
  });

  it("transferLeadership() does not wait for a member that is down", async () => {
    const first = await waitForLeader();
    const gone = IDS.findIndex((id) => id !== first.id);
    await stopMember(gone);
    await expect(first.node.transferLeadership(IDS[gone] ?? 0n)).rejects.toThrow(
      "it cannot be reached",
    );
  });
});
