/** Compares Sagong's commands with kubectl on one API server. `npm run verify -- compare-kubectl` runs more histories. */
import { CONFIG_MAPS } from "@sagong/api";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { TEST_SEED } from "../../../test/support/test-seed.ts";
import { findTool, run } from "../../../test/support/tools.ts";
import { applyCommand } from "../src/objects/apply.ts";
import { createCommand } from "../src/objects/create.ts";
import { deleteCommand } from "../src/objects/delete.ts";
import { diffCommand } from "../src/objects/diff.ts";
import { getCommand } from "../src/objects/get.ts";
import { BATCH_SIZE, runHistories } from "./histories/run-histories.ts";
import { WIDGETS } from "./histories/draw-manifest.ts";
import { type ObjectsCluster, openObjectsServer } from "./objects-cluster.ts";

const HISTORIES = 25;
const kubectl = findTool("kubectl");

it.skipIf(!kubectl)(
  "generated histories give kubectl's objects and exit codes",
  { timeout: 600_000 },
  async () => {
    const seeds = Array.from({ length: HISTORIES }, (_, index) => TEST_SEED * BATCH_SIZE + index);
    const { steps, differences } = await runHistories(kubectl!, seeds);
    expect(differences).toEqual([]);
    // Histories in which each command fails would prove nothing.
    expect(steps.get("apply: exit code 0")).toBeGreaterThan(HISTORIES);
  },
);

let server: ObjectsCluster;
beforeAll(async () => void (server = await openObjectsServer()));
afterAll(() => server.close());

const manifest = (name: string, rest: string): string =>
  `apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: ${name}\n${rest}\n`;

describe("the steps before a request", () => {
  const apply = (stdin: string, flags = "") => server.run(applyCommand, `-f - ${flags}`, { stdin });
  const read = (name: string) => server.client.get(CONFIG_MAPS, { namespace: "default", name });

  it.each([
    ["alone", "--server-side"],
    ["together", "--server-side --atomic"],
  ])("the first server-side apply removes a dropped field: %s", async (name, flags) => {
    await apply(manifest(name, "data: {a: a, old: b}"));
    expect(await apply(manifest(name, "data: {a: a}"), flags)).toMatchObject({ code: 0, err: "" });
    expect((await read(name)).data).toEqual({ a: "a" });
  });

  it("a refused transaction and a dry run leave the old manager its fields", async () => {
    await apply(manifest("kept", "data: {a: a, old: b}"));
    const before = await read("kept");
    const edited = manifest("kept", "data: {a: a}");
    const refused = await apply(`${edited}---\n${manifest("BAD", "")}`, "--server-side --atomic");
    expect(refused.err).toContain("nothing was applied");
    const dry = await apply(edited, "--server-side --dry-run=server");
    expect(dry.err).toContain("only a real apply removes them");
    expect(await read("kept")).toEqual(before);
  });

  it("diff --server-side shows the field that apply would remove", async () => {
    await apply(manifest("shown", "data: {a: a, old: b}"), "--server-side");
    const options = { stdin: manifest("shown", "data: {a: a}"), env: { PATH: "/usr/bin:/bin" } };
    expect((await server.run(diffCommand, "-f - --server-side", options)).out).toContain(
      "-  old: b",
    );
  });

  it("an annotation without a value is the same after each apply", async () => {
    const text = manifest("empty", "  annotations:\n    note:");
    await apply(text);
    expect((await apply(text)).out).toBe("configmap/empty unchanged\n");
    expect((await read("empty")).metadata.annotations?.["note"]).toBe("");
  });

  it("saved output can be created again", async () => {
    await apply(manifest("saved", "data: {a: a}"));
    const { out: stdin } = await server.run(getCommand, "configmap saved -o yaml");
    await server.run(deleteCommand, "configmap saved");
    expect(await server.run(createCommand, "-f -", { stdin })).toMatchObject({ code: 0 });
    expect((await read("saved")).data).toEqual({ a: "a" });
  });

  it("delete goes on after a kind that the server does not know", async () => {
    await apply(manifest("gone", ""));
    const stdin = `{apiVersion: example.com/v1, kind: Old, metadata: {name: a}}\n---\n${manifest("gone", "")}`;
    expect(await server.run(deleteCommand, "-f -", { stdin })).toEqual({
      code: 1,
      out: 'configmap "gone" deleted from default namespace\n',
      err: expect.stringContaining('no matches for kind "Old"') as string,
    });
  });
});

const object = (type: string, rest: string): string => `{${type}, metadata: {name: NAME}, ${rest}}`;
const service = (ports: string): string =>
  object("apiVersion: v1, kind: Service", `spec: {ports: [${ports}]}`);
const secret = (data: string): string => object("apiVersion: v1, kind: Secret", data);
const widget = (size: string): string =>
  object("apiVersion: example.com/v1, kind: Widget", `size: ${size}`);
const TCP = "{name: tcp, port: 53}";
const BROKEN = `a: b: c\n---\n${manifest("NAME", "")}`;

/** The rows of docs/reference/kubectl-differences.md. Each step is a command and its file. */
const DIFFERENCES = [
  {
    name: "ports",
    steps: [
      ["apply", service(TCP)],
      ["apply", service(`${TCP}, {name: udp, port: 53, protocol: UDP}`)],
    ],
    shown: "service -o=jsonpath={.spec.ports[*].name}",
    results: ["tcp", "tcp udp"],
  },
  {
    name: "string-data",
    steps: [
      ["apply", secret("stringData: {a: x, old: x}")],
      ["apply", secret("data: {a: eA==}")],
    ],
    shown: "secret -o=jsonpath={.data.old}",
    results: ["eA==", ""],
  },
  {
    name: "integer",
    steps: [
      ["apply", widget("1")],
      ["apply", widget("1152921504606846977")],
    ],
    shown: "widget -o=jsonpath={.size}",
    results: ["1152921504606847000", "1152921504606846977"],
  },
  {
    name: "finalizers",
    steps: ["a.b/b, a.b/a", "a.b/a, a.b/b"].map((list) => [
      "apply",
      manifest("NAME", `  finalizers: [${list}]`),
    ]),
    shown: "configmap -o=jsonpath={.metadata.finalizers[0]}",
    results: ["a.b/b", "a.b/a"],
  },
  {
    name: "managers",
    steps: [["apply --server-side", manifest("NAME", "  managedFields: [{manager: a}]")]],
    shown: "configmap -o=jsonpath={.kind}",
    results: ["", "ConfigMap"],
  },
  {
    name: "last-finalizer",
    steps: [
      ["apply --server-side", manifest("NAME", "  finalizers: [a.b/a]")],
      ["apply", manifest("NAME", "")],
      ["delete --wait=false", manifest("NAME", "")],
      ["apply --server-side", manifest("NAME", "data: {a: a}")],
    ],
    shown: "configmap -o=jsonpath={.kind}{.data}",
    results: ["ConfigMap", ""],
  },
  {
    name: "broken-apply",
    steps: [["apply", BROKEN]],
    shown: "configmap -o=jsonpath={.kind}",
    results: ["", "ConfigMap"],
  },
  {
    name: "broken-delete",
    steps: [
      ["apply", manifest("NAME", "")],
      ["delete", `${manifest("NAME", "")}---\na: b: c`],
    ],
    shown: "configmap -o=jsonpath={.kind}",
    results: ["", "ConfigMap"],
  },
];

describe.skipIf(!kubectl)("the differences that we keep", () => {
  beforeAll(() => server.run(createCommand, "-f -", { stdin: JSON.stringify(WIDGETS) }));

  it.each(DIFFERENCES)("$name", async ({ name, steps, shown, results }) => {
    for (const [words = "", file = ""] of steps) {
      const [verb = "", ...flags] = `${words} -f - --kubeconfig=${server.kubeconfig}`.split(" ");
      const input = file.replaceAll("NAME", `${name}-kubectl`);
      await run(kubectl!, [verb, ...flags, `--cache-dir=${server.dir}/cache`], { input });
      const stdin = file.replaceAll("NAME", `${name}-sagong`);
      await server.run(verb === "apply" ? applyCommand : deleteCommand, flags, { stdin });
    }
    const show = async (program: string) =>
      (await server.run(getCommand, `${shown} ${name}-${program}`)).out;
    expect([await show("kubectl"), await show("sagong")]).toEqual(results);
  });
});
