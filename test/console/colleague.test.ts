/**
 * For every action of the console, a colleague changes something between the preview and the
 * confirmation. The colleague's change must stand, and no field may change that was not shown.
 */
import { readFileSync, writeFileSync } from "node:fs";
import type { KubeObject } from "@sagong/api";
import { ApiCalls, discover, type ObjectSession, type ResourceMap } from "@sagong/client/objects";
import { loadKubeconfig, RestConnection } from "@sagong/client/rest";
import { INTENT_KINDS } from "@sagong/console";
import type { Browser, Page } from "playwright-core";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { withPrecondition } from "../../packages/console/src/server/actions/guard-writes.ts";
import { LocalCluster } from "../support/local-cluster.ts";
import { findTool } from "../support/tools.ts";
import { type Case, CASES, type Scene } from "./support/colleague-cases.ts";
import { openBrowser, openConsole, type OpenConsole } from "./support/open-console.ts";

/** Each value by the name of its object and its path. */
type Fields = ReadonlyMap<string, string>;

const TYPES = "configmaps secrets deployments cronjobs jobs rolebindings pods nodes".split(" ");
/** The server and its controllers write these fields. */
const NOT_OF_USERS =
  /^(?:status|managedFields|resourceVersion|generation|taints|.*\/revision|.*last-applied.*)$/;

it("has a case for every action", () => {
  expect(new Set(CASES.map(({ kind }) => kind))).toEqual(new Set(INTENT_KINDS));
});

describe.skipIf(!findTool("chromium"))("a colleague between preview and confirmation", () => {
  const cluster = new LocalCluster(7_000, ["--single", "--members=1"]);
  let console: OpenConsole;
  let browser: Browser;
  let page: Page;
  let connection: RestConnection;
  let calls: ApiCalls;
  let resources: ResourceMap;

  beforeAll(async () => {
    [browser] = await Promise.all([openBrowser(), cluster.start()]);
    const readFile = (file: string): string => readFileSync(file, "utf8");
    connection = new RestConnection(loadKubeconfig({ path: cluster.kubeconfig, readFile }));
    calls = new ApiCalls(connection, { onWarning: () => {}, signal: new AbortController().signal });
    resources = await discover(calls);
    console = await openConsole(cluster.kubeconfig);
    page = await (await browser.newContext()).newPage();
    page.on("dialog", (question) => void question.accept()); // A refused case leaves typed text.
    await page.goto(console.address);
    await page.getByText(/^kubernetes-admin at/).waitFor();
  });
  afterAll(async () => {
    connection?.close();
    await browser?.close();
    await console?.close();
    await cluster.stop();
  });

  /** Each case has a name of its own, which its namespace, its node and its key share. */
  function sceneOf(name: string): Omit<Scene, "early"> {
    const as = (user: string) => (words: string, input?: object) =>
      cluster.mustKubectl(
        [`--as=${user}`, "--as-group=system:masters", `--namespace=${name}`, ...words.split(" ")],
        JSON.stringify(input),
      );
    return {
      name,
      page,
      ann: as("ann"),
      bob: as("bob"),
      put: async (value) => expect((await cluster.etcdctl(["put", name, value])).code).toBe(0),
      visit: (path) => page.goto(new URL(`/#/${path}`, console.address).href),
    };
  }

  async function readFields(name: string, { kind }: Case): Promise<Fields> {
    if (kind.endsWith("Key")) {
      const { stdout } = await cluster.etcdctl(["get", name, "--print-value-only"]);
      return new Map(stdout ? [[`${name} value`, stdout.trim()]] : []);
    }
    const lists = await Promise.all(
      TYPES.map((type) =>
        type === "nodes"
          ? calls.list(resources.find(type), { fieldSelector: `metadata.name=${name}` })
          : calls.list(resources.find(type), { namespace: name }),
      ),
    );
    const own = lists
      .flatMap(({ items }) => items)
      .filter(({ metadata }) => metadata.name !== "kube-root-ca.crt");
    return new Map(own.flatMap((one) => flatten(`${one.metadata.name} `, one)));
  }

  it.each(CASES.map((one, index) => ({ ...one, name: `case-${index}` })))(
    "$kind: $title",
    async ({ name, ...one }) => {
      const theirs: string[] = [];
      /** Records the fields that the colleague changes. Returns all fields afterwards. */
      const asColleague = async (change: () => Promise<unknown>): Promise<Fields> => {
        const first = await readFields(name, one);
        await change();
        const then = await readFields(name, one);
        expect(then).not.toEqual(first);
        theirs.push(...differences(first, then));
        return then;
      };
      const scene: Scene = {
        ...sceneOf(name),
        early: async (words) => void (await asColleague(() => scene.bob(words))),
      };
      const dialog = page.getByRole("dialog");
      const button = dialog.locator(".dialog-foot button").last();
      if (await dialog.isVisible()) await page.keyboard.press("Escape");
      const namespace = { apiVersion: "v1", kind: "Namespace", metadata: { name } };
      for (const object of [namespace, ...(one.objects?.(name) ?? [])] as readonly KubeObject[]) {
        const resource = resources.find(object.kind ?? "");
        const metadata = { ...object.metadata, ...(resource.namespaced && { namespace: name }) };
        await calls.create(resource, { ...object, metadata });
      }
      const [previewed] = await Promise.all([
        page.waitForRequest("**/call/preview"),
        one.open(scene),
      ]);
      expect(previewed.postDataJSON().kind).toBe(one.kind);
      await button.click({ trial: true });
      const shown = await dialog.getByRole("list", { name: "Steps" }).innerText();

      const before = await asColleague(() => one.meddle(scene));
      await Promise.all([page.waitForResponse("**/call/confirm"), button.click()]);
      const after = await readFields(name, one);

      const ours = differences(before, after);
      expect(ours.filter((field) => theirs.includes(field))).toEqual([]);
      expect(ours.filter((field) => !isShown(field, shown, { before, after }))).toEqual([]);
      const isRefused = one.result === "refused";
      for (const line of isRefused ? [] : one.result) expect(linesOf(after)).toMatch(line);
      expect(ours.length === 0).toBe(isRefused);
      if (isRefused) await dialog.getByRole("alert").first().waitFor();
      if (one.says) await dialog.getByText(one.says).first().waitFor();
      if (!one.overwritten) return;
      expect(await button.isDisabled()).toBe(true);
      await dialog.getByRole("checkbox", { name: "Overwrite these later changes" }).click();
      await button.click();
      await dialog.waitFor({ state: "hidden" });
      expect(linesOf(await readFields(name, one))).toMatch(one.overwritten);
    },
  );

  it("lets sagong edit keep a colleague's other field, and refuse the same one", async () => {
    const { ann } = sceneOf("default");
    await ann("create configmap typed --from-literal=a=old");
    const script = `${cluster.dataDir}/editor.sh`;
    const edit = (theirs: string, mine: string) => {
      const patch = `${findTool("kubectl")} patch configmap/typed -p '{"data":{${theirs}}}'`;
      writeFileSync(script, `${patch}; sed -i 's/^  a: .*/  a: ${mine}/' "$1"`);
      const env = { KUBE_EDITOR: `sh ${script}`, TMPDIR: cluster.dataDir };
      return cluster.sagong(["edit", "configmap/typed"], { env });
    };
    expect((await edit('"b":"bob"', "first")).code).toBe(0);
    expect((await edit('"a":"bob"', "second")).stderr).toContain("no valid changes were saved");
    expect(await ann("get configmap/typed -o jsonpath={.data}")).toBe('{"a":"bob","b":"bob"}');
  });

  it("refuses a write after a change that comes too late for the second plan", async () => {
    const { ann, bob } = sceneOf("default");
    await ann("create deployment late --image=none --replicas=0");
    const [resource, key] = [resources.find("deployments"), { namespace: "default", name: "late" }];
    const plan = async (): Promise<ApiCalls> => {
      const target = { resource, key, current: await calls.get(resource, key) };
      return withPrecondition({ calls } as ObjectSession, target).calls;
    };
    const scale = {
      type: "merge",
      subresource: "scale",
      patch: { spec: { replicas: 0 } },
    } as const;
    const stale = await plan();
    await bob("label deployment/late colleague=bob");
    await expect(stale.patch(resource, key, scale)).rejects.toThrow("changed it since the preview");
    await expect(stale.delete(resource, key, {})).rejects.toThrow("changed it since the preview");
    const fresh = await plan();
    await bob('patch deployment/late --subresource=status -p {"status":{"collisionCount":7}}');
    await fresh.delete(resource, key, {});
    expect(await ann("get deployments -o name")).toBe("");
  });
});

/** Items with a name are known by it, and other items by their position. */
function flatten(path: string, value: unknown): readonly (readonly [string, string])[] {
  if (typeof value !== "object" || value === null) return [[path, String(value)]];
  return Object.entries(value)
    .filter(([key]) => !NOT_OF_USERS.test(key))
    .flatMap(([key, inner]) =>
      flatten(`${path}.${(Array.isArray(value) && inner.name) || key}`, inner),
    );
}

function linesOf(fields: Fields): string {
  return [...fields].map(([field, value]) => `${field}=${value}`).join("\n");
}

function differences(a: Fields, b: Fields): readonly string[] {
  return [...new Set([...a.keys(), ...b.keys()])].filter((key) => a.get(key) !== b.get(key));
}

/** Whether the preview names the object's creation or deletion, or the field with both values. */
function isShown(
  field: string,
  shown: string,
  { before, after }: Record<"before" | "after", Fields>,
): boolean {
  const [name = "", path = ""] = field.split(" ");
  const uid = `${name} .metadata.uid`;
  if (before.has(uid) !== after.has(uid))
    return new RegExp(`${after.has(uid) ? "Create" : "Delete"}\\s+\\S+/${name}\\b`).test(shown);
  if (shown.includes(`secret/${name}`)) return shown.includes(`${path.slice(1)}: changed`);
  const parts = [name, path.split(".").at(-1), before.get(field), after.get(field)];
  return parts.every((part = "") => shown.includes(part));
}
