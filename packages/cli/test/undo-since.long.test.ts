/** `sagong history` of a namespace and `sagong undo --since`, with two users in a real cluster. */
import {
  CONFIG_MAPS,
  DEPLOYMENTS,
  ifFound,
  JOBS,
  type KubeObject,
  NAMESPACES,
  PERSISTENT_VOLUME_CLAIMS,
  PODS,
  SECRETS,
  SERVICES,
} from "@sagong/api";
import { RELEASE, RELEASED_BY } from "@sagong/api/extensions";
import type { ObjectClient } from "@sagong/client";
import * as fc from "fast-check";
import { afterAll, beforeAll, describe, expect, it, vi } from "vitest";
import { historyCommand } from "../src/objects/history.ts";
import { undoCommand } from "../src/objects/undo.ts";
import type { Command } from "@sagong/base/terminal";
import { type CommandResult, type ObjectsCluster, openObjectsCluster } from "./objects-cluster.ts";

const MERGE = { type: "merge" } as const;
const WAIT = { timeout: 30_000 };
let cluster: ObjectsCluster;
let ann: ObjectClient;
let bob: ObjectClient;
let count = 0;

beforeAll(async () => {
  cluster = await openObjectsCluster();
  ann = cluster.api.inProcessClient({ name: "ann", groups: ["system:masters"] });
  bob = cluster.api.inProcessClient({ name: "bob", groups: ["system:masters"] });
});
afterAll(() => cluster.close());

/** A new namespace with the config map `settings`. `since` is the revision after its setup. */
async function newPlace(setUp?: (namespace: string) => Promise<unknown>) {
  const namespace = `incident-${++count}`;
  const key = (name: string) => ({ namespace, name });
  await bob.create(NAMESPACES, { metadata: { name: namespace } });
  await setUp?.(namespace);
  const data = { colour: "red", size: "1" };
  const { metadata } = await bob.create(CONFIG_MAPS, { metadata: key("settings"), data });
  const run = (command: Command, words: string): Promise<CommandResult> =>
    cluster.run(command, `${words} -n ${namespace}`);
  return {
    namespace,
    key,
    run,
    undo: (words: string) => run(undoCommand, `--since ${metadata.resourceVersion} ${words}`),
    dataOf: async (name = "settings") => (await ifFound(bob.get(CONFIG_MAPS, key(name))))?.data,
  };
}

function deployment(namespace: string, name: string) {
  const labels = { app: name };
  const spec = { nodeSelector: { pool: "none" }, containers: [{ name, image: "one" }] };
  const template = { metadata: { labels }, spec };
  return { metadata: { namespace, name }, spec: { selector: { matchLabels: labels }, template } };
}

function job(metadata: KubeObject["metadata"], completions: number) {
  const { spec: pod } = deployment("", "job").spec.template;
  const template = { spec: { ...pod, restartPolicy: "Never" } };
  return { metadata, spec: { completions, template } };
}

/** Runs `undo` in a terminal whose user types `answer`. */
const answering =
  (answer: string): Command =>
  (args, io) => {
    const terminal = { setRaw: () => {}, onSize: () => {} };
    const stdin = (async function* () {
      yield await Promise.resolve(Buffer.from(answer));
    })();
    return undoCommand(args, { ...io, isTerminal: true, terminal, stdin });
  };

describe("history", () => {
  it("lists the changes of a namespace, and says on standard error that there are more", async () => {
    const { key, run, namespace } = await newPlace();
    await ann.create(SECRETS, { metadata: key("login"), stringData: { word: "sesame" } });
    await ann.patch(CONFIG_MAPS, key("settings"), { data: { colour: "blue" } }, MERGE);
    const own = await run(historyCommand, "--by ann");
    expect(own.out).toMatch(
      /secret\/login +created\n.*configmap\/settings +data.colour: red → blue\n$/,
    );
    expect(own.err).toBe("");
    for (const words of ["", "configmaps", "configmap/settings"]) {
      const { out, err } = await run(historyCommand, `${words} --limit 1`);
      expect(out.trim().split("\n")).toHaveLength(2);
      expect(err).toBe("There are older changes. To see more, add --limit 5.\n");
    }
    const all = await run(historyCommand, "-A --by ann --limit 2 -o json");
    expect(JSON.parse(all.out)).toMatchObject({
      changes: [{ about: "secret/login", namespace, what: "created" }, { what: "changed" }],
    });
  });
});

describe("undo --since", () => {
  it("takes back an incident at one revision, keeps a colleague's work, and can be undone", async () => {
    const { namespace, key, undo, run, dataOf } = await newPlace(async (name) => {
      await bob.create(DEPLOYMENTS, deployment(name, "web"));
      const metadata = { namespace: name, name: "web" };
      await bob.create(SERVICES, { metadata, spec: { ports: [{ port: 80 }] } });
      await bob.create(SECRETS, { metadata, stringData: { word: "sesame" } });
    });
    await ann.patch(CONFIG_MAPS, key("settings"), { data: { colour: "blue" } }, MERGE);
    await bob.patch(CONFIG_MAPS, key("settings"), { data: { size: "2" } }, MERGE);
    await ann.patch(SECRETS, key("web"), { stringData: { word: "other" } }, MERGE);
    await ann.patch(DEPLOYMENTS, key("web"), { spec: { replicas: 0 } }, MERGE);
    await ann.delete(SERVICES, key("web"));
    await ann.create(CONFIG_MAPS, { metadata: key("extra"), data: { a: "1" } });

    const refused = await undo("--by ann");
    expect(refused).toMatchObject({ code: 1, err: expect.stringContaining("add --yes") });
    expect(refused.out).toContain(
      "~ deployment.apps/web is changed back\n    spec.replicas: 0 → 1",
    );
    expect(refused.out).toContain("- configmap/extra is deleted");
    expect(refused.out).toContain("deployment/web: 1 new");
    const dry = await undo("--by ann --dry-run -o json");
    expect(JSON.parse(dry.out)).toMatchObject({ count: 5, isApplied: false });
    expect(refused.out + dry.out).not.toContain(btoa("sesame"));
    expect(await dataOf()).toEqual({ colour: "blue", size: "2" });

    const done = await undo("--by ann --yes");
    const [, revision, again = ""] =
      /revision (\d+)\.\n.*: sagong undo (.*)\n$/.exec(done.out) ?? [];
    expect([await dataOf(), await dataOf("extra")]).toEqual([
      { colour: "red", size: "2" },
      undefined,
    ]);
    expect(await bob.get(SECRETS, key("web"))).toMatchObject({
      metadata: { resourceVersion: revision },
      data: { word: btoa("sesame") },
    });
    expect((await bob.get(SERVICES, key("web"))).metadata.resourceVersion).toBe(revision);

    expect(await run(answering("y\n"), again)).toMatchObject({ code: 0 });
    expect([await dataOf(), await dataOf("extra")]).toEqual([
      { colour: "blue", size: "2" },
      { a: "1" },
    ]);
    expect((await bob.list(SERVICES, { namespace })).items).toEqual([]);
  });

  it("refuses to overwrite a later change of the same field, unless it is forced", async () => {
    const { key, undo, dataOf } = await newPlace();
    await ann.patch(CONFIG_MAPS, key("settings"), { data: { colour: "blue" } }, MERGE);
    await bob.patch(CONFIG_MAPS, key("settings"), { data: { colour: "green" } }, MERGE);
    const refused = await undo("--by ann --yes");
    expect(refused.code).toBe(1);
    expect(refused.out).toContain("bob changed this later: data.colour: blue → green");
    expect((await undo("--by ann --yes --except cm/settings")).out).toContain("Nothing to undo");
    expect(await dataOf()).toMatchObject({ colour: "green" });
    await undo("--by ann --yes --force");
    expect(await dataOf()).toMatchObject({ colour: "red" });
  });

  it("brings back a namespace with its objects", async () => {
    const { namespace, undo, dataOf } = await newPlace();
    await ann.delete(NAMESPACES, { name: namespace });
    const find = () => ifFound(bob.get(NAMESPACES, { name: namespace }));
    await vi.waitFor(async () => expect(await find()).toBeUndefined(), { timeout: 30_000 });
    expect(await undo("--by ann --yes")).toMatchObject({ code: 0, err: "" });
    expect(await dataOf()).toEqual({ colour: "red", size: "1" });
    // The deletion and its undo cancel each other.
    expect((await undo("--yes")).out).toContain("Nothing to undo");
  });

  it("deletes a claim, or its owner, only with --delete-data", async () => {
    const { key, undo, dataOf } = await newPlace();
    const owner = await ann.create(CONFIG_MAPS, { metadata: key("owner"), data: { a: "1" } });
    const { uid } = owner.metadata;
    const ownerReferences = [{ apiVersion: "v1", kind: "ConfigMap", name: "owner", uid }];
    await ann.create(PERSISTENT_VOLUME_CLAIMS, {
      metadata: { ...key("orders"), ownerReferences },
      spec: { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } },
    });
    const { out, code } = await undo("--by ann --yes --force");
    expect(code).toBe(1);
    expect(out).toContain("orders: you would lose the data of the claim orders (1Gi)\n");
    expect(out).toContain(
      "owner: you would lose the data of the claim orders (1Gi), which it owns",
    );
    expect(await dataOf("owner")).toBeDefined();
    expect(await undo("--by ann --yes --delete-data")).toMatchObject({ code: 0 });
    expect(await dataOf("owner")).toBeUndefined();
  });

  it("changes nothing if the server refuses a step, or if the undo is too large", async () => {
    const { key, undo, dataOf } = await newPlace();
    await ann.create(CONFIG_MAPS, { metadata: key("extra"), data: { a: "1" } });
    await ann.patch(CONFIG_MAPS, key("settings"), { immutable: true }, MERGE);
    expect((await undo("--yes")).err).toMatch(
      /nothing was changed: .*--except configmap\/settings/,
    );
    expect(await dataOf("extra")).toBeDefined();
    const data = { text: "x".repeat(900_000) };
    const large = await newPlace(async (namespace) => {
      for (const name of ["a", "b"])
        await bob.create(CONFIG_MAPS, { metadata: { namespace, name }, data });
    });
    for (const name of ["a", "b"]) await ann.delete(CONFIG_MAPS, large.key(name));
    expect((await large.undo("--yes")).err).toContain("nothing was changed: the undo is too large");
    expect(await large.dataOf("a")).toBeUndefined();
  });

  it("says what it repairs, and which excepted object has no changes", async () => {
    const { key, undo } = await newPlace((namespace) => {
      const web = deployment(namespace, "web");
      return bob.create(DEPLOYMENTS, { ...web, spec: { ...web.spec, replicas: 0 } });
    });
    await ann.patch(DEPLOYMENTS, key("web"), { spec: { replicas: 1 } }, MERGE);
    await vi.waitFor(async () => {
      const { out } = await undo("--by ann --dry-run --except cm/typo");
      expect(out).toMatch(/Would repair:\n.*deployment\/web/);
      expect(out).toContain("configmap/typo is left out, but has no changes to undo");
    }, WAIT);
  });

  it("leaves a pod that its controller has replaced under the same name", async () => {
    const podOf = async (namespace: string, image: string) => {
      const { uid } = (await bob.get(CONFIG_MAPS, { namespace, name: "set" })).metadata;
      const owner = { apiVersion: "v1", kind: "ConfigMap", name: "set", uid, controller: true };
      const { spec } = deployment(namespace, image).spec.template;
      return { metadata: { namespace, name: "db-0", ownerReferences: [owner] }, spec };
    };
    const { namespace, key, undo } = await newPlace(async (name) => {
      await bob.create(CONFIG_MAPS, { metadata: { namespace: name, name: "set" } });
      await vi.waitFor(async () => bob.create(PODS, await podOf(name, "old")), WAIT);
    });
    await ann.delete(PODS, key("db-0"));
    await bob.create(PODS, await podOf(namespace, "new"));
    expect(await undo("--by ann --yes")).toMatchObject({
      code: 0,
      out: expect.stringContaining("Nothing to undo"),
    });
  });

  it("does not run a deleted job again that had ended", async () => {
    const { key, undo } = await newPlace(async (namespace) => {
      await bob.create(JOBS, job({ namespace, name: "migrate" }, 0));
      await vi.waitFor(async () => {
        const { status } = await bob.get(JOBS, { namespace, name: "migrate" });
        expect(status?.completionTime).toBeDefined();
      }, WAIT);
    });
    await ann.delete(JOBS, key("migrate"), { propagationPolicy: "Background" });
    expect((await undo("--by ann --yes")).out).toContain("job/migrate had ended");
    expect(await ifFound(bob.get(JOBS, key("migrate")))).toBeUndefined();
  });

  it("refuses to delete the owner of a colleague's object", async () => {
    const { key, undo } = await newPlace();
    const { uid } = (await ann.create(CONFIG_MAPS, { metadata: key("owner") })).metadata;
    const ownerReferences = [{ apiVersion: "v1", kind: "ConfigMap", name: "owner", uid }];
    await bob.create(CONFIG_MAPS, { metadata: { ...key("notes"), ownerReferences } });
    expect(await undo("--by ann --yes")).toMatchObject({
      code: 1,
      out: expect.stringContaining("configmap/notes of bob would be deleted with it"),
    });
  });

  it("keeps the record, the copies and the migration of a release, which history leaves out", async () => {
    const { namespace, key, undo, run, dataOf } = await newPlace();
    const labels = { [RELEASED_BY]: namespace };
    const record = { ...key("sagong.release.2"), labels: { [RELEASE]: "2" } };
    await ann.create(SECRETS, { metadata: record, type: RELEASE });
    await ann.create(CONFIG_MAPS, { metadata: { ...key("env-r2"), labels }, data: { a: "1" } });
    await ann.create(JOBS, job({ ...key("migrate"), labels }, 1));
    await ann.patch(CONFIG_MAPS, key("settings"), { data: { colour: "blue" } }, MERGE);
    expect((await run(historyCommand, "--by ann")).out).not.toMatch(/release|env-r2/);
    expect((await run(historyCommand, "secrets")).out).toContain("sagong.release.2");
    const { out } = await undo("--by ann --yes");
    expect(out).toContain("release 2 stays on record");
    expect(out).toContain("1 object changed");
    expect([await dataOf(), await dataOf("env-r2")]).toMatchObject([{ colour: "red" }, { a: "1" }]);
  });

  it("refuses to take back only the end of a Helm command", async () => {
    const name = "sh.helm.release.v1.web.v2";
    const { key, undo } = await newPlace(async (namespace) => {
      const metadata = { namespace, name, labels: { status: "pending-upgrade" } };
      await ann.create(SECRETS, { metadata, type: "helm.sh/release.v1" });
    });
    await ann.patch(SECRETS, key(name), { metadata: { labels: { status: "deployed" } } }, MERGE);
    expect((await undo("--yes")).err).toContain("would be pending-upgrade again");
  });

  it("leaves the state that the other user's changes alone would have made", async () => {
    const edit = fc.record({
      isAnn: fc.boolean(),
      isShared: fc.boolean(),
      field: fc.constantFrom("a", "b"),
      value: fc.option(fc.constantFrom("1", "2", "3"), { freq: 3 }),
    });
    const check = fc.property(fc.array(edit, { minLength: 4, maxLength: 12 }), async (edits) => {
      const { namespace, key, undo } = await newPlace(async (name) => {
        const metadata = { namespace: name, name: "ann-a" };
        await bob.create(CONFIG_MAPS, { metadata, data: { value: "0" } });
      });
      const expected: Record<string, Record<string, string>> = {
        "ann-a": { value: "0" },
        settings: { colour: "red", size: "1" },
      };
      // Each user has fields of a shared object, and whole objects.
      for (const { isAnn, isShared, field, value } of edits) {
        const [client, own] = isAnn ? [ann, `ann-${field}`] : [bob, `bob-${field}`];
        const name = isShared ? "settings" : own;
        const data = isShared ? { [own]: value } : { value };
        if (!isShared && value === null) await ifFound(client.delete(CONFIG_MAPS, key(own)));
        else if (!(await ifFound(client.patch(CONFIG_MAPS, key(name), { data }, MERGE))))
          await client.create(CONFIG_MAPS, { metadata: key(name), data: { value: value ?? "" } });
        if (isAnn) continue;
        if (value === null) delete (isShared ? (expected[name] ?? {}) : expected)[own];
        else expected[name] = { ...expected[name], [isShared ? own : "value"]: value };
      }
      expect(await undo("--by ann --yes")).toMatchObject({ code: 0 });
      const { items } = await bob.list(CONFIG_MAPS, { namespace });
      const found = items.filter(({ metadata }) => metadata.name !== "kube-root-ca.crt");
      expect(Object.fromEntries(found.map((one) => [one.metadata.name, one.data]))).toEqual(
        expected,
      );
    });
    await fc.assert(check, { numRuns: 10 });
  });
});

describe("undo of one object", () => {
  it("asks in a terminal before it takes back a colleague's change", async () => {
    const { key, run, dataOf } = await newPlace();
    await bob.patch(CONFIG_MAPS, key("settings"), { data: { colour: "blue" } }, MERGE);
    const declined = await run(answering("\n"), "configmap/settings");
    expect(declined).toMatchObject({ code: 1, err: expect.stringContaining("the work of bob") });
    expect(await dataOf()).toMatchObject({ colour: "blue" });
    expect(await run(answering("y\n"), "configmap/settings")).toMatchObject({ code: 0 });
    // The last change is now the user's own.
    expect(await run(answering("\n"), "configmap/settings")).toMatchObject({ code: 0, err: "" });
  });
});
