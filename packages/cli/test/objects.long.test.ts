/**
 * Commands about objects with a real API server over HTTPS: their outputs and exit codes. All tests
 * share one cluster, and each has its own namespace.
 */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { CONFIG_MAPS, DEPLOYMENTS, PODS } from "@sagong/api";
import { typeCommand } from "@sagong/base/testing";
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from "vitest";
import { applyCommand } from "../src/objects/apply.ts";
import { deleteCommand } from "../src/objects/delete.ts";
import { describeCommand } from "../src/objects/describe.ts";
import { diffCommand } from "../src/objects/diff.ts";
import { getCommand } from "../src/objects/get.ts";
import { logsCommand } from "../src/objects/logs.ts";
import { planCommand } from "../src/objects/plan.ts";
import { rolloutCommand } from "../src/objects/rollout.ts";
import { scaleCommand } from "../src/objects/scale.ts";
import { waitCommand } from "../src/objects/wait.ts";
import {
  type CommandsInNamespace,
  namespaceFactory,
  type ObjectsCluster,
  openObjectsCluster,
  type CommandResult,
} from "./objects-cluster.ts";

/** Long timeout, because these tests start and stop processes on a possibly busy machine. */
const LIMIT_MS = 60_000;

let cluster: ObjectsCluster;
let inNamespace: () => Promise<CommandsInNamespace>;
beforeAll(async () => {
  cluster = await openObjectsCluster();
  inNamespace = namespaceFactory(cluster);
}, LIMIT_MS);
afterAll(() => cluster.close(), LIMIT_MS);

const map = (name: string, data: object = {}, more: object = {}): string =>
  `${JSON.stringify({ apiVersion: "v1", kind: "ConfigMap", metadata: { name, ...more }, data })}\n`;

const deployment = (image: string, replicas = 2): string => `
apiVersion: apps/v1
kind: Deployment
metadata: { name: web }
spec:
  replicas: ${replicas}
  selector: { matchLabels: { app: web } }
  template:
    metadata: { labels: { app: web } }
    spec:
      terminationGracePeriodSeconds: 1
      containers:
        - { name: web, image: "${image}", command: [sh, -c, "echo hello; echo ${image}; exec sleep 600"] }
`;

describe("sagong apply", () => {
  it("creates an object, then patches it against the last applied configuration", async () => {
    const { run, namespace } = await inNamespace();
    const apply = (text: string, flags = ""): Promise<CommandResult> =>
      run(applyCommand, `-f - ${flags}`, { stdin: text });
    const successWith = (out: string): CommandResult => ({ code: 0, out, err: "" });
    const first = map("a", { k: "1", gone: "x" }, { labels: { l: "1" } });
    expect(await apply(first, "--dry-run=server")).toEqual(
      successWith("configmap/a created (server dry run)\n"),
    );
    expect(await apply(first)).toEqual(successWith("configmap/a created\n"));
    expect(await apply(first)).toEqual(successWith("configmap/a unchanged\n"));
    // Fields of other managers are kept.
    await cluster.client.patch(
      CONFIG_MAPS,
      { namespace, name: "a" },
      { data: { other: "o", k: "9" } },
      { type: "merge" },
    );
    expect(await apply(map("a", { k: "2" }))).toEqual(successWith("configmap/a configured\n"));
    const { data, metadata } = await cluster.client.get(CONFIG_MAPS, { namespace, name: "a" });
    expect(data).toEqual({ k: "2", other: "o" });
    expect(metadata.labels).toBeUndefined();
    expect(await apply(map("a", { k: "2" }), "-o name")).toEqual(successWith("configmap/a\n"));
  });

  it("warns if an object was not created by apply, and adopts it", async () => {
    const { run, namespace } = await inNamespace();
    await cluster.client.create(CONFIG_MAPS, {
      metadata: { namespace, name: "a" },
      data: { x: "y" },
    });
    const { code, out, err } = await run(applyCommand, "-f -", { stdin: map("a", { k: "v" }) });
    expect({ code, out }).toEqual({ code: 0, out: "configmap/a configured\n" });
    expect(err).toMatch(/^Warning: resource configmaps\/a is missing the .* annotation/);
  });

  it("applies a folder's valid manifests, and prints one error for each invalid manifest", async () => {
    const { run } = await inNamespace();
    const folder = join(cluster.dir, "manifests");
    const { mkdirSync } = await import("node:fs");
    mkdirSync(folder);
    writeFileSync(join(folder, "1.yaml"), map("one"));
    writeFileSync(join(folder, "2.yaml"), "a: b: c\n");
    writeFileSync(join(folder, "3.yaml"), "apiVersion: v1\nkind: Foo\nmetadata: {name: f}\n");
    writeFileSync(join(folder, "4.yaml"), map("four").replace('"data"', '"dada"'));
    writeFileSync(join(folder, "5.yaml"), map("Bad_"));
    writeFileSync(join(folder, "6.yaml"), map("six"));
    const { code, out, err } = await run(applyCommand, `-f ${folder}`);
    expect({ code, out }).toEqual({
      code: 1,
      out: "configmap/one created\nconfigmap/six created\n",
    });
    const [yaml, kind, field, name, ...rest] = err.trimEnd().split("\n");
    expect(yaml).toMatch(/^error: cannot parse .*2\.yaml: line 1, column 4: /);
    expect(kind).toMatch(
      /^error: resource mapping not found .*no matches for kind "Foo" in version "v1"$/,
    );
    expect(field).toMatch(
      /^Error from server \(BadRequest\): error when creating .*unknown field "dada"$/,
    );
    expect(name).toMatch(/^The ConfigMap "Bad_" is invalid: metadata\.name: Invalid value: "Bad_"/);
    expect(rest).toEqual([]);
  });

  it.each(["services: {web: {image: a}}", "include: [a.yaml]"])(
    "recognizes the Compose file %j",
    async (text) => {
      const { run } = await inNamespace();
      const { code, err } = await run(applyCommand, "-f -", { stdin: text });
      expect(code).toBe(1);
      expect(err).toContain("apiVersion not set. This looks like a Compose file: sagong deploy -f");
    },
  );

  it.each([
    ["apply", applyCommand],
    ["plan", planCommand],
    ["diff", diffCommand],
  ])("%s reports an unknown field for an existing object", async (_name, command) => {
    const { run } = await inNamespace();
    await run(applyCommand, "-f -", { stdin: map("a", { k: "v" }) });
    const typo = map("a", { k: "v" }).replace('"data"', '"dada"');
    const { out, err } = await run(command, "-f -", { stdin: typo });
    expect({ out, err }).toEqual({
      out: "",
      err: 'Error from server (Invalid): error when patching "STDIN": ConfigMap "a" in version "v1" cannot be handled as a ConfigMap: strict decoding error: unknown field "dada"\n',
    });
  });

  it("rejects a namespace that conflicts with the flag, and invalid arguments", async () => {
    const { run, namespace } = await inNamespace();
    const elsewhere = map("a", {}, { namespace: "elsewhere" });
    expect((await run(applyCommand, "-f -", { stdin: elsewhere })).err).toBe(
      `error: the namespace from the provided object "elsewhere" does not match the namespace "${namespace}". You must pass '--namespace=elsewhere' to perform this operation.\n`,
    );
    expect(await run(applyCommand, "")).toMatchObject({
      code: 1,
      err: "error: must specify -f with a file, a folder or -\n",
    });
    expect((await run(applyCommand, "-f nowhere.yaml")).err).toBe(
      'error: the path "nowhere.yaml" does not exist\n',
    );
    expect(await run(applyCommand, "--nonsense")).toMatchObject({ code: 2 });
  });
});

it("a command that writes names its context, if the kubeconfig has several", async () => {
  const dir = mkdtempSync(`${tmpdir()}/sagong-contexts-`);
  onTestFinished(() => rmSync(dir, { recursive: true }));
  writeFileSync(`${dir}/other`, "contexts: [{name: other}]");
  const args = ["configmap", "absent", "--ignore-not-found"];
  const type = (command: typeof getCommand, KUBECONFIG: string) =>
    typeCommand(command, args, new AbortController().signal, { KUBECONFIG });
  const both = `${cluster.kubeconfig}:${dir}/other`;
  const silent = { code: 0, out: "", err: "" };
  expect(await type(deleteCommand, both)).toEqual({ ...silent, err: 'Using context "sagong"\n' });
  expect(await type(deleteCommand, cluster.kubeconfig)).toEqual(silent);
  expect(await type(getCommand, both)).toEqual(silent);
});

describe("sagong get", () => {
  it("suggests corrections for a misspelt type", async () => {
    expect((await cluster.run(getCommand, "pdos")).err).toBe(
      `error: the server doesn't have a resource type "pdos" (did you mean pods?)\n`,
    );
  });

  it("refuses label columns beside custom columns", async () => {
    expect((await cluster.run(getCommand, "pods -L app -o custom-columns=A:.a")).err).toContain(
      "--label-columns option cannot be used with custom-columns=A:.a printer",
    );
  });

  it("impersonates another user, with that user's permissions", async () => {
    const { run, namespace } = await inNamespace();
    const ask = (flags: string): Promise<CommandResult> => run(getCommand, `configmaps ${flags}`);
    const refusal = `cannot list resource "configmaps" in API group "" in the namespace "${namespace}"`;
    expect((await ask("--as=ådal")).err).toContain(`User "ådal" ${refusal}`);
    const deleted = await run(deleteCommand, "configmap a --as=ådal");
    expect(deleted.err).toContain('User "ådal" cannot delete');
    expect(await ask("--as=ada --as-group=system:masters --as-group=dev")).toMatchObject({
      code: 0,
    });
    expect((await ask("--as-group=dev")).err).toBe(
      "error: --as-group and --as-uid: expected --as with a user as well\n",
    );
  });

  it("shows the server's tables", async () => {
    const { run, namespace } = await inNamespace();
    await run(applyCommand, "-f -", { stdin: map("a", { k: "v" }, { labels: { app: "x" } }) });
    const age = (text: string): string => text.replaceAll(/\d+s/g, "0s");
    const get = async (words: string): Promise<string> => age((await run(getCommand, words)).out);
    expect(await get("cm --show-labels -L app")).toBe(
      "NAME   DATA   AGE   APP   LABELS\na      1      0s    x     app=x\n",
    );
    expect(await get("cm,secrets --no-headers")).toBe("configmap/a   1     0s\n");
    expect(await get("configmaps -A -l app=x")).toBe(
      `NAMESPACE   NAME   DATA   AGE\n${namespace.padEnd(12)}a      1      0s\n`,
    );
    expect(await get("cm -l app!=x")).toBe("");
    expect((await run(getCommand, "cm -l app!=x")).err).toBe(
      `No resources found in ${namespace} namespace.\n`,
    );
  });

  it("prints objects in every output format", async () => {
    const { run, namespace } = await inNamespace();
    await cluster.client.create(CONFIG_MAPS, {
      metadata: { namespace, name: "a" },
      data: { k: "v" },
    });
    const get = async (words: string): Promise<string> => (await run(getCommand, words)).out;
    expect(await get("cm a -o name")).toBe("configmap/a\n");
    expect(await get("cm -o jsonpath={.items[*].data.k}")).toBe("v");
    expect(await get("cm a -o=jsonpath={.data}")).toBe('{"k":"v"}');
    expect(await get("cm -o custom-columns=N:.metadata.name,K:.data.k,X:.data.x")).toBe(
      "N     K     X\na     v     <none>\n",
    );
    expect(await get("cm a -o yaml")).toMatch(
      /^apiVersion: v1\ndata:\n {2}k: v\nkind: ConfigMap\nmetadata:\n/,
    );
    expect(JSON.parse(await get("cm -o json"))).toMatchObject({
      kind: "List",
      items: [{ kind: "ConfigMap", metadata: { name: "a" } }],
    });
  });

  it("shows existing objects, and reports missing ones", async () => {
    const { run, namespace } = await inNamespace();
    await cluster.client.create(CONFIG_MAPS, { metadata: { namespace, name: "a" } });
    const { code, out, err } = await run(getCommand, "cm a b --no-headers");
    expect({ code, err }).toEqual({
      code: 1,
      err: 'Error from server (NotFound): configmaps "b" not found\n',
    });
    expect(out).toMatch(/^a /);
    expect(await run(getCommand, "cm b --ignore-not-found")).toEqual({ code: 0, out: "", err: "" });
    expect((await run(getCommand, "foo")).err).toBe(
      'error: the server doesn\'t have a resource type "foo"\n',
    );
    expect((await run(getCommand, "cm -o foo")).err).toMatch(/^error: unable to match a printer/);
  });

  it("--watch prints every change until it is interrupted", async () => {
    const { run, namespace } = await inNamespace();
    const stop = new AbortController();
    await cluster.client.create(CONFIG_MAPS, { metadata: { namespace, name: "a" } });
    let created = false;
    const watching = run(getCommand, "cm --watch -o name", {
      signal: stop.signal,
      onOut: (out) => {
        if (!created) {
          created = true;
          void cluster.client.create(CONFIG_MAPS, { metadata: { namespace, name: "b" } });
        }
        if (out.includes("configmap/b")) stop.abort();
      },
    });
    expect(await watching).toEqual({ code: 130, out: "configmap/a\nconfigmap/b\n", err: "" });
  });
});

describe("sagong delete", () => {
  it("deletes objects by name, selector or file, and waits until they are gone", async () => {
    const { run, namespace } = await inNamespace();
    const names = ["a", "b", "c", "d"];
    const stdin = names.map((name) => map(name, {}, { labels: { app: name } })).join("---\n");
    await run(applyCommand, "-f -", { stdin });
    expect(await run(deleteCommand, "cm a")).toEqual({
      code: 0,
      out: `configmap "a" deleted from ${namespace} namespace\n`,
      err: "",
    });
    expect((await run(deleteCommand, "configmap/b -o name")).out).toBe("configmap/b\n");
    expect((await run(deleteCommand, "cm -l app=c")).out).toContain('"c" deleted');
    const file = await run(deleteCommand, "-f -", { stdin });
    expect(file.code).toBe(1);
    expect(file.out).toBe(`configmap "d" deleted from ${namespace} namespace\n`);
    expect(file.err.split("\n")[0]).toBe(
      'Error from server (NotFound): error when deleting "STDIN": configmaps "a" not found',
    );
    expect((await run(deleteCommand, "cm --all")).out).toBe("No resources found\n");
    expect((await run(deleteCommand, "cm")).err).toBe(
      "error: resource(s) were provided, but no name was specified\n",
    );
  });

  it("times out on an object that finalizers block", async () => {
    const { run, namespace } = await inNamespace();
    const metadata = { namespace, name: "kept", finalizers: ["example.com/hold"] };
    await cluster.client.create(CONFIG_MAPS, { metadata });
    const { code, err } = await run(deleteCommand, "cm kept --timeout=200ms");
    expect({ code, err }).toEqual({
      code: 1,
      err: "error: timed out waiting for the condition on configmaps/kept\n",
    });
    const key = { namespace, name: "kept" };
    await cluster.client.patch(
      CONFIG_MAPS,
      key,
      { metadata: { finalizers: null } },
      { type: "merge" },
    );
  });
});

describe("sagong wait", () => {
  it("waits for creation, values and deletion", async () => {
    const { run, namespace } = await inNamespace();
    const key = { namespace, name: "a" };
    const met = { code: 0, out: "configmap/a condition met\n", err: "" };
    const creating = run(waitCommand, "cm/a --for=create");
    await cluster.client.create(CONFIG_MAPS, { metadata: key });
    expect(await creating).toEqual(met);
    const valued = run(waitCommand, "cm/a --for=jsonpath={.data.k}=v");
    await cluster.client.patch(CONFIG_MAPS, key, { data: { k: "v" } }, { type: "merge" });
    expect(await valued).toEqual(met);
    const deleted = run(waitCommand, "cm/a --for=delete");
    // Deleted after the wait has begun. Otherwise the wait would have nothing to report.
    await cluster.client.delete(CONFIG_MAPS, key);
    expect((await deleted).code).toBe(0);
    expect(await run(waitCommand, "cm/a --for=delete")).toEqual({ code: 0, out: "", err: "" });
  });

  it("reports the unmet condition on a timeout", async () => {
    const { run, namespace } = await inNamespace();
    await cluster.client.create(CONFIG_MAPS, { metadata: { namespace, name: "a" } });
    const error = async (words: string): Promise<string> => (await run(waitCommand, words)).err;
    expect(await error("cm/a --for=jsonpath={.data.k}=v --timeout=100ms")).toBe(
      "error: timed out waiting for the condition on configmaps/a\n",
    );
    expect(await error("cm/a --for=condition=Ready --timeout=0")).toBe(
      "error: condition not met for configmaps/a\n",
    );
    expect(await error("cm/b --for=condition=Ready")).toBe(
      'Error from server (NotFound): configmaps "b" not found\n',
    );
    expect(await error("cm -l a=b --for=condition=Ready")).toBe(
      "error: no matching resources found\n",
    );
  });
});

describe("a deployment from the command line", () => {
  it(
    "is applied, rolled out, scaled, described, rolled back and deleted",
    async () => {
      const { run, namespace } = await inNamespace();
      await run(applyCommand, "-f -", { stdin: deployment("one") });
      const rolled = await run(rolloutCommand, "status deploy/web --timeout=40s");
      expect(rolled).toMatchObject({ code: 0, err: "" });
      expect(rolled.out).toMatch(/deployment "web" successfully rolled out\n$/);

      expect((await run(waitCommand, "deploy/web --for=condition=Available")).out).toBe(
        "deployment.apps/web condition met\n",
      );
      // A pod may be ready before its program has printed anything.
      await vi.waitFor(async () => {
        const prefixed = await run(logsCommand, "-l app=web --prefix");
        expect(prefixed.out.match(/^\[pod\/web-\S+\/web\] one$/gm)).toHaveLength(2);
        expect(prefixed.out.match(/^\[pod\/web-\S+\/web\] hello$/gm)).toHaveLength(2);
      });
      const log = await run(logsCommand, "deploy/web --tail=1");
      expect(log.out).toBe("one\n");
      expect(log.err).toMatch(/^Found 2 pods, using pod\/web-/);

      expect((await run(scaleCommand, "deploy/web --replicas=3 --current-replicas=5")).err).toBe(
        "error: Expected replicas to be 5, was 2\n",
      );
      expect(await run(scaleCommand, "deploy web --replicas=3 --timeout=20s")).toEqual({
        code: 0,
        out: "deployment.apps/web scaled\n",
        err: "",
      });

      await run(applyCommand, "-f -", { stdin: deployment("two", 1) });
      await run(rolloutCommand, "status deploy/web --timeout=40s");
      expect((await run(rolloutCommand, "history deploy/web")).out).toBe(
        "deployment.apps/web \nREVISION  CHANGE-CAUSE\n1         <none>\n2         <none>\n\n",
      );
      expect((await run(rolloutCommand, "history deploy/web --revision=1")).out).toContain(
        "    Image:\tone\n",
      );
      const text = (await run(describeCommand, "deploy web")).out;
      expect(text).toMatch(/^Name: {19}web\nNamespace: {14}test-/);
      expect(text).toMatch(/\nReplicas: +1 desired \| 1 updated \| 1 total \| 1 available/);
      expect(text).toMatch(/\n {4}Image: +two\n/);
      expect(text).toMatch(
        /\n {2}Normal {2}ScalingReplicaSet .* deployment-controller {2}Scaled up/,
      );

      expect((await run(rolloutCommand, "undo deploy/web")).out).toBe(
        "deployment.apps/web rolled back\n",
      );
      const back = await cluster.client.get(DEPLOYMENTS, { namespace, name: "web" });
      expect(back.spec?.template.spec?.containers[0]?.image).toBe("one");

      expect((await run(deleteCommand, "deploy/web --cascade=foreground")).code).toBe(0);
      await run(waitCommand, "pod --all --for=delete");
      expect((await cluster.client.list(PODS, { namespace })).items).toEqual([]);
    },
    LIMIT_MS,
  );

  it("is paused, resumed and restarted only when its state allows the action", async () => {
    const { run, namespace } = await inNamespace();
    await run(applyCommand, "-f -", { stdin: deployment("one", 0) });
    const rollout = async (words: string): Promise<string> => {
      const { out, err } = await run(rolloutCommand, words);
      return out + err;
    };
    expect(await rollout("pause deploy/web")).toBe("deployment.apps/web paused\n");
    expect(await rollout("pause deploy/web")).toBe(
      'error: deployments.apps "web" is already paused\n',
    );
    expect(await rollout("undo deploy/web")).toMatch(
      /^error: you cannot rollback a paused deployment/,
    );
    expect(await rollout("restart deploy/web")).toMatch(/can't restart paused deployment/);
    expect(await rollout("resume deploy/web")).toBe("deployment.apps/web resumed\n");
    expect(await rollout("resume deploy/web")).toBe(
      'error: deployments.apps "web" is not paused\n',
    );
    expect(await rollout("restart deploy/web")).toBe("deployment.apps/web restarted\n");
    const { spec } = await cluster.client.get(DEPLOYMENTS, { namespace, name: "web" });
    expect(spec?.template.metadata?.annotations).toHaveProperty([
      "kubectl.kubernetes.io/restartedAt",
    ]);
    expect(await rollout("sideways deploy/web")).toMatch(/^error: unknown command "sideways"/);
  });
});

it("an unreachable server is reported in one sentence", async () => {
  const path = join(cluster.dir, "away");
  const config = {
    "current-context": "c",
    contexts: [{ name: "c", context: { cluster: "c", user: "u" } }],
    clusters: [{ name: "c", cluster: { server: "https://127.0.0.1:1" } }],
    users: [{ name: "u", user: { token: "t" } }],
  };
  writeFileSync(path, JSON.stringify(config));
  expect(await cluster.run(getCommand, `pods --kubeconfig=${path}`)).toEqual({
    code: 1,
    out: "",
    err: "The connection to the server 127.0.0.1:1 was refused - did you specify the right host or port?\n",
  });
});

it.each([
  ["apply", applyCommand],
  ["get", getCommand],
  ["describe", describeCommand],
  ["delete", deleteCommand],
  ["logs", logsCommand],
  ["scale", scaleCommand],
  ["rollout", rolloutCommand],
  ["wait", waitCommand],
])("sagong %s --help shows usage and examples", async (name, command) => {
  const { code, out } = await cluster.run(command, "--help");
  expect(code).toBe(0);
  expect(out).toContain(`Usage: sagong ${name} `);
  expect(out).toMatch(/Examples:\n {2}\S/);
});
