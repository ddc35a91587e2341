/** The list of recent changes, from the store and from the recorded history. */
import { type ApiCalls, readRecentChanges, type RecentChangesQuery } from "@sagong/client/objects";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import type { Answer, SentRequest } from "../fixture.ts";
import { configMap, pod } from "../objects.ts";
import { ControlPlane } from "../rebuild/control-plane.ts";

const SHOP = "/api/v1/namespaces/shop";
const CONTROLLER = "system:serviceaccount:kube-system:replicaset-controller";
let plane: ControlPlane;

/** The second server reads. It never gets the notes in the memory of the first, as after a kill. */
function send(request: SentRequest): Promise<Answer> {
  const server = plane.servers[(request.method ?? "GET") === "GET" ? 1 : 0];
  if (!server) throw new Error("no server is running");
  return server.http.send(request);
}

async function write(user: string, method: string, path: string, body?: object): Promise<void> {
  const type = method === "PATCH" ? "application/merge-patch+json" : "application/json";
  const as = { "impersonate-user": user, "impersonate-group": "system:masters" };
  const answer = await send({ method, path, body, headers: { ...as, "content-type": type } });
  if (answer.status >= 300) throw new Error(answer.text);
}

// The list needs no other call.
const calls = { json: async (one: SentRequest) => (await send(one)).json() } as unknown as ApiCalls;

async function lines(query: Partial<RecentChangesQuery> = {}): Promise<readonly string[]> {
  const found = await readRecentChanges(calls, { namespace: "shop", limit: 100, ...query });
  const told = found.changes.map(({ user, what, name }) => `${user} ${what} ${name}`);
  return found.hasMore ? [...told, "more"] : told;
}

beforeAll(async () => {
  plane = await ControlPlane.open();
  for (const name of ["shop", "other"])
    await write("ann", "POST", "/api/v1/namespaces", { metadata: { name } });
  await write(CONTROLLER, "POST", `${SHOP}/serviceaccounts`, { metadata: { name: "default" } });
  await write("ann", "POST", "/api/v1/namespaces/other/configmaps", configMap("elsewhere"));
  const login = { metadata: { name: "login" }, stringData: { word: "one" } };
  await write("ann", "POST", `${SHOP}/secrets`, login);
  await write(CONTROLLER, "POST", `${SHOP}/pods`, pod("derived"));
  await write("bob", "POST", `${SHOP}/pods`, pod("bare"));
  await write("bob", "PATCH", `${SHOP}/pods/bare/status`, { status: { message: "hello" } });
  await write("bob", "PATCH", `${SHOP}/secrets/login`, { stringData: { word: "two" } });
  await write("ann", "DELETE", `${SHOP}/pods/derived`);
});
afterAll(() => plane.close());

const ALL = [
  "ann deleted derived",
  "bob changed login",
  "bob created bare",
  "ann created login",
  "ann created shop",
];

describe.each(["the store", "the record"])("changes in %s", (source) => {
  beforeAll(async () => {
    if (source === "the record") await plane.servers[1]?.history.record?.(0);
  });

  it("are listed without statuses and without the writes of controllers", async () => {
    expect(await lines()).toEqual(ALL);
    expect(await lines({ namespace: undefined })).toContain("ann created elsewhere");
  });

  it("can be selected by user and by time, and the list says if there are more", async () => {
    expect(await lines({ user: "bob" })).toEqual(ALL.slice(1, 3));
    expect(await lines({ limit: 2 })).toEqual([...ALL.slice(0, 2), "more"]);
    expect(await lines({ limit: ALL.length })).toEqual(ALL);
    const { changes } = await readRecentChanges(calls, { limit: 3 });
    expect(await lines({ since: String(changes[2]?.revision) })).toEqual(ALL.slice(0, 2));
    expect(await lines({ since: "9d" })).toEqual(ALL);
  });

  it("name the changed keys of a secret, but not its values", async () => {
    const { changes } = await readRecentChanges(calls, { user: "bob", limit: 1 });
    expect(changes[0]?.fields).toMatchObject([{ field: "data.word", isHidden: true }]);
    const { text } = await send({ path: "/sagong/changes" });
    expect(text).not.toMatch(new RegExp(`"(?:${btoa("one")}|${btoa("two")})"`));
  });
});

it("lists a transaction under its sender, although the server adds a service account first", async () => {
  const requests = [{ method: "POST", path: "/api/v1/namespaces/other/pods", body: pod("first") }];
  await write("bob", "POST", "/sagong/transaction", { requests });
  expect(await lines({ namespace: "other", limit: 2 })).toContain("bob created first");
});
