import { CLUSTER_ROLES, CONFIG_MAPS, PODS } from "@sagong/api";
import type { Authorizer } from "@sagong/api/access";
import { realClock } from "@sagong/base/real";
import { type MemoryCluster, openMemoryCluster } from "@sagong/insight/fork";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { AuthorizedClient } from "./authorized-client.ts";

const ALICE = { name: "alice", groups: ["system:authenticated"] };
const KEY = { namespace: "default", name: "a" };

let cluster: MemoryCluster;
beforeEach(async () => {
  cluster = await openMemoryCluster({ clock: realClock() });
});
afterEach(() => cluster.close());

function clientWith(authorizer: Authorizer): AuthorizedClient {
  const { catalogue } = cluster.registry;
  return new AuthorizedClient(cluster.client, { user: ALICE, authorizer, catalogue });
}

/** Allows everything except deletions. */
function recordingAuthorizer(asked: string[]): Authorizer {
  return {
    decide: ({ name: user }, { verb, resource, namespace = "*", name = "*" }) => {
      asked.push(`${user} ${verb} ${resource} ${namespace} ${name}`);
      return { verdict: verb === "delete" ? "none" : "allow", reason: "" };
    },
  };
}

describe("AuthorizedClient", () => {
  it("authorizes every verb", async () => {
    const asked: string[] = [];
    const client = clientWith(recordingAuthorizer(asked));
    const made = await client.create(CONFIG_MAPS, { metadata: KEY });
    await client.get(CONFIG_MAPS, KEY);
    await client.update(CONFIG_MAPS, made);
    await client.patch(CONFIG_MAPS, KEY, {}, { type: "merge" });
    await client.list(CONFIG_MAPS);
    await client.list(CONFIG_MAPS, { namespace: "default", fieldSelector: "metadata.name=a" });
    await expect(client.delete(CONFIG_MAPS, KEY)).rejects.toMatchObject({
      reason: "Forbidden",
      code: 403,
      message:
        'configmaps "a" is forbidden: User "alice" cannot delete resource "configmaps" in API group "" in the namespace "default"',
    });
    const body = { metadata: {} };
    await expect(client.createSubresource(CONFIG_MAPS, KEY, "paint", body)).rejects.toMatchObject({
      reason: "NotFound",
    });
    expect(asked).toEqual([
      "alice create configmaps default *",
      "alice get configmaps default a",
      "alice update configmaps default a",
      "alice patch configmaps default a",
      "alice list configmaps * *",
      "alice list configmaps default a",
      "alice delete configmaps default a",
      "alice create configmaps/paint default a",
    ]);
  });

  it("fails a forbidden watch on its first event, and passes an allowed one through", async () => {
    const waiting: Authorizer = {
      decide: async (_, { resource }) => ({
        verdict: resource === "pods" ? "allow" : "deny",
        reason: "it is said",
      }),
    };
    const options = { sendInitialEvents: true, allowWatchBookmarks: true, timeoutSeconds: 60 };
    for (const authorizer of [recordingAuthorizer([]), waiting]) {
      const events = clientWith(authorizer).watch(PODS, options)[Symbol.asyncIterator]();
      expect((await events.next()).value).toMatchObject({ type: "BOOKMARK" });
      await events.return?.();
    }
    const denying: Authorizer = { decide: () => ({ verdict: "deny", reason: "it is said" }) };
    for (const authorizer of [denying, waiting]) {
      const events = clientWith(authorizer).watch(CONFIG_MAPS)[Symbol.asyncIterator]();
      await expect(events.next()).rejects.toThrow("at the cluster scope: it is said");
    }
  });

  it("does not apply namespace permissions to cluster-scoped objects", async () => {
    const asked: string[] = [];
    const role = { metadata: { name: "all", namespace: "default" }, rules: [] };
    await clientWith(recordingAuthorizer(asked))
      .create(CLUSTER_ROLES, role)
      .catch(() => {});
    expect(asked).toEqual(["alice create clusterroles * *"]);
  });
});
