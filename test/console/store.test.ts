/**
 * Tests the console's store page in a real browser, with a cluster's store and with an etcd that
 * has users.
 */
import { copyFileSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import type { Browser, Locator, Page } from "playwright-core";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { checkAccessibility } from "./support/check-accessibility.ts";
import { EtcdProcess } from "../support/etcd-process.ts";
import { LocalCluster } from "../support/local-cluster.ts";
import { openBrowser, openConsole, type OpenConsole } from "./support/open-console.ts";
import { findTool, run } from "../support/tools.ts";

const TOOLS = ["chromium", "etcd", "etcdctl"] as const;
const hasTools = TOOLS.every((name) => findTool(name) !== undefined);

describe.skipIf(!hasTools)("the console's store page", () => {
  const cluster = new LocalCluster(7_000, ["--single", "--members=3"]);
  const etcd = new EtcdProcess();
  const folder = mkdtempSync(`${tmpdir()}/sagong-console-store-`);
  const consoles: OpenConsole[] = [];
  let browser: Browser;
  let page: Page;

  beforeAll(async () => {
    [browser] = await Promise.all([openBrowser(), cluster.start()]);
    for (const [key, value] of [
      ["app/settings", '{"id":12345678901234567890}'],
      ["app/name", "web"],
      ["greeting", "hello"],
    ] as const) {
      await put(key, value);
    }
    page = await openStore(cluster.kubeconfig);
  });
  afterAll(async () => {
    await browser?.close();
    for (const one of consoles) await one.close();
    await etcd.stop();
    await cluster.stop();
    rmSync(folder, { recursive: true });
  });

  async function put(key: string, value: string): Promise<void> {
    const { code, stderr } = await cluster.etcdctl(["put", key, value]);
    if (code !== 0) throw new Error(stderr);
  }

  /** Runs etcdctl as the root user of the etcd. */
  async function etcdctl(...args: readonly string[]): Promise<string> {
    const flags = [`--endpoints=${etcd.endpoint}`, "--user=root:secret"];
    const { code, stdout, stderr } = await run(findTool("etcdctl") ?? "", [...flags, ...args]);
    if (code !== 0) throw new Error(stderr);
    return stdout;
  }

  /** Signs in a browser of its own, and goes to the store. */
  async function openStore(kubeconfig: string, flags: readonly string[] = []): Promise<Page> {
    const console = await openConsole(kubeconfig, flags);
    consoles.push(console);
    const tab = await (await browser.newContext()).newPage();
    await tab.goto(console.address);
    await tab.getByRole("link", { name: "Store" }).click();
    return tab;
  }

  async function goTo(hash: string): Promise<void> {
    await page.goto(new URL(`/#/${hash}`, page.url()).href);
  }

  it("shows the members with their leader, and the keys in folders", async () => {
    await page.getByRole("row", { name: /store-3/ }).waitFor();
    const members = await page.locator("tbody tr").allInnerTexts();
    expect(members.map((text) => text.match(/^\S+ \w+/)?.[0])).toEqual([
      expect.stringMatching(/^store-1 (?:leader|follower)$/),
      expect.stringMatching(/^store-2 (?:leader|follower)$/),
      expect.stringMatching(/^store-3 (?:leader|follower)$/),
    ]);
    expect(members.filter((text) => text.includes("leader"))).toHaveLength(1);
    await expect
      .poll(() => page.locator(".keys a").allInnerTexts())
      .toEqual(["/registry/", "app/", "greeting"]);
    await page.getByRole("link", { name: "app/" }).click();
    await expect
      .poll(() => page.locator(".keys a").allInnerTexts())
      .toEqual(["app/name", "app/settings"]);
    await page.getByRole("link", { name: "app/settings" }).click();
    await page.getByText('"id": 12345678901234567890').waitFor();
  });

  it("decodes Kubernetes objects, and allows changes only after Unlock", async () => {
    await goTo("store?key=/registry/configmaps/default/kube-root-ca.crt");
    await page.locator("pre").getByText("kind: ConfigMap").waitFor();
    const remove = page.getByRole("button", { name: "Delete" });
    expect(await remove.isDisabled()).toBe(true);
    await page.getByRole("button", { name: "Unlock" }).click();
    expect(await remove.isDisabled()).toBe(false);
    await page.getByRole("link", { name: "Change the object instead" }).click();
    await page.getByRole("heading", { name: "kube-root-ca.crt" }).waitFor();
  });

  it("shows the values of a secret only on request", async () => {
    await cluster.mustKubectl([
      "create",
      "secret",
      "generic",
      "login",
      "--from-literal=word=sesame",
    ]);
    await goTo("store?key=/registry/secrets/default/login");
    await page.locator("pre").getByText("word: '***'").waitFor();
    await page.getByRole("button", { name: "Show values" }).click();
    await page.locator("pre").getByText(btoa("sesame")).waitFor();
  });

  it("follows the changes of a range", async () => {
    await goTo("store?from=live/");
    await page.getByRole("button", { name: "Follow changes" }).click();
    await page.getByText("no change so far").waitFor();
    await expect
      .poll(async () => {
        await put("live/a", "1"); // The watch begins slightly later than the page says.
        return page.locator(".key-changes").count();
      })
      .toBe(1);
    await page.locator(".key-changes").getByText("live/a").first().waitFor();
    await page.locator(".keys").getByText("live/a").waitFor();
  });

  it("says which flags give access to another cluster's store", async () => {
    copyFileSync(cluster.kubeconfig, `${folder}/kubeconfig`);
    const tab = await openStore(`${folder}/kubeconfig`);
    await tab.getByRole("alert").getByText("with --endpoints").first().waitFor();
  });

  it("connects to an etcd that requires authentication", async () => {
    await etcd.start(findTool("etcd") ?? "", ["--bcrypt-cost=4"]);
    await etcdctl("put", "colour", "blue");
    await etcdctl("user", "add", "root:secret");
    await etcdctl("user", "grant-role", "root", "root");
    await etcdctl("auth", "enable");
    const flags = [`--endpoints=${etcd.endpoint}`];
    const stranger = await openStore(cluster.kubeconfig, flags);
    await stranger.getByRole("alert").getByText("with --user").first().waitFor();
    const tab = await openStore(cluster.kubeconfig, [...flags, "--user=root:secret"]);
    await tab.getByRole("row", { name: /default leader/ }).waitFor();
    await tab.getByRole("link", { name: "colour" }).click();
    await tab.locator("pre").getByText("blue").waitFor();

    const console = await openConsole(undefined, [...flags, "--user=root:secret"]);
    consoles.push(console);
    await tab.goto(console.address);
    await tab.getByRole("link", { name: "colour" }).waitFor();
    expect(await tab.getByRole("link", { name: "Pods" }).count()).toBe(0);
    await checkAccessibility(tab);
  });

  it("creates, edits and deletes keys of an etcd with the keyboard, within the user's role", async () => {
    await etcdctl("role", "add", "team");
    await etcdctl("role", "grant-permission", "team", "--prefix", "readwrite", "team/");
    await etcdctl("role", "grant-permission", "team", "read", "colour");
    await etcdctl("user", "add", "ann:word");
    await etcdctl("user", "grant-role", "ann", "team");
    const value =
      '{"apiVersion":"v1","metadata":{},\r\n"id":12345678901234567890,\r\n"size":1}\r\n';
    const lease = /lease (\w+)/.exec(await etcdctl("lease", "grant", "1000"))?.[1] ?? "";
    await etcdctl("put", `--lease=${lease}`, "team/settings", value);
    const console = await openConsole(undefined, [
      `--endpoints=${etcd.endpoint}`,
      "--user=ann:word",
    ]);
    consoles.push(console);
    const tab = await (await browser.newContext()).newPage();
    await tab.goto(console.address);
    await tab.getByRole("alert").getByText("permission denied").first().waitFor();
    const visit = (query: string) => tab.goto(new URL(`/#/store?${query}`, console.address).href);
    const dialog = tab.getByRole("dialog");
    const editor = tab.getByRole("textbox", { name: "Value" });
    const press = async (name: string, place: Page | Locator = tab): Promise<void> => {
      await place.getByRole("button", { name, exact: true, disabled: false }).press("Enter");
    };
    const read = (key: string): Promise<string> => etcdctl("get", key, "--print-value-only");

    await visit("from=team/");
    await tab.getByRole("link", { name: "team/settings" }).click();
    await tab.getByText('"id": 12345678901234567890').waitFor();
    await press("Edit");
    await editor.fill((await editor.inputValue()).replace('"size":1', '"size":2'));
    await press("Save");
    await press("Replace", dialog);
    await tab.locator("pre").getByText('"size": 2').waitFor();
    expect(await read("team/settings")).toBe(`${value.replace('"size":1', '"size":2')}\n`);
    expect(await etcdctl("lease", "timetolive", "--keys", lease)).toContain("team/settings");

    await visit("create=team/new");
    await editor.fill("first");
    await press("Save");
    await press("Create", dialog);
    await tab.locator("pre").getByText("first").waitFor();
    await press("Delete");
    await dialog.getByText("value: first (gone)").waitFor();
    await etcdctl("put", "team/new", "second");
    await press("Delete", dialog);
    await dialog.getByText("value: second (gone)").waitFor();
    expect(await read("team/new")).toBe("second\n");
    await press("Delete", dialog);
    await tab.getByText("does not exist").waitFor();
    expect(await read("team/new")).toBe("");

    await visit("key=colour");
    await tab.locator("pre").getByText("blue").waitFor();
    await press("Delete");
    await press("Delete", dialog);
    await dialog.getByRole("alert").getByText("permission denied").waitFor();
    expect(await read("colour")).toBe("blue\n");
  });

  it.each(["store", "store?follow=yes", "store?key=greeting", "store?create=a"])(
    "is accessible by screen reader and keyboard at %s",
    async (path) => {
      await goTo(path);
      await page.locator(".keys li, pre, form").first().waitFor();
      await checkAccessibility(page);
    },
  );
});
