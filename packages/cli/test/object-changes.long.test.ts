/**
 * Commands that create or change objects, from arguments or in an editor. Also commands that
 * preview changes.
 */
import { readFileSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { CONFIG_MAPS, DEPLOYMENTS } from "@sagong/api";
import { afterAll, beforeAll, describe, expect, it, vi } from "vitest";
import { annotateCommand } from "../src/objects/annotate.ts";
import { applyCommand } from "../src/objects/apply.ts";
import { createCommand } from "../src/objects/create.ts";
import { diffCommand } from "../src/objects/diff.ts";
import { editCommand } from "../src/objects/edit.ts";
import { explainCommand } from "../src/objects/explain.ts";
import { labelCommand } from "../src/objects/label.ts";
import { topCommand } from "../src/objects/top.ts";
import {
  type CommandsInNamespace,
  namespaceFactory,
  type ObjectsCluster,
  openObjectsCluster,
} from "./objects-cluster.ts";

const LIMIT_MS = 60_000;

let cluster: ObjectsCluster;
let inNamespace: () => Promise<CommandsInNamespace>;
beforeAll(async () => {
  cluster = await openObjectsCluster();
  inNamespace = namespaceFactory(cluster);
}, LIMIT_MS);
afterAll(() => cluster.close(), LIMIT_MS);

/** A namespace with the config map `a`, which has the label `x=1`. */
async function withConfigMap(): Promise<CommandsInNamespace> {
  const place = await inNamespace();
  const metadata = { name: "a", namespace: place.namespace, labels: { x: "1" } };
  await cluster.client.create(CONFIG_MAPS, { metadata, data: { k: "1" } });
  return place;
}

const successWith = (out: string): object => ({ code: 0, out, err: "" });
const failureWith = (err: string): object => ({ code: 1, out: "", err: `${err}\n` });

describe("sagong label", () => {
  it("sets and removes labels, and overwrites only on request", async () => {
    const { run } = await withConfigMap();
    const label = (words: string): Promise<unknown> => run(labelCommand, words);
    expect(await label("cm a y=2")).toEqual(successWith("configmap/a labeled\n"));
    expect(await label("cm a y=2")).toEqual(successWith("configmap/a not labeled\n"));
    expect(await label("cm a y=3")).toEqual(
      failureWith("error: 'y' already has a value (2), and --overwrite is false"),
    );
    expect(await label("cm/a y=3 --overwrite --dry-run=server")).toEqual(
      successWith("configmap/a labeled (server dry run)\n"),
    );
    expect(await label("cm a x- z-")).toEqual({
      code: 0,
      out: "configmap/a unlabeled\n",
      err: 'label "z" not found.\n',
    });
    expect(await label("cm a --list")).toEqual(successWith("y=2\n"));
    expect(await label("cm -l y=2 m=1")).toEqual(successWith("configmap/a labeled\n"));
    expect(await label("cm a y=3 --overwrite --resource-version=1")).toMatchObject({ code: 1 });
  });

  it.each([
    ["cm a", "error: at least one label update is required"],
    ["cm a x=1 b", "error: all resources must be specified before label changes: b"],
    ["cm none x=1", 'Error from server (NotFound): configmaps "none" not found'],
  ])("refuses %j", async (words, sentence) => {
    const { run } = await withConfigMap();
    expect(await run(labelCommand, words)).toEqual(failureWith(sentence));
  });
});

describe("sagong annotate", () => {
  it("keeps spaces and quotes in values", async () => {
    const { run, namespace } = await withConfigMap();
    const note = 'see "the wiki" = here';
    expect(await run(annotateCommand, ["cm", "a", `note=${note}`])).toEqual(
      successWith("configmap/a annotated\n"),
    );
    const { metadata } = await cluster.client.get(CONFIG_MAPS, { namespace, name: "a" });
    expect(metadata.annotations).toEqual({ note });
  });
});

describe("sagong explain", () => {
  it("shows a field's type, description and subfields", async () => {
    const { out } = await cluster.run(explainCommand, "pod.spec.containers.resources");
    expect(out.split("\n").slice(0, 4)).toEqual([
      "KIND:       Pod",
      "VERSION:    v1",
      "",
      "FIELD: resources <ResourceRequirements>",
    ]);
    expect(out).toContain("\n  limits\t<map[string]string>\n    Maximum amount of each resource");
  });

  it("shows all fields recursively", async () => {
    const { out } = await cluster.run(explainCommand, "deployments.apps.spec --recursive");
    expect(out).toContain("\n  selector\t<LabelSelector> -required-\n    matchExpressions\t");
  });

  it.each([
    ["pod.spec.foo", 'error: field "foo" does not exist'],
    ["foo", `error: the server doesn't have a resource type "foo"`],
    ["pod --api-version=v9", 'error: couldn\'t find resource for "v9, Resource=pods"'],
  ])("reports an error for %j", async (words, sentence) => {
    expect(await cluster.run(explainCommand, words)).toEqual(failureWith(sentence));
  });
});

describe("sagong top", () => {
  it("shows the usage of nodes relative to their resources", async () => {
    const expectNodeMetrics = async (): Promise<void> =>
      expect((await cluster.run(topCommand, "nodes --no-headers")).out).toMatch(
        /^node-1 +\d+m +\d+% +\d+Mi +\d+%\n$/,
      );
    await vi.waitFor(expectNodeMetrics);
  });

  it("rejects types other than nodes and pods", async () => {
    expect(await cluster.run(topCommand, "services")).toEqual(
      failureWith('error: expected nodes or pods, found "services"'),
    );
  });
});

describe("sagong diff", () => {
  const manifest = (value: string): string =>
    JSON.stringify({
      apiVersion: "v1",
      kind: "ConfigMap",
      metadata: { name: "d" },
      data: { k: value },
    });

  it("shows what apply would change, and changes nothing", async () => {
    const { run } = await inNamespace();
    await run(applyCommand, "-f -", { stdin: manifest("1") });
    expect(await run(diffCommand, "-f -", { stdin: manifest("1") })).toEqual(successWith(""));
    const changed = await run(diffCommand, "-f -", { stdin: manifest("2") });
    expect(changed).toMatchObject({ code: 1, err: "" });
    expect(changed.out.split("\n").filter((line) => /^[-+] /.test(line))).toEqual([
      '-  k: "1"',
      '+  k: "2"',
    ]);
    expect(await run(diffCommand, "-f -", { stdin: manifest("1") })).toEqual(successWith(""));
  });

  it("shows that secrets differ without revealing their values", async () => {
    const { run } = await inNamespace();
    const secret = (value: string): string =>
      JSON.stringify({
        apiVersion: "v1",
        kind: "Secret",
        metadata: { name: "s" },
        stringData: { k: value },
      });
    await run(applyCommand, "-f -", { stdin: secret("one") });
    const { out } = await run(diffCommand, "-f -", { stdin: secret("two") });
    expect(out).toContain("k: '*** (before)'");
    expect(out).not.toMatch(/b25l|dHdv/);
  });

  it("exits with a code above 1 if it cannot compare", async () => {
    const { run } = await inNamespace();
    const env = { KUBECTL_EXTERNAL_DIFF: "no-such-program" };
    expect(await run(diffCommand, "-f -", { stdin: manifest("1"), env })).toEqual({
      code: 2,
      out: "",
      err: 'error: failed to run "no-such-program": executable file not found in $PATH\n',
    });
    expect(await run(diffCommand, "-f none.yaml")).toMatchObject({ code: 2 });
  });
});

describe("sagong edit", () => {
  /** An editor that is a script. `$1` is the file. */
  function scriptEditor(name: string, script: string): { readonly EDITOR: string } {
    const file = join(cluster.dir, name);
    writeFileSync(file, script);
    return { EDITOR: `sh ${file}` };
  }

  it("sends changed fields, and removes deleted ones", async () => {
    const { run, namespace } = await withConfigMap();
    const env = scriptEditor("change", `sed -i -e 's/  k: "1"/  z: "2"/' "$1"`);
    expect(await run(editCommand, "cm a", { env })).toEqual(successWith("configmap/a edited\n"));
    const { data } = await cluster.client.get(CONFIG_MAPS, { namespace, name: "a" });
    expect(data).toEqual({ z: "2" });
  });

  it("does nothing if the file is unchanged or empty", async () => {
    const { run } = await withConfigMap();
    expect(await run(editCommand, "cm/a", { env: { EDITOR: "true" } })).toEqual({
      code: 0,
      out: "",
      err: "Edit cancelled, no changes made.\n",
    });
    const env = scriptEditor("empty", ': > "$1"');
    expect(await run(editCommand, "cm/a", { env })).toMatchObject({
      err: "Edit cancelled, saved file was empty.\n",
    });
  });

  it("reopens the editor with the server's error, and saves a copy if the error persists", async () => {
    const { run } = await withConfigMap();
    const seen = join(cluster.dir, "seen");
    const env = scriptEditor("bad", `cp "$1" ${seen}; sed -i -e 's/^  k: "1"/  "a b": "1"/' "$1"`);
    const { code, err } = await run(editCommand, "cm a", { env });
    expect(code).toBe(1);
    const [, copy = ""] = /^A copy of your changes has been stored to "(.*)"\n/.exec(err) ?? [];
    expect(err.split("\n")[1]).toBe("error: Edit cancelled, no valid changes were saved.");
    expect(readFileSync(copy, "utf8")).toContain('  "a b": "1"');
    rmSync(dirname(copy), { recursive: true });
  });

  it("advises quotes for an unquoted yes, as the first and a later apply do", async () => {
    const { run } = await withConfigMap();
    const advice = (name: string) =>
      `ConfigMap "${name}" is invalid: data.k is the boolean true, expected text: put the value in quotes`;
    const seen = join(cluster.dir, "unquoted");
    const script = `if grep invalid "$1" > ${seen}; then : > "$1"; else sed -i 's/k: "1"/k: yes/' "$1"; fi`;
    await run(editCommand, "cm a", { env: scriptEditor("yes", script) });
    expect(readFileSync(seen, "utf8")).toContain(advice("a"));
    for (const name of ["a", "new"]) {
      const stdin = `apiVersion: v1\nkind: ConfigMap\nmetadata: {name: ${name}}\ndata: {k: yes}`;
      expect((await run(applyCommand, "-f -", { stdin })).err).toContain(advice(name));
    }
  });

  it("says which editor failed", async () => {
    const { run } = await withConfigMap();
    expect(await run(editCommand, "cm a", { env: { EDITOR: "false" } })).toEqual(
      failureWith('error: there was a problem with the editor "false": exit status 1'),
    );
  });
});

describe("sagong create", () => {
  it("creates objects from arguments", async () => {
    const { run, namespace } = await inNamespace();
    const words =
      "deployment web --image=node:20 --replicas=0 --port=80 -- node server.js --port=80";
    expect(await run(createCommand, words)).toEqual(successWith("deployment.apps/web created\n"));
    const { spec } = await cluster.client.get(DEPLOYMENTS, { namespace, name: "web" });
    expect(spec?.template.spec?.containers).toMatchObject([
      { name: "node", image: "node:20", command: ["node", "server.js", "--port=80"] },
    ]);
    expect(await run(createCommand, words)).toEqual(
      failureWith('Error from server (AlreadyExists): deployments.apps "web" already exists'),
    );
  });

  it("stores binary data separately from text", async () => {
    const { run } = await inNamespace();
    const file = join(cluster.dir, "bytes");
    writeFileSync(file, Uint8Array.of(0xff, 0xfe));
    const words = `cm c --from-literal=a=1,2 --from-file=${file} --dry-run=client -o json`;
    const { out } = await run(createCommand, words);
    expect(JSON.parse(out)).toMatchObject({ data: { a: "1,2" }, binaryData: { bytes: "//4=" } });
  });

  it("creates a job from a cron job", async () => {
    const { run } = await inNamespace();
    await run(createCommand, [
      "cronjob",
      "c",
      "--image=none",
      "--schedule=0 3 * * *",
      "--",
      "true",
    ]);
    expect(await run(createCommand, "job now --from=cronjob/c")).toEqual(
      successWith("job.batch/now created\n"),
    );
    expect(await run(createCommand, "job now --from=cronjob")).toEqual(
      failureWith("error: expected TYPE/NAME, found cronjob"),
    );
  });

  it("accepts manifests, and reports each object that already exists", async () => {
    const { run } = await inNamespace();
    const map = (name: string): string =>
      JSON.stringify({ apiVersion: "v1", kind: "ConfigMap", metadata: { name } });
    expect(await run(createCommand, "-f -", { stdin: map("a") })).toEqual(
      successWith("configmap/a created\n"),
    );
    expect(await run(createCommand, "-f -", { stdin: `${map("a")}\n---\n${map("b")}` })).toEqual({
      code: 1,
      out: "configmap/b created\n",
      err: 'Error from server (AlreadyExists): configmaps "a" already exists\n',
    });
  });

  it.each([
    ["thing x", 'error: cannot create "thing" from flags'],
    ["deployment", "error: exactly one NAME is required, got 0"],
    ["deployment d", 'error: required flag(s) "image" not set'],
    ["cm c --from-literal=a", "error: invalid literal source a, expected key=value"],
    ["service clusterip s --tcp=x", "error: invalid port x: expected PORT or PORT:TARGET"],
  ])("reports an error for %j", async (words, sentence) => {
    const { code, err } = await cluster.run(createCommand, words);
    expect(err).toContain(sentence);
    expect(code).toBe(1);
  });
});
