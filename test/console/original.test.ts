/** Tests the console in a browser on kube-apiserver, which stores no history. */
import type { Browser } from "playwright-core";
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from "vitest";
import {
  hasOriginalCluster,
  type OriginalCluster,
  startOriginalCluster,
} from "../support/original-cluster.ts";
import { findTool } from "../support/tools.ts";
import { deployment, env } from "../why/support/manifests.ts";
import { Site } from "../why/support/site.ts";
import { isUnschedulable } from "../why/support/symptoms.ts";
import { checkAccessibility } from "./support/check-accessibility.ts";
import { openBrowser, openConsole } from "./support/open-console.ts";

const NEEDS_HISTORY = /Undo|Go back in time|Show the cluster before/;

describe.skipIf(!findTool("chromium") || !hasOriginalCluster())(
  "the console on kube-apiserver",
  () => {
    let cluster: OriginalCluster;
    let browser: Browser;

    beforeAll(async () => {
      cluster = await startOriginalCluster();
      browser = await openBrowser();
      const site = new Site(cluster.client, { namespace: "shop", folder: "", isHealthy: false });
      await site.open();
      for (const [index, mode] of ["good", "bad"].entries()) {
        await site.apply(deployment("web", { container: env({ MODE: mode }) }));
        await site.until("the version has a pod", async () => (await site.pods()).length > index);
      }
      await site.until("there is a warning", () => isUnschedulable(site));
    });
    afterAll(async () => {
      await browser?.close();
      await cluster?.stop();
    });

    it.for(["an administrator", "a user"])(
      "shows changes to %s, and offers no undo",
      async (who) => {
        const isUser = who === "a user";
        const console = await openConsole(
          isUser ? await cluster.addUser("shop") : cluster.kubeconfig,
        );
        const page = await (await browser.newContext()).newPage();
        onTestFinished(async () => {
          await page.close();
          await console.close();
        });
        const visit = (path: string) => page.goto(new URL(`/#/${path}`, console.address).href);
        const expectChange = async (): Promise<void> => {
          await page
            .getByText(/MODE.*good → bad/)
            .first()
            .waitFor({ state: "attached" });
          expect(await page.getByRole("alert").allInnerTexts()).toEqual([]);
          expect(await page.locator("button", { hasText: NEEDS_HISTORY }).count()).toBe(0);
        };
        await page.goto(console.address);
        await page.getByRole("heading", { name: "Latest changes" }).waitFor();
        expect(await page.getByRole("article", { name: "deployment/web" }).count()).toBe(1);
        await expectChange();

        await visit("timeline?namespace=shop&hours=24");
        await page.getByText("This API server stores no history").waitFor();
        await page.getByRole("button", { name: /changes, \d warnings?/ }).click();
        await page.getByText("FailedScheduling").first().waitFor();
        await expectChange();
        await checkAccessibility(page);

        await visit("deployments.apps/shop/web?tab=changes");
        await page.getByRole("heading", { name: "Changes" }).waitFor();
        await expectChange();

        if (!isUser) return;
        await visit("timeline");
        await page.getByText("Not checked: the deployments: forbidden").waitFor();
      },
    );

    it("marks a page as old while the API server is frozen, and recovers", async () => {
      const console = await openConsole(cluster.kubeconfig);
      const page = await (await browser.newContext()).newPage();
      onTestFinished(async () => {
        await page.close();
        await console.close();
      });
      await page.goto(console.address);
      await page.getByRole("link", { name: "Deployments", exact: true }).click();
      await page.getByText("live", { exact: true }).waitFor();
      process.kill(cluster.apiServerPid, "SIGSTOP");
      try {
        await page.getByText(/^Old since/).waitFor();
      } finally {
        process.kill(cluster.apiServerPid, "SIGCONT");
      }
      await page.getByText("live", { exact: true }).waitFor();
    });
  },
);
