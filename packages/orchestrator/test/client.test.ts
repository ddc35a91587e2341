/** Tests `connectCluster()` from `sagong/client` against a cluster, as a program would use it. */
import { afterAll, beforeAll, describe, expect, it, vi } from "vitest";
import {
  ApiError,
  type ClusterClient,
  connectCluster,
  type KubeObject,
} from "../src/client/index.ts";
import { type Cluster, startCluster } from "../src/testing/index.ts";

const LIMIT = { timeout: 20_000 };
let cluster: Cluster;
let client: ClusterClient;

const config = (name: string, value: string) => ({ metadata: { name }, data: { value } });

beforeAll(async () => {
  cluster = await startCluster({ nodes: 0 });
  client = connectCluster({ kubeconfig: cluster.kubeconfig });
});
afterAll(async () => {
  await client.close();
  await cluster.stop();
});

describe("connectCluster()", () => {
  it("creates, reads, updates and deletes objects by name", async () => {
    const { configMaps } = client;
    const made = await configMaps.create(config("a", "1"));
    expect(made.metadata).toMatchObject({ namespace: "default", name: "a" });
    expect((await configMaps.update({ ...made, data: { value: "2" } })).data).toEqual({
      value: "2",
    });
    await configMaps.patch("a", { data: { other: "3" } });
    expect((await configMaps.get("a")).data).toEqual({ value: "2", other: "3" });
    expect((await configMaps.list({ fieldSelector: "metadata.name=a" })).length).toBe(1);
    await configMaps.delete("a");
    const failure = await configMaps.get("a").catch((error: unknown) => error);
    expect(failure).toBeInstanceOf(ApiError);
    expect(failure).toMatchObject({ reason: "NotFound", message: 'configmaps "a" not found' });
  });

  it("refuses a missing name or selector, which would reach all objects", async () => {
    const { configMaps } = client;
    const unset = undefined as never;
    await configMaps.create(config("kept", "1"));
    for (const call of [
      () => configMaps.delete(unset),
      () => configMaps.delete(""),
      () => configMaps.delete(".."),
      () => configMaps.get(unset),
      () => configMaps.patch(unset, {}),
      () => configMaps.list({ labelSelector: unset }),
      () => configMaps.list({ labelselector: "a=b" } as never),
      () => configMaps.list({ selector: "a=b" } as never),
      () => configMaps.list("a=b" as never),
      () => configMaps.informer({ fieldSelector: unset }),
      () => client.undoSince(unset),
      () => client.undoSince("1s", { by: unset }),
      () => client.undoSince("1s", { except: unset }),
      () => client.undoSince("1s", { namespace: null as never }),
    ]) {
      await expect(call()).rejects.toThrow(TypeError);
    }
    await configMaps.delete("kept");
  });

  it("uses the client's namespace if the option is undefined", async () => {
    await using other = connectCluster({
      kubeconfig: cluster.kubeconfig,
      namespace: "kube-public",
    });
    const manifest = { apiVersion: "v1", kind: "ConfigMap", ...config("placed", "1") };
    const [made] = await other.apply(manifest, { namespace: undefined as never });
    expect(made?.metadata.namespace).toBe("kube-public");
  });

  it("warns about unknown fields, as kubectl does", async () => {
    const warn = vi.spyOn(process, "emitWarning").mockImplementation(() => {});
    const object = { ...config("typo", "1"), datas: {} };
    const made = await client.configMaps.create(object);
    await client.configMaps.update({ ...made, datas: {} } as typeof made);
    await client.configMaps.patch("typo", { datas: {} });
    const told = ['unknown field "datas"', "KubernetesWarning"];
    expect(warn.mock.calls).toEqual([told, told, told]);
    warn.mockRestore();
  });

  it("keeps every digit of a 64-bit integer, also in history", async () => {
    const seconds = async (): Promise<string> => {
      const { spec } = await client.deployments.get("patient");
      return String(spec?.template.spec?.tolerations?.[0]?.tolerationSeconds);
    };
    await client.apply(`
      apiVersion: apps/v1
      kind: Deployment
      metadata: {name: patient}
      spec:
        replicas: 0
        selector: {matchLabels: {app: a}}
        template:
          metadata: {labels: {app: a}}
          spec:
            containers: [{name: a, image: a}]
            tolerations: [{operator: Exists, effect: NoExecute, tolerationSeconds: 9007199254740993}]
    `);
    expect(await seconds()).toBe("9007199254740993");
    await client.deployments.patch("patient", {
      spec: { template: { spec: { tolerations: [] } } },
    });
    expect(await seconds()).toBe("undefined");
    await client.undo("deployment/patient");
    expect(await seconds()).toBe("9007199254740993");
  });

  it("lists the recent changes, and undoes them together", async () => {
    const { metadata } = await client.configMaps.create(config("kept", "1"));
    const since = metadata.resourceVersion ?? "";
    await client.configMaps.delete("kept");
    await client.configMaps.create(config("unwanted", "1"));
    const { changes } = await client.recentChanges({ since });
    expect(changes.map(({ what, name }) => `${what} ${name}`)).toEqual([
      "created unwanted",
      "deleted kept",
    ]);
    const { steps } = await client.undoSince(since);
    expect(steps.map(({ action }) => action)).toEqual(["delete", "create"]);
    await expect(client.configMaps.get("kept")).resolves.toMatchObject(config("kept", "1"));
  });

  it("uses the given namespace, and lists all namespaces on request", async () => {
    await client.namespaces.create({ metadata: { name: "other" } });
    const other = connectCluster({ kubeconfig: cluster.kubeconfig, namespace: "other" });
    await other.configMaps.create(config("there", "1"));
    await client.configMaps.create(config("here", "1"));
    await client.apply({ apiVersion: "v1", kind: "ConfigMap", ...config("applied", "1") });
    const names = async (namespace?: string): Promise<unknown[]> =>
      (await client.configMaps.list({ namespace })).map(({ metadata }) => metadata.name);
    expect(await names()).toEqual(expect.arrayContaining(["here", "applied"]));
    expect(await names()).not.toContain("there");
    expect(await names("")).toEqual(expect.arrayContaining(["here", "there"]));
    await other.close();
  });

  it("informer() starts synced, reports changes, and rejects on API errors", async () => {
    const labels = { app: "live" };
    await client.secrets.create({ metadata: { name: "first", labels } });
    const secrets = await client.secrets.informer({ labelSelector: "app=live" });
    expect(secrets.get("default/first")?.metadata.name).toBe("first");
    const changes: string[] = [];
    secrets.onChange((now, before) =>
      changes.push(`${before?.metadata.name ?? "-"} → ${now?.metadata.name ?? "-"}`),
    );
    await client.secrets.create({ metadata: { name: "unlabelled" } });
    await client.secrets.create({ metadata: { name: "second", labels } });
    await client.secrets.delete("first");
    await vi.waitFor(
      () => expect(changes).toEqual(["- → first", "- → second", "first → -"]),
      LIMIT,
    );
    expect(secrets.list().length).toBe(1);
    await secrets.close();
    const type = { apiVersion: "example.com/v1", kind: "Widget", plural: "widgets" };
    await expect(client.resource(type).informer()).rejects.toBeInstanceOf(ApiError);
  });

  it("resource() works with kinds that have no typed property", async () => {
    const type = { apiVersion: "v1", kind: "Endpoints", plural: "endpoints" };
    const warn = vi.spyOn(process, "emitWarning").mockImplementation(() => {});
    const endpoints = client.resource<KubeObject>(type);
    await endpoints.create({ metadata: { name: "a" } });
    expect((await endpoints.get("a")).kind).toBe("Endpoints");
    expect(warn).toHaveBeenCalledWith(expect.stringContaining("deprecated"), "KubernetesWarning");
    warn.mockRestore();
  });

  it("says which kubeconfig it cannot use", () => {
    expect(() => connectCluster({ kubeconfig: "/nowhere" })).toThrow(
      "Cannot use kubeconfig /nowhere: ENOENT",
    );
  });
});
