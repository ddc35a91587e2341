/**
 * Sends the same HTTP and JSON requests to a Sagong member and to the original etcd, which must
 * answer alike. Covers all services except KV, Watch and Lease, including their refusals. Ids,
 * terms, sizes, versions and addresses may differ.
 *
 * The reference is the installed etcd, and also the etcd at the path in SAGONG_ETCD, which can have
 * another version.
 */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { EtcdProcess } from "../support/etcd-process.ts";
import { storeCluster } from "../support/store-process.ts";
import { findTool } from "../support/tools.ts";

const base64 = (text: string) => Buffer.from(text).toString("base64");
const [a, b, room, missing] = ["a", "b", "room", "missing"].map(base64);
const LEASE = "7587862094443233057";
const place = base64(`room/${BigInt(LEASE).toString(16)}`);
const created = { target: "CREATE", create_revision: "0" };

/** Path below /v3 and request body, in the order of sending. */
const CALLS: readonly (readonly [path: string, body: unknown])[] = [
  ["kv/put", { key: a, value: a }],
  ["kv/put", { key: a, value: b, prevKv: true }],
  ["kv/range", { key: a, range_end: "AA==", unknown: [1] }],
  ["kv/range", { key: a, limit: null, countOnly: true }],
  ["kv/range", { key: a, revision: "1000" }],
  ["kv/range", {}],
  ["kv/range", []],
  ["kv/range", { key: 5 }],
  ["kv/range", { key: "a" }],
  ["kv/range", { key: a, limit: 1.5 }],
  [
    "kv/txn",
    {
      compare: [{ key: a, ...created }],
      success: [{ request_put: { key: a } }],
      failure: [{ requestRange: { key: a } }, { request_delete_range: { key: missing } }],
    },
  ],
  ["kv/txn", { success: [{ request_put: { key: b } }, { request_put: { key: b } }] }],
  ["kv/deleterange", { key: missing }],
  ["kv/compaction", { revision: 1000 }],
  ["lease/grant", { ID: LEASE, TTL: 100 }],
  ["lease/grant", { ID: LEASE, TTL: 100 }],
  ["lease/revoke", { ID: 5 }],
  ["kv/lease/timetolive", { ID: 5 }],
  ["lease/leases", {}],
  ["lease/keepalive", { ID: LEASE }],
  ["lock/lock", { name: room, lease: "5" }],
  ["lock/lock", { name: room, lease: LEASE }],
  ["lock/lock", { name: room, lease: LEASE }],
  ["kv/range", { key: place }],
  ["lock/unlock", { key: place }],
  ["lock/unlock", { key: place }],
  ["lock/unlock", {}],
  ["election/leader", { name: room }],
  ["election/campaign", { name: room, lease: LEASE, value: a }],
  ["election/campaign", { name: room, lease: LEASE, value: b }],
  ["election/leader", { name: room }],
  ["election/observe", { name: room }],
  ["election/proclaim", {}],
  ["election/proclaim", { leader: { name: room, key: place, rev: 1, lease: LEASE }, value: a }],
  ["election/resign", {}],
  ["election/resign", { leader: { name: room, key: place, rev: 1, lease: LEASE } }],
  ["watch", { create_request: { key: a, start_revision: "2" } }],
  ["cluster/member/list", {}],
  ["maintenance/status", {}],
  ["auth/authenticate", { name: "root", password: "x" }],
  ["auth/enable", {}],
  ["auth/user/get", { name: "nobody" }],
];

/** Requests that an alarm may refuse. */
const refusable: typeof CALLS = [
  ["kv/put", { key: a }],
  ["kv/txn", { success: [{ request_put: { key: a } }] }],
  ["kv/txn", { compare: [{ key: a, ...created }], success: [{ request_put: { key: a } }] }],
  ["kv/txn", { success: [{ request_delete_range: { key: missing } }] }],
  ["kv/range", { key: a }],
  ["kv/deleterange", { key: missing }],
  ["kv/compaction", { revision: 1 }],
  ["lease/grant", { ID: 9, TTL: 100 }],
  ["lease/revoke", { ID: 9 }],
];
/** Requests that etcd 3.4 does not know, or answers without a header. */
const NEWER_CALLS: typeof CALLS = [
  ["maintenance/alarm", {}],
  ["auth/status", {}],
  ["maintenance/downgrade", {}],
  ["maintenance/downgrade", { action: "VALIDATE", version: "new" }],
  ["maintenance/downgrade", { action: "ENABLE", version: "2.0.0" }],
  ["maintenance/downgrade", { action: "CANCEL" }],
  ["maintenance/alarm", { action: "DEACTIVATE", memberID: 7, alarm: "NOSPACE" }],
  ["maintenance/alarm", { action: "ACTIVATE", memberID: 7, alarm: "NOSPACE" }],
  ["maintenance/alarm", { action: "ACTIVATE", memberID: 7, alarm: "NOSPACE" }],
  ["maintenance/alarm", { alarm: "CORRUPT" }],
  ["maintenance/alarm", {}],
  ...refusable,
  ["maintenance/alarm", { action: "ACTIVATE", memberID: 7, alarm: "CORRUPT" }],
  ...refusable,
  ["maintenance/alarm", { action: "DEACTIVATE", memberID: 7, alarm: "CORRUPT" }],
  ["maintenance/alarm", { action: "DEACTIVATE", memberID: 7, alarm: "NOSPACE" }],
  ...refusable,
];

const OWN_FIELDS: ReadonlySet<string> = new Set(
  `cluster_id member_id raft_term memberID leader raftTerm raftIndex raftAppliedIndex version dbSize dbSizeInUse
   storageVersion sagongVersion dbSizeQuota downgradeInfo peerURLs clientURLs ID name details error`.split(
    /\s+/,
  ),
);
const programs = [findTool("etcd"), process.env["SAGONG_ETCD"]].filter(
  (path) => path !== undefined,
);

describe.skipIf(programs.length === 0)("the original etcd (skipped: needs etcd)", () => {
  it.each(programs)("%s responds as Sagong does", async (program) => {
    const dir = mkdtempSync(join(tmpdir(), "sagong-compared-"));
    const original = new EtcdProcess();
    const [member] = await storeCluster(dir, { count: 1 });
    try {
      await Promise.all([member?.start(), original.start(program)]);
      const version = await fetch(`http://${original.endpoint}/version`);
      const isOld = (await version.text()).includes('"3.4.');
      for (const call of [...CALLS, ...(isOld ? [] : NEWER_CALLS)]) {
        const [ours, theirs] = await Promise.all([
          callGateway(member?.endpoint ?? "", call),
          callGateway(original.endpoint, call),
        ]);
        // The call is part of the comparison, so that a difference shows its request.
        expect({ call, answer: ours }).toEqual({ call, answer: theirs });
      }
    } finally {
      await Promise.all([member?.end("SIGTERM"), original.stop()]);
      rmSync(dir, { recursive: true, force: true });
    }
  });
});

/** Returns the first line of the answer, because streams do not end. */
async function callGateway(endpoint: string, [path, body]: (typeof CALLS)[number]) {
  const leaving = new AbortController();
  const response = await fetch(`http://${endpoint}/v3/${path}`, {
    method: "POST",
    body: JSON.stringify(body),
    signal: leaving.signal,
  });
  let text = "";
  const decoder = new TextDecoder();
  for await (const part of response.body ?? []) {
    text += decoder.decode(part as Uint8Array, { stream: true });
    if (text.includes("\n")) break;
  }
  leaving.abort();
  return { isRefused: !response.ok, ...toComparable(text) };
}

function toComparable(answerText: string) {
  const [line = ""] = answerText.split("\n");
  const answer = JSON.parse(line) as Readonly<Record<string, unknown>>; // Both return an object.
  // The details of a message about malformed JSON differ between the servers.
  const isAboutJson = answer["code"] === 3 && !String(answer["message"]).startsWith("etcdserver");
  const text = JSON.stringify(isAboutJson ? { code: 3 } : answer, (name, value: unknown) =>
    OWN_FIELDS.has(name) ? undefined : value,
  );
  return JSON.parse(text) as object;
}
