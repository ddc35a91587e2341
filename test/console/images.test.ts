/** Logs, a terminal and ports in the console, for containers that runc runs from an image. */
import { mkdtempSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { removeTreeSync } from "@sagong/base/real";
import { missingForImages, writeShellRoot } from "@sagong/node/testing";
import type { Browser, Page } from "playwright-core";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { LocalCluster } from "../support/local-cluster.ts";
import { findTool } from "../support/tools.ts";
import { openBrowser, openConsole, type OpenConsole } from "./support/open-console.ts";

const IMAGE = "console.invalid/shell:1";
const SERVE = `printf '\\033[31mred alert\\033[0m\\n'; exec httpd -f -p 8080 -h /home/web`;
const FOLLOW = "touch /tmp/lines; seq 100; exec tail -f /tmp/lines";
const container = (name: string, script: string): object => ({
  name,
  image: IMAGE,
  imagePullPolicy: "Never",
  command: ["sh", "-c", script],
  ports: name === "main" ? [{ containerPort: 8080 }] : [],
});
const WEB = {
  apiVersion: "apps/v1",
  kind: "Deployment",
  metadata: { name: "web" },
  spec: {
    selector: { matchLabels: { app: "web" } },
    template: {
      metadata: { labels: { app: "web" } },
      spec: {
        terminationGracePeriodSeconds: 0,
        containers: [container("main", SERVE), container("side", FOLLOW)],
      },
    },
  },
};

const missing = findTool("chromium") ? missingForImages(process.env) : "needs chromium";
const title = `images in the console${missing === undefined ? "" : ` (skipped: ${missing})`}`;

describe.skipIf(missing !== undefined)(title, () => {
  const folder = mkdtempSync(`${tmpdir()}/sagong-console-image-`);
  const cluster = new LocalCluster(7_000, ["--single", "--members=1", "--container-runtime=oci"]);
  let console: OpenConsole;
  let browser: Browser;
  let page: Page;

  beforeAll(async () => {
    writeShellRoot(folder);
    writeFileSync(`${folder}/home/web/index.html`, "hello from the image");
    writeFileSync(`${folder}/home/web/favicon.ico`, "");
    const built = await cluster.sagong(["image", "build-from-folder", folder, IMAGE]);
    if (built.code !== 0) throw new Error(built.stderr);
    [browser] = await Promise.all([openBrowser(), cluster.start()]);
    await cluster.mustKubectl(["apply", "-f", "-"], JSON.stringify(WEB));
    await cluster.mustKubectl(["rollout", "status", "deployment/web", "--timeout=90s"]);
    console = await openConsole(cluster.kubeconfig);
    page = await (await browser.newContext()).newPage();
    await page.goto(console.address);
    await page.getByRole("link", { name: "Deployments", exact: true }).click();
    await page.getByRole("link", { name: "web", exact: true }).click();
  });
  afterAll(async () => {
    await browser?.close();
    await console?.close();
    await cluster.interrupt();
    await cluster.sagong(["image", "rm", IMAGE]);
    await cluster.stop();
    removeTreeSync(folder);
  });

  it("opens one forward for a double click, and closes it", async () => {
    const opened = page.waitForEvent("popup");
    await page.getByRole("button", { name: "Open 8080" }).dblclick();
    const tab = await opened;
    await tab.getByText("hello from the image").waitFor();
    await page.getByRole("button", { name: "Close 8080" }).click();
    await page.getByRole("link", { name: tab.url() }).waitFor({ state: "detached" });
    for (const one of page.context().pages().slice(1)) {
      await expect(fetch(one.url())).rejects.toThrow("fetch failed");
      await one.close();
    }
  });

  it("opens a shell in the image's file system", async () => {
    await page.getByRole("tab", { name: "Terminal" }).click();
    await page.getByRole("button", { name: "Open a shell in side" }).click();
    await page.locator("textarea:focus").waitFor();
    await page.keyboard.type("cat /home/web/index.html\n");
    await page.locator(".xterm-accessibility-tree").getByText("hello from the image").waitFor();
    await page.getByRole("button", { name: "End this shell" }).click();
  });

  it("shows logs with their containers and without colour codes", async () => {
    await page.getByRole("tab", { name: "Logs" }).click();
    await page.getByText("101 lines, following").waitFor();
    await page.getByRole("searchbox").fill("alert");
    await expect.poll(() => page.getByRole("log").innerText()).toMatch(/^\S+ \w+\/main red alert$/);
    await page.getByRole("searchbox").fill("");
  });

  it("keeps the lines still while the user reads above the end", async () => {
    const log = page.getByRole("log");
    await log.getByText(/side 100$/).waitFor();
    await log.press("Home");
    await page.getByText("101 lines", { exact: true }).waitFor();
    const write = "seq 101 12000 >> /tmp/lines";
    await cluster.mustKubectl(["exec", "deployment/web", "-c", "side", "--", "sh", "-c", write]);
    const showNew = page.getByRole("button", { name: "Show new lines" });
    await showNew.waitFor();
    await log.getByText(/side 1$/).waitFor();
    await showNew.click();
    await log.getByText(/side 12000$/).waitFor();
  });
});
