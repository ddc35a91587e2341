/**
 * Tests the console's store page in a real browser, with a cluster's store and with an etcd that
 * has users.
 */
import { copyFileSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import type { Browser, Page } from "playwright-core";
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

  it("edits and deletes a key with the keyboard, without overwriting another client's changes", async () => {
    await goTo("store?key=app/name");
    await page.getByRole("button", { name: "Edit" }).press("Enter");
    const editor = page.getByRole("textbox", { name: "Value" });
    await editor.fill("shop");
    await put("app/name", "changed by another");
    const confirm = async (action: string): Promise<void> => {
      await page.getByRole("dialog").getByRole("button", { name: action }).waitFor();
      await page.keyboard.press("Enter"); // The dialog has the focus.
    };
    await page.getByRole("button", { name: "Save" }).press("Enter");
    await confirm("Replace");
    await page.getByRole("alert").getByText("changed or deleted in the meantime").waitFor();
    await page.getByRole("button", { name: "Cancel" }).press("Enter");
    await page.getByText("changed by another").waitFor();

    await page.getByRole("button", { name: "Edit" }).press("Enter");
    await editor.fill("shop");
    await page.getByRole("button", { name: "Save" }).press("Enter");
    await confirm("Replace");
    await page.locator("pre").getByText("shop").waitFor();
    await page.getByRole("button", { name: "Delete" }).press("Enter");
    await confirm("Delete");
    await page.getByText("does not exist").waitFor();
    expect((await cluster.etcdctl(["get", "app/name"])).stdout).toBe("");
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
    const etcdctl = (...args: readonly string[]) =>
      run(findTool("etcdctl") ?? "", [`--endpoints=${etcd.endpoint}`, ...args], {
        env: { ETCDCTL_API: "3" },
      });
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

  it.each(["store", "store?follow=yes", "store?key=greeting", "store?create=a"])(
    "is accessible by screen reader and keyboard at %s",
    async (path) => {
      await goTo(path);
      await page.locator(".keys li, pre, form").first().waitFor();
      await checkAccessibility(page);
    },
  );
});
