/** The YAML editor of the web console in a browser: explanations and suggestions from the schema. */
import type { Browser, Locator, Page } from "playwright-core";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { checkAccessibility } from "./support/check-accessibility.ts";
import { LocalCluster } from "../support/local-cluster.ts";
import { openBrowser, openConsole, type OpenConsole } from "./support/open-console.ts";
import { findTool } from "../support/tools.ts";

const GROUP = "shop.example";
const ORDERS = {
  apiVersion: "apiextensions.k8s.io/v1",
  kind: "CustomResourceDefinition",
  metadata: { name: `orders.${GROUP}` },
  spec: {
    group: GROUP,
    scope: "Namespaced",
    names: { plural: "orders", singular: "order", kind: "Order" },
    versions: [
      {
        name: "v1",
        served: true,
        storage: true,
        schema: {
          openAPIV3Schema: {
            type: "object",
            properties: {
              spec: {
                type: "object",
                properties: {
                  size: {
                    type: "string",
                    enum: ["small", "large"],
                    description: "Size of the parcel. It decides the price.",
                  },
                  isGift: { type: "boolean" },
                },
              },
            },
          },
        },
      },
    ],
  },
};
const ORDER = {
  apiVersion: `${GROUP}/v1`,
  kind: "Order",
  metadata: { name: "first" },
  spec: { isGift: true },
};
const WEB = {
  apiVersion: "apps/v1",
  kind: "Deployment",
  metadata: { name: "web" },
  spec: {
    replicas: 0,
    selector: { matchLabels: { app: "web" } },
    template: {
      metadata: { labels: { app: "web" } },
      spec: {
        containers: [
          { name: "main", image: "none" },
          { name: "side", image: "none" },
        ],
      },
    },
  },
};

describe.skipIf(findTool("chromium") === undefined)("the console's YAML editor", () => {
  const cluster = new LocalCluster(7_000, ["--single", "--members=1"]);
  const kubectl = cluster.mustKubectl;
  let console: OpenConsole;
  let browser: Browser;
  let page: Page;
  let editor: Locator;
  let note: Locator;

  beforeAll(async () => {
    [browser] = await Promise.all([openBrowser(), cluster.start()]);
    await kubectl(["apply", "-f", "-"], JSON.stringify(WEB));
    console = await openConsole(cluster.kubeconfig);
    page = await (await browser.newContext()).newPage();
    page.on("dialog", (question) => void question.accept()); // Tests leave typed text behind.
    await page.goto(console.address);
    await page.getByText(/^kubernetes-admin at/).waitFor();
    editor = page.getByRole("textbox", { name: "YAML of the object" });
    note = page.getByRole("region", { name: "Field at the cursor" });
  });
  afterAll(async () => {
    await browser?.close();
    await console?.close();
    await cluster.stop();
  });

  async function edit(path: string, yaml: string): Promise<void> {
    await page.goto(new URL(`/#/${path}`, console.address).href);
    await page.getByRole("button", { name: "Edit" }).click();
    await editor.fill(yaml);
    await page.keyboard.press("Control+End");
  }

  const click = (name: string): Promise<void> =>
    page.getByRole("button", { name, exact: true }).last().click();

  it("creates a definition together with its first object", async () => {
    await page.goto(new URL("/#/configmaps", console.address).href);
    await page.getByRole("button", { name: /^Create/ }).click();
    await editor.fill([ORDERS, ORDER].map((one) => JSON.stringify(one)).join("\n---\n"));
    for (const name of ["Show the plan", "Apply", "Done"]) await click(name);
    expect(await kubectl(["get", "orders", "-o", "name"])).toBe(`order.${GROUP}/first\n`);
  });

  it("names a misspelled field, and saves a new order", async () => {
    const web = JSON.parse(await kubectl(["get", "deployment/web", "-o", "json"]));
    await edit(
      "deployments.apps/default/web",
      JSON.stringify({ ...web, spec: { ...web.spec, replica: 2 } }),
    );
    await click("Show what would change");
    await page.getByRole("alert").getByText('unknown field "spec.replica"').waitFor();
    await page.keyboard.press("Escape");
    web.spec.template.spec.containers.reverse();
    await editor.fill(JSON.stringify(web));
    await click("Show what would change");
    await page.getByText("containers (order)").waitFor();
    await checkAccessibility(page);
    await click("Save");
    await editor.waitFor({ state: "detached" });
    const names = "jsonpath={.spec.template.spec.containers[*].name}";
    expect(await kubectl(["get", "deployment/web", "-o", names])).toBe("side main");
  });

  it("shows and edits the values of a secret only on request", async () => {
    await kubectl(["create", "secret", "generic", "login", "--from-literal=word=sesame"]);
    await page.goto(new URL("/#/secrets/default/login", console.address).href);
    await page.getByRole("img", { name: "Hidden" }).waitFor();
    await page.getByRole("tab", { name: "YAML" }).click();
    await page.getByText("word: '***'").waitFor();
    expect(await page.content()).not.toMatch(new RegExp(`sesame|${btoa("sesame")}`));
    await page.getByRole("tab", { name: "Summary" }).click();
    await page.getByRole("button", { name: "Show values" }).click();
    await page.getByText("sesame").waitFor();
    await page.context().grantPermissions(["clipboard-read", "clipboard-write"]);
    await page.getByRole("button", { name: "Copy word" }).click();
    await expect.poll(() => page.evaluate("navigator.clipboard.readText()")).toBe("sesame");
    await page.getByRole("button", { name: "Hide values" }).click();
    await page.getByRole("img", { name: "Hidden" }).waitFor();
    await page.getByRole("button", { name: "Edit" }).click();
    expect(await editor.innerText()).toContain(`word: ${btoa("sesame")}`);
  });

  it("explains the field at the cursor, and completes fields that are missing", async () => {
    await edit(
      "deployments.apps/default/web",
      "spec:\n  template:\n    spec:\n      containers:\n      - name: main\n        image: none",
    );
    await note.getByText("spec.template.spec.containers[].image").waitFor();
    await page.keyboard.press("Enter");
    await note.getByText("[]Container").waitFor();
    await page.keyboard.press("Control+Space");
    await page.getByRole("option", { name: /^livenessProbe/ }).waitFor();
    const names = await page.locator(".cm-completionLabel").allInnerTexts();
    expect(names).toContain("env");
    expect(names).not.toContain("image");
    await checkAccessibility(page);
    const list = page.getByRole("listbox", { name: "Completions" });
    await page.keyboard.press("Tab");
    await expect.poll(() => list.evaluate((element) => element.matches(":focus"))).toBe(true);
    const second = page.getByRole("option").nth(1);
    await page.keyboard.press("ArrowDown");
    await expect.poll(() => second.getAttribute("aria-selected")).toBe("true");
    // A click on the old list has no effect while the new list is being built.
    await page.keyboard.press("Escape");
    await list.waitFor({ state: "detached" });
    await page.keyboard.type("imagePull");
    await page.getByRole("option", { name: /^imagePullPolicy.*string/ }).click();
    await expect.poll(() => editor.innerText()).toMatch(/\n {8}imagePullPolicy: $/);
  });

  it("knows the fields and values of custom types", async () => {
    await edit(`orders.${GROUP}/default/first`, "spec:\n  isGift: true");
    await page.keyboard.press("Enter");
    await page.keyboard.type("si");
    await page.getByRole("option", { name: /Size of the parcel\.$/ }).click();
    await page.getByRole("option", { name: "large" }).click();
    await expect.poll(() => editor.innerText()).toMatch(/\n {2}size: large$/);
    await note.getByText("Allowed: small, large").waitFor();
    await note.getByText("It decides the price.").waitFor();
  });
});
