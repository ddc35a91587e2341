/** Generated writes: requests to an API server, and writes to the store that bypass the servers. */
import { encodeUtf8, prefixEnd, type Random, randomBelow } from "@sagong/base";
import { DeleteRangeRequest, PutRequest, type RequestOp } from "@sagong/kv/client";
import { at, type Tree } from "../fixture.ts";
import { expectObject } from "./check-present.ts";
import { type TestServer, USERS } from "./control-plane.ts";
import {
  collectionPath,
  CONFIG_MAPS,
  EVENTS,
  LEASES,
  NAMESPACE_NAMES,
  NAMESPACES,
  objectPath,
  pick,
  pickTarget,
  storeKey,
  type Target,
} from "./resources.ts";
import type { TestRun, Step } from "./run.ts";
import { readChanges } from "./timeline.ts";

interface Write {
  readonly method: string;
  readonly path: string;
  readonly contentType?: string;
  readonly body?: unknown;
}

type WriteFactory = (target: Target, random: Random) => Write;

/**
 * Codes for success, and for refusals caused by the current state. Generated requests do not check
 * the state first.
 */
const EXPECTED_CODES = [200, 201, 202, 403, 404, 409, 422];
/** Longer than the time during which an API server reuses one lease for new events. */
const LEASE_REUSE_MS = 120_000;

export const create: WriteFactory = (target, random) => ({
  method: "POST",
  path: collectionPath(target.resource, target.namespace),
  body: newObject(target, random),
});
const update: WriteFactory = (target, random) => ({
  method: "PUT",
  path: objectPath(target),
  body: newObject(target, random),
});
const remove: WriteFactory = (target) => ({ method: "DELETE", path: objectPath(target) });
const relabel: WriteFactory = (target, random) => patch(target, { labels: newLabels(random) });
const hold: WriteFactory = (target) => patch(target, { finalizers: ["example.com/hold"] });
const release: WriteFactory = (target) => patch(target, { finalizers: null });
const removeCollection: WriteFactory = ({ resource, namespace }, random) => ({
  method: "DELETE",
  path: `${collectionPath(resource, namespace)}${pick(random, ["", "?labelSelector=on=yes"])}`,
});
const OBJECT_WRITES = [create, create, create, update, relabel, relabel, remove, hold, release];

export async function writeObject(run: TestRun, server?: TestServer): Promise<void> {
  const { random } = run;
  const write = pick(random, [...OBJECT_WRITES, removeCollection]);
  await send(run, write(pickTarget(random), random), server);
}

/** No controller runs here, so the objects of a deleted namespace stay. */
export const writeNamespace: Step = async (run) => {
  const target = { resource: NAMESPACES, namespace: undefined, name: NAMESPACE_NAMES.at(-1) ?? "" };
  await send(run, remove(target, run.random));
  const path = objectPath(target);
  const { metadata } = (await pick(run.random, run.plane.servers).http.send({ path })).json();
  await send(run, { method: "PUT", path: `${path}/finalize`, body: { metadata, spec: {} } });
  await send(run, create(target, run.random));
};

export const writeTransaction: Step = async (run) => {
  const { random } = run;
  const [one, other] = [pickTarget(random), pickTarget(random)];
  const lease = { ...pickTarget(random, LEASES), name: `lease-${run.log.length}` };
  const requests = pick(random, [
    [create(one, random), create(other, random)],
    [create(one, random), relabel(one, random)],
    [create(one, random), remove(one, random)],
    [remove(one, random), create(one, random)],
    [relabel(one, random), pick(random, OBJECT_WRITES)(other, random)],
    [create(lease, random), pick(random, OBJECT_WRITES)(one, random)],
  ]);
  await send(run, { method: "POST", path: "/sagong/transaction", body: { requests } });
};

/**
 * Changes several keys at one revision, and changes some keys twice. Changing a key twice requires
 * an open-ended range.
 */
export const writeToStore: Step = async (run) => {
  const { random, plane } = run;
  const [one, other] = [pickTarget(random, CONFIG_MAPS), pickTarget(random, CONFIG_MAPS)];
  const put = (target: Target): RequestOp => {
    const value = encodeUtf8(JSON.stringify(newObject(target, random)));
    const request = PutRequest.create({ key: encodeUtf8(storeKey(target)), value });
    return { request: { kind: "requestPut", value: request } };
  };
  const key = encodeUtf8(`${CONFIG_MAPS.prefix}${one.namespace}/`);
  const removeAll = deleteOp(key, prefixEnd(key));
  // Namespaces come last among the keys, so an open range after them deletes nothing else.
  const last = { resource: NAMESPACES, namespace: undefined, name: pick(random, ["y", "z"]) };
  const removeLast = deleteOp(encodeUtf8(`${NAMESPACES.prefix}y`), Uint8Array.of(0));
  const [what, success] = pick(random, [
    ["puts", storeKey(one) === storeKey(other) ? [put(one)] : [put(one), put(other)]],
    ["delete of a range", [removeAll]],
    ["put", [put(last)]],
    ["delete, then put", [removeLast, put(last)]],
    ["put, then delete", [put(last), removeLast]],
  ] as const);
  run.log.push(`  ${what}: ${[one, other, last].map(storeKey).join(" ")}`);
  await plane.store.txn({ success: [...success] });
  await readChanges(run.timeline, plane.store);
};

/** Revokes a lease early. The store does the same when the lease expires. */
export const expireEvents: Step = async (run) => {
  const { store, clock } = run.plane;
  await send(run, create(pickTarget(run.random, EVENTS), run.random));
  clock.advance(LEASE_REUSE_MS);
  const { leases } = await store.leaseLeases();
  for (const { id } of leases.toSorted((a, b) => (a.id < b.id ? -1 : 1)))
    await store.leaseRevoke(id);
  await readChanges(run.timeline, store);
};

export async function send(
  run: TestRun,
  { method, path, contentType, body }: Write,
  server: TestServer = pick(run.random, run.plane.servers),
): Promise<void> {
  const { timeline, plane } = run;
  const as = pick(run.random, ["admin", "stranger"] as const);
  const headers: Record<string, string> = contentType ? { "content-type": contentType } : {};
  const answer = await server.http.send({ method, path, headers, body, as });
  run.log.push(`  ${server.name}: ${method} ${path} ${JSON.stringify(body)}: ${answer.status}`);
  if (!EXPECTED_CODES.includes(answer.status)) throw new Error(`The write failed: ${answer.text}`);
  for (const { key, revision, after } of await readChanges(timeline, plane.store)) {
    const author = { user: USERS[as], ms: plane.clock.wallMs(), pendingAt: server.name };
    timeline.authors.set(revision, author);
    const isAnswered = at(answer.json(), "metadata.name") !== undefined;
    if (after && isAnswered) expectObject(timeline, key, after, answer.json());
  }
}

function patch(target: Target, metadata: Tree): Write {
  const contentType = "application/merge-patch+json";
  return { method: "PATCH", path: objectPath(target), contentType, body: { metadata } };
}

function newObject({ resource, namespace, name }: Target, random: Random): Tree {
  const { apiVersion, kind } = resource;
  const event = resource === EVENTS ? { involvedObject: { namespace } } : {};
  return { apiVersion, kind, metadata: { namespace, name, labels: newLabels(random) }, ...event };
}

function newLabels(random: Random): Tree {
  return { on: pick(random, ["yes", "no"]), value: String(randomBelow(random, 1_000_000)) };
}

function deleteOp(key: Uint8Array, rangeEnd: Uint8Array): RequestOp {
  const value = DeleteRangeRequest.create({ key, rangeEnd });
  return { request: { kind: "requestDeleteRange", value } };
}
