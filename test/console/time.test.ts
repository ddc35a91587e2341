/**
 * Tests the console's history features in a browser: the timeline, earlier states and undo.
 */
import type { Browser, Page } from "playwright-core";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { checkAccessibility } from "./support/check-accessibility.ts";
import { LocalCluster } from "../support/local-cluster.ts";
import { openBrowser, openConsole, type OpenConsole } from "./support/open-console.ts";
import { findTool } from "../support/tools.ts";

const NO_BOX = { x: 0, y: 0, width: 0, height: 0 };

interface PodList {
  readonly items: readonly {
    readonly metadata: { readonly name: string };
    readonly status: { readonly containerStatuses?: readonly { readonly restartCount: number }[] };
  }[];
}

const SCRIPT = "[ $MODE = good ] && exec sleep 100000; exit 3";
const WEB = {
  apiVersion: "apps/v1",
  kind: "Deployment",
  metadata: { name: "web" },
  spec: {
    selector: { matchLabels: { app: "web" } },
    template: {
      metadata: { labels: { app: "web" } },
      spec: {
        containers: [
          {
            name: "main",
            image: "none",
            command: ["sh", "-c", SCRIPT],
            env: [{ name: "MODE", value: "good" }],
          },
        ],
      },
    },
  },
};

describe.skipIf(findTool("chromium") === undefined)("history in the console", () => {
  const cluster = new LocalCluster(7_000, ["--single", "--members=1"]);
  const kubectl = cluster.mustKubectl;
  let console: OpenConsole;
  let browser: Browser;
  let page: Page;

  beforeAll(async () => {
    [browser] = await Promise.all([openBrowser(), cluster.start()]);
    await kubectl(["apply", "-f", "-"], JSON.stringify(WEB));
    await kubectl(["rollout", "status", "deployment/web", "--timeout=60s"]);
    console = await openConsole(cluster.kubeconfig);
    page = await (await browser.newContext({ hasTouch: true })).newPage();
    await page.goto(console.address);
    await page.getByText(/^kubernetes-admin at/).waitFor();
  });
  afterAll(async () => {
    await browser?.close();
    await console?.close();
    await cluster.stop();
  });

  /** Keeps the moment in the address, as the page's links do. */
  async function visit(path: string): Promise<void> {
    const moment = /@[^/]+\//.exec(page.url())?.[0] ?? "";
    await page.goto(new URL(`/#/${moment}${path}`, console.address).href);
  }

  it("shows changes, warnings and restarts, and groups events that are close in time", async () => {
    await kubectl(["scale", "deployment/web", "--replicas=2"]);
    await kubectl(["set", "env", "deployment/web", "MODE=bad"]);
    await visit("timeline?namespace=default&hours=1");
    const group = page.getByRole("button", { name: /changes, \d warnings?, \d+ restarts? from/ });
    await group.click();
    await page.getByText("restarted: exit code 3").first().waitFor();
    await page
      .getByText(/BackOff.*: Back-off restarting failed container main/)
      .first()
      .waitFor();
    await page.getByText(/changed by kubernetes-admin \(kubectl-set\)/).click();
    await page.getByText(/MODE.*good → bad/).waitFor();
    await checkAccessibility(page);
  });

  it("draws the timeline for its width before the browser reports a size", async () => {
    await visit("pods");
    await page.locator(".timeline").waitFor({ state: "detached" });
    await page.evaluate("ResizeObserver.prototype.observe = () => {}");
    await visit("timeline?namespace=default");
    await page.locator(".lane").first().waitFor();
    const labels = await page.locator(".axis span").count();
    await page.reload();
    await page.locator(".timeline").waitFor();
    expect(labels).toBeGreaterThan(1);
  });

  it("says why a pod was failing, even after the pod was replaced", async () => {
    const found = await kubectl(["get", "pods", "-l", "app=web", "-o", "json"]);
    const pods = JSON.parse(found) as PodList;
    const failing = pods.items.find(({ status }) => status.containerStatuses?.[0]?.restartCount);
    await kubectl(["set", "env", "deployment/web", "MODE=good"]);
    await kubectl(["rollout", "status", "deployment/web", "--timeout=60s"]);
    await visit("pods");
    await page.locator(".timeline").waitFor({ state: "detached" });
    await visit("timeline?namespace=default");
    const link = page.getByRole("link", { name: "web", exact: true });
    const row = page.locator(".timeline > ul > li").filter({ has: link });
    const marks = row.locator(".lane").getByRole("button", { name: /change/ });
    await marks.last().click();
    const change = row.locator("details").last();
    await change.evaluate((element) => element.setAttribute("open", ""));
    await change.getByText(/bad → good/).waitFor();
    await change.getByRole("button", { name: "Show the cluster before it" }).click();
    await page.locator(".time-control.past").waitFor();
    await visit(`pods/default/${failing?.metadata.name}`);
    const state = page.getByRole("region", { name: "State" });
    await state.getByText("exit code 3").first().waitFor();
    await page.getByRole("button", { name: "Back to now" }).click();
    await state.waitFor({ state: "detached" });
  });

  it("goes back in time with the mouse, by touch and with the keyboard", async () => {
    await page.setViewportSize({ width: 390, height: 900 });
    await visit("deployments.apps/default/web");
    await page.getByRole("button", { name: "Go back in time" }).click();
    const slider = page.getByRole("slider", { name: "Time to show" });
    await expect.poll(() => slider.isEnabled()).toBe(true);
    const position = async (): Promise<number> => Number(await slider.inputValue());
    const { x, y, width, height } = (await slider.boundingBox()) ?? NO_BOX;
    const [right, middle, left] = [0.98, 0.5, 0.2].map((share) => x + share * width);
    const line = y + height / 2;

    await page.mouse.move(right ?? 0, line);
    await page.mouse.down();
    await page.mouse.move(middle ?? 0, line, { steps: 5 });
    await page.mouse.up();
    await page.locator(".time-control.past").waitFor();
    const byMouse = await position();
    expect(byMouse).toBeLessThan(0);

    const inspector = await page.context().newCDPSession(page);
    const touch = (type: "touchStart" | "touchMove" | "touchEnd", at?: number): Promise<unknown> =>
      inspector.send("Input.dispatchTouchEvent", {
        type,
        touchPoints: at === undefined ? [] : [{ x: at, y: line }],
      });
    await touch("touchStart", middle);
    await touch("touchMove", left);
    await touch("touchEnd");
    await expect.poll(position).toBeLessThan(byMouse);
    const byTouch = await position();

    await slider.press("PageUp");
    await expect.poll(position).toBeGreaterThan(byTouch);
    await page.locator(".time-control.past").waitFor();
    expect(await page.getByRole("button", { name: "Edit" }).count()).toBe(0);
    await slider.press("End");
    await page.getByRole("button", { name: "Edit" }).waitFor();
    await page.getByRole("button", { name: "Back to now" }).click();
  });

  it("zooms the timeline by dragging and with buttons, and undoes an incident", async () => {
    await page.setViewportSize({ width: 1_440, height: 900 });
    await kubectl(["create", "namespace", "shop"]);
    await kubectl(["create", "configmap", "mistake", "-n", "shop"]);
    await visit("timeline?namespace=shop");
    await page.getByRole("link", { name: "mistake" }).waitFor();
    const { x, y, width } = (await page.locator(".lane").first().boundingBox()) ?? NO_BOX;
    await page.mouse.move(x + 5, y + 2);
    await page.mouse.down();
    await page.mouse.move(x + width / 4, y + 2, { steps: 3 });
    await page.mouse.up();
    await page.getByText("no changes in this period").waitFor();
    await page.getByRole("button", { name: "Reset" }).press("Enter");
    await page.getByRole("button", { name: "Zoom out" }).press("Enter");
    expect(page.url()).toMatch(/from=\d+&to=\d+/);

    await page.getByRole("button", { name: "Undo everything since…" }).click();
    const dialog = page.getByRole("dialog");
    await dialog.getByText("namespace/shop: everything in this namespace").waitFor();
    await checkAccessibility(page);
    await dialog.getByRole("button", { name: "Undo", exact: true }).click();
    await dialog.getByRole("button", { name: "Done" }).click();
    expect(await kubectl(["get", "configmaps", "-n", "shop", "-o", "name"])).toBe(
      "configmap/kube-root-ca.crt\n",
    );
  });

  it("leaves out an object of one namespace, and lists the deletions of a service account", async () => {
    const robot = ["--as=system:serviceaccount:default:robot", "--as-group=system:masters"];
    for (const namespace of ["left", "right"]) {
      await kubectl(["create", "namespace", namespace]);
      await kubectl(["create", "configmap", "twin", "-n", namespace]);
      await kubectl(["delete", "configmap", "twin", "-n", namespace, ...robot]);
    }
    await visit("");
    const deleted = page.getByRole("region", { name: "Deleted" });
    await deleted
      .getByText(/twin in right was deleted by system:serviceaccount:default:robot/)
      .waitFor();
    await visit("timeline");
    await page.getByRole("button", { name: "Undo everything since…" }).click();
    const dialog = page.getByRole("dialog");
    await dialog.getByRole("combobox").selectOption("system:serviceaccount:default:robot");
    await dialog.getByRole("button", { name: "Leave out left/configmap/twin" }).click();
    await dialog.getByRole("button", { name: "Undo", exact: true }).click();
    await dialog.getByRole("button", { name: "Done" }).click();
    const twins = ["get", "configmaps", "-A", "--field-selector=metadata.name=twin"];
    expect(await kubectl([...twins, "-o", "jsonpath={..namespace}"])).toBe("right");
  });

  it("says before an undo that data is lost, or that the namespace is gone", async () => {
    const spec = { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Mi" } } };
    const claim = { apiVersion: "v1", kind: "PersistentVolumeClaim", metadata: { name: "data" } };
    const manifest = JSON.stringify({ ...claim, spec: { ...spec, volumeName: "disk" } });
    await kubectl(["create", "-n", "left", "-f", "-"], manifest);
    await kubectl(["create", "-n", "left", "service", "clusterip", "door", "--tcp=80"]);
    await kubectl(["delete", "namespace", "left"]);
    const dialog = page.getByRole("dialog");
    for (const [path, text] of [
      ["services/left/door", 'namespaces "left" not found'],
      ["namespaces/-/left", "the claim gets another volume, without the former data"],
    ] as const) {
      await visit(path);
      await page.getByRole("heading", { name: path.split("/")[2] ?? "", exact: true }).waitFor();
      await page.getByRole("button", { name: "Bring it back…" }).click();
      await dialog.getByText(text).waitFor();
      await dialog.getByRole("button", { name: "Cancel" }).click();
    }
  });

  it("shows the whole console at an earlier time, and then returns to the present", async () => {
    await page.setViewportSize({ width: 1_440, height: 900 });
    await kubectl(["create", "configmap", "later"]);
    await visit("configmaps?namespace=default");
    const later = page.getByRole("link", { name: "later" });
    await later.waitFor();
    await visit("timeline?namespace=default");
    const row = page.getByRole("listitem").filter({ has: later });
    await row.getByRole("button", { name: /^created by/ }).click();
    await row.getByRole("button", { name: "Show the cluster before it" }).click();
    const slider = page.getByRole("slider", { name: "Time to show" });
    await slider.waitFor();
    expect(await page.getByRole("button", { name: /Undo/ }).count()).toBe(0);
    await page.getByRole("link", { name: "Config maps" }).click();
    await page.reload();
    await page.getByRole("link", { name: "kube-root-ca.crt" }).waitFor();
    expect(await later.count()).toBe(0);
    await visit("deployments.apps/default/web");
    await page.getByText("deployment/web").first().waitFor();
    await kubectl(["label", "deployment/web", "added=afterwards"]);
    await page.getByRole("tab", { name: "Changes" }).click();
    await page.getByText(/bad → good/).waitFor();
    expect(await page.getByText("afterwards").count()).toBe(0);
    expect(await page.getByRole("button", { name: /Edit|Undo/ }).count()).toBe(0);
    await slider.press("End");
    await page.getByRole("button", { name: "Edit" }).waitFor();
    await visit("configmaps?namespace=default");
    await later.waitFor();
  });

  it("asks before typed text is lost, and keeps it when its object or key is deleted", async () => {
    await cluster.sagong(["kv", `--endpoints=${cluster.endpoints[0]}`, "put", "draft", "1"]);
    const edits = [
      {
        path: "configmaps/default/later",
        field: "YAML of the object",
        remove: ["delete", "configmap", "later"],
      },
      {
        path: "store?key=draft",
        field: "Value",
        remove: ["kv", `--endpoints=${cluster.endpoints[0]}`, "del", "draft"],
      },
    ];
    for (const { path, field, remove } of edits) {
      await visit(path);
      await page.getByRole("button", { name: "Edit" }).click();
      const editor = page.getByRole("textbox", { name: field });
      await editor.fill("typed");
      const asked = page.waitForEvent("dialog").then((question) => question.dismiss());
      await page.getByRole("link", { name: "Overview" }).click();
      await asked;
      await page.waitForURL((url) => url.hash.includes(path));
      await cluster.sagong(remove);
      await page.getByText(/was deleted/).waitFor();
      expect(await (field === "Value" ? editor.inputValue() : editor.innerText())).toBe("typed");
      page.once("dialog", (question) => void question.accept());
      await page.getByRole("link", { name: "Overview" }).click();
      await page.getByRole("region", { name: "Deleted" }).getByText("later").waitFor();
    }
  });

  it("shows a deletion on the open overview, with its namespace", async () => {
    await kubectl(["create", "secret", "generic", "brief", "--namespace=shop"]);
    const change = page.locator(".latest-change").filter({ hasText: "secret/brief" });
    await change.getByText("in shop").waitFor();
    await kubectl(["delete", "secret", "brief", "--namespace=shop"]);
    await page.getByRole("region", { name: "Deleted" }).getByText("brief").waitFor();
  });
});
