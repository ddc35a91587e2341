/** Tests the web console in a real browser, the way a user of `sagong console` sees it. */
import type { Browser, BrowserContext, Page } from "playwright-core";
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from "vitest";
import { checkAccessibility } from "./support/check-accessibility.ts";
import { LocalCluster } from "../support/local-cluster.ts";
import { openBrowser, openConsole, type OpenConsole } from "./support/open-console.ts";
import { findTool } from "../support/tools.ts";

const MARKUP = "<img src=x onerror=document.title='taken'>";
const pod = (name: string, command: readonly string[], more = {}): object => ({
  apiVersion: "v1",
  kind: "Pod",
  metadata: { name, labels: { app: name }, annotations: { note: MARKUP } },
  spec: { containers: [{ name: "main", image: MARKUP, command, ...more }] },
});
const OBJECTS = [
  pod("web-1", ["sh", "-c", `echo "${MARKUP}"; exec sleep 1000`]),
  pod("web-2", ["sleep", "1000"]),
  pod("large", ["sleep", "1000"], { resources: { requests: { cpu: "9000" } } }),
  pod("waiting", ["sleep", "1000"], { resources: { requests: { cpu: "9000" } } }),
  ...["strange", "strange-again"].map((name) => ({
    apiVersion: "v1",
    kind: "Event",
    metadata: { name },
    involvedObject: { kind: "Pod", name: "web-1", namespace: "default" },
    type: "Warning",
    reason: "Strange",
    message: MARKUP,
  })),
];

describe.skipIf(findTool("chromium") === undefined)("sagong console", () => {
  const cluster = new LocalCluster(7_000, ["--single", "--members=1"]);
  const kubectl = cluster.mustKubectl;
  let console: OpenConsole;
  let browser: Browser;
  /** Browser that has opened the printed address. */
  let context: BrowserContext;

  beforeAll(async () => {
    await cluster.start();
    await kubectl(
      ["apply", "-f", "-"],
      JSON.stringify({ apiVersion: "v1", kind: "List", items: OBJECTS }),
    );
    [console, browser] = await Promise.all([openConsole(cluster.kubeconfig), openBrowser()]);
    context = await browser.newContext();
    const page = await context.newPage();
    await page.goto(console.address);
    await page.getByText(/^kubernetes-admin at/).waitFor();
  });
  afterAll(async () => {
    await browser?.close();
    await console?.close();
    await cluster.stop();
  });

  /**
   * Opens a tab in the signed-in browser. The tab is closed after the test, because an open tab
   * keeps following all changes.
   */
  async function openPage(path: string): Promise<Page> {
    const page = await context.newPage();
    onTestFinished(() => page.close());
    await page.goto(new URL(`/#/${path}`, console.address).href);
    await page.getByText(/^kubernetes-admin at/).waitFor();
    return page;
  }

  it("the printed URL signs in only one browser, including all its tabs", async () => {
    expect(new URL(context.pages()[0]?.url() ?? "").hash).toBe("#/");
    expect(await context.cookies()).toEqual([]);
    const tab = await openPage("");
    await tab.reload();
    await tab.getByText(/^kubernetes-admin at/).waitFor();

    const stranger = await (await browser.newContext()).newPage();
    onTestFinished(() => stranger.context().close());
    await stranger.goto(console.address);
    await stranger.getByRole("alert").getByText("already used").waitFor();
    expect(await stranger.getByText(/^kubernetes-admin at/).count()).toBe(0);
  });

  it("finds, filters and sorts objects, and follows their changes", async () => {
    const page = await openPage("pods");
    const names = page.locator("tbody th a");
    await expect.poll(() => names.allInnerTexts()).toEqual(["large", "waiting", "web-1", "web-2"]);
    await page.keyboard.press("/");
    await page.keyboard.type("app=web-1");
    await expect.poll(() => names.allInnerTexts()).toEqual(["web-1"]);
    await page.keyboard.press("Control+a");
    await page.keyboard.press("Delete");
    await page.getByRole("button", { name: /Unhealthy/ }).click();
    await expect.poll(() => names.allInnerTexts()).toEqual(["large", "waiting"]);
    await page.getByRole("button", { name: /Unhealthy/ }).click();
    await page.getByRole("button", { name: "Name", exact: true }).click();
    await page.getByRole("button", { name: "Name", exact: true }).click();
    await expect.poll(() => names.allInnerTexts()).toEqual(["web-2", "web-1", "waiting", "large"]);
    await kubectl(["delete", "pod", "large"]);
    await expect.poll(() => names.allInnerTexts()).toEqual(["web-2", "web-1", "waiting"]);
    await names.first().focus();
    await page.keyboard.press("ArrowDown");
    await expect.poll(() => page.evaluate("document.activeElement.innerText")).toBe("web-1");
  });

  it("finds objects, kinds and actions with Ctrl-K", async () => {
    const page = await openPage("secrets");
    const search = async (text: string): Promise<void> => {
      await page.keyboard.press("Control+k");
      await page.getByRole("dialog", { name: "Search" }).waitFor();
      await page.keyboard.type(`${text}\n`);
    };
    await search("web-2");
    await page.waitForURL(/#\/pods\/default\/web-2$/);
    await search("cron");
    await page.getByText("No cron jobs in the cluster").waitFor();
    await search("logs of web-1");
    await page.getByRole("log").getByText(MARKUP).waitFor();
    // People press Enter only after they have seen the result.
    await page.keyboard.press("Control+k");
    await page.getByRole("combobox", { name: "Search objects and actions" }).fill("cordon node");
    await page.getByRole("option", { name: /node-1/, selected: true }).waitFor();
    await page.getByText("Still reading names").waitFor({ state: "detached" });
    await page.keyboard.press("Enter");
    await page.getByRole("dialog", { name: /^Cordon.*node-1/ }).waitFor();
    await page.keyboard.press("Escape");
    expect(await kubectl(["get", "nodes"])).not.toContain("SchedulingDisabled");
  });

  it("deletes the rows that were selected by mouse and keyboard, and no others", async () => {
    const items = ["a", "b", "c", "d", "e"].map((name) => ({
      apiVersion: "v1",
      kind: "ConfigMap",
      metadata: { name: `row-${name}` },
    }));
    await kubectl(["create", "-f", "-"], JSON.stringify({ apiVersion: "v1", kind: "List", items }));
    const page = await openPage("configmaps?search=row-");
    const bar = page.getByRole("group", { name: "Selected objects" });
    await page.getByRole("checkbox", { name: "Select row-e" }).click();
    await bar.getByText("1 selected").waitFor();
    await page.getByRole("searchbox").fill("row- default");
    await bar.waitFor({ state: "hidden" });
    await page.getByRole("checkbox", { name: "Select row-a" }).click();
    await page.getByRole("checkbox", { name: "Select row-c" }).click({ modifiers: ["Shift"] });
    await page.keyboard.press("Shift+ArrowDown");
    await bar.getByText("4 selected").waitFor();
    await page.getByRole("link", { name: "row-b" }).press("Space");
    await bar.getByRole("button", { name: "Delete" }).click();
    await page.getByRole("dialog").getByRole("button", { name: "Delete" }).click();
    await expect.poll(() => page.locator("tbody th a").allInnerTexts()).toEqual(["row-b", "row-e"]);
    await bar.waitFor({ state: "hidden" });
  });

  it("selects a range of a long table, and forgets a row that leaves the filter", async () => {
    const items = Array.from({ length: 200 }, (_, index) => ({
      apiVersion: "v1",
      kind: "ConfigMap",
      metadata: { name: `long-${index}`, labels: { app: "long" } },
    }));
    await kubectl(["create", "-f", "-"], JSON.stringify({ apiVersion: "v1", kind: "List", items }));
    const page = await openPage("configmaps?search=app%3Dlong");
    const bar = page.getByRole("group", { name: "Selected objects" });
    await page.getByRole("checkbox", { name: "Select long-0" }).click();
    await page.locator(".table").evaluate((table) => table.scrollTo(0, 145 * 36));
    await page.getByRole("checkbox", { name: "Select long-149" }).click({ modifiers: ["Shift"] });
    await bar.getByText("150 selected").waitFor();
    await kubectl(["label", "configmap/long-1", "app=kept", "--overwrite"]);
    await bar.getByText("149 selected").waitFor();
    await bar.getByRole("button", { name: "Delete" }).click();
    await page.getByRole("dialog").getByRole("button", { name: "Delete" }).click();
    await page.getByRole("button", { name: "Done" }).click();
    const left = await kubectl(["get", "configmaps", "-l", "app", "-o", "name"]);
    expect(left.trim().split("\n")).toHaveLength(51);
    expect(left).toContain("configmap/long-1\n");
  });

  it("shows repeated events as one row that links to its object, and markup as plain text", async () => {
    const page = await openPage("events");
    const row = page.getByRole("row", { name: /Strange ×2/ });
    await row.getByText(MARKUP).waitFor();
    expect(await row.getByRole("link").getAttribute("href")).toBe("#/pods/default/web-1");
    expect(await page.locator("img").count()).toBe(0);
    await expect.poll(() => page.title()).toBe("Events · Sagong");
  });

  it("explains why a pod is not running, and previews an edit before it is saved", async () => {
    const page = await openPage("pods/default/web-2");
    await page.getByText("pod/web-2").first().waitFor();
    await page.goto(new URL("/#/pods/default/waiting", console.address).href);
    await page
      .getByText("is cordoned")
      .or(page.getByText("does not have enough cpu"))
      .first()
      .waitFor();
    await page.getByRole("button", { name: "Edit" }).click();
    const editor = page.getByRole("textbox", { name: "YAML of the object" });
    await editor.waitFor();
    await page.keyboard.press("Control+Home");
    await page.keyboard.type("# a comment changes nothing\n");
    await page.getByRole("button", { name: "Show what would change" }).click();
    await page.getByText("No change").waitFor();
    await page.keyboard.press("Escape");
    await editor.fill(
      `apiVersion: v1\nkind: Pod\nmetadata:\n  name: other\n  namespace: default\n`,
    );
    await page.getByRole("button", { name: "Show what would change" }).click();
    await page.getByRole("alert").getByText("name must stay").waitFor();
  });

  it("shows the logs of a pod, and opens a shell in it", async () => {
    const page = await openPage("pods/default/web-1?tab=logs");
    await page.getByRole("log").getByText(MARKUP).waitFor();
    await page.getByRole("tab", { name: "Logs" }).press("End");
    await page.getByRole("button", { name: "Open a shell" }).click();
    await page.getByRole("textbox", { name: "Terminal input" }).waitFor();
    await page.keyboard.type("echo $((6*7))\n");
    await page.locator(".xterm-accessibility-tree").getByText("42", { exact: true }).waitFor();
  });

  it("says what draining a node would do, and changes nothing", async () => {
    const page = await openPage("nodes/-/node-1");
    await page.getByRole("button", { name: "Drain" }).click();
    await page.getByText("pod/web-2: 0 new pods, 1 deleted").waitFor();
    await page.getByRole("button", { name: "Cancel" }).click();
    await page.getByRole("row", { name: /web-2/ }).waitFor();
  });

  it.each(["pods", "timeline", "pods/default/web-1", "nodes/-/node-1"])(
    "is accessible by screen reader and keyboard at %s",
    async (path) => {
      const page = await openPage(path);
      await page.locator("tbody th a, .timeline, .causes li").first().waitFor();
      await checkAccessibility(page);
    },
  );
});
