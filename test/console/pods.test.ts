/** Ports, terminals and actions in the web console, in a real browser. */
import { once } from "node:events";
import { type IncomingMessage, request as httpRequest } from "node:http";
import { type AddressInfo, connect, createServer, type Socket } from "node:net";
import type { Browser, Locator, Page } from "playwright-core";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { checkAccessibility } from "./support/check-accessibility.ts";
import { chooseAction } from "./support/choose-action.ts";
import { LocalCluster } from "../support/local-cluster.ts";
import { openBrowser, openConsole, type OpenConsole } from "./support/open-console.ts";
import { findTool } from "../support/tools.ts";

const SERVER =
  "require('http').createServer((_, answer) => answer.end('hello')).listen(8080, process.env.IP)";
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
            command: ["node", "-e", SERVER],
            env: [{ name: "IP", valueFrom: { fieldRef: { fieldPath: "status.podIP" } } }],
            ports: [{ containerPort: 8080, name: "http" }],
            readinessProbe: { httpGet: { port: 8080 }, periodSeconds: 1 },
          },
          { name: "side", image: "none", command: ["sleep", "100000"] },
        ],
      },
    },
  },
};
const SERVICE = {
  apiVersion: "v1",
  kind: "Service",
  metadata: { name: "web" },
  spec: { selector: { app: "web" }, ports: [{ port: 80, targetPort: "http" }] },
};

/** A pod that does not end when it is told to. */
const STUBBORN = {
  apiVersion: "v1",
  kind: "Pod",
  metadata: { name: "stubborn" },
  spec: {
    terminationGracePeriodSeconds: 3600,
    containers: [
      {
        name: "main",
        image: "none",
        command: ["sh", "-c", "trap '' TERM; while :; do sleep 1; done"],
      },
    ],
  },
};

const REPORT = {
  restartPolicy: "Never",
  containers: [{ name: "main", image: "none", command: ["true"] }],
};
const pathTo = (name: string): object => ({
  path: `/${name}`,
  pathType: "Prefix",
  backend: { service: { name, port: { number: 80 } } },
});
/** The objects that a test creates in the console. */
const CREATED = [
  {
    apiVersion: "batch/v1",
    kind: "CronJob",
    metadata: { name: "report" },
    spec: { schedule: "0 0 29 2 *", jobTemplate: { spec: { template: { spec: REPORT } } } },
  },
  {
    apiVersion: "networking.k8s.io/v1",
    kind: "Ingress",
    metadata: { name: "door" },
    spec: { rules: [{ http: { paths: [pathTo("web"), pathTo("nowhere")] } }] },
  },
  {
    apiVersion: "policy/v1",
    kind: "PodDisruptionBudget",
    metadata: { name: "web" },
    spec: { minAvailable: 1, selector: { matchLabels: { app: "web" } } },
  },
];

describe.skipIf(findTool("chromium") === undefined)("pods in the console", () => {
  const cluster = new LocalCluster(7_000, ["--single", "--members=1"]);
  const kubectl = cluster.mustKubectl;
  let console: OpenConsole;
  let browser: Browser;
  let page: Page;

  beforeAll(async () => {
    [browser] = await Promise.all([openBrowser(), cluster.start()]);
    const list = { apiVersion: "v1", kind: "List", items: [WEB, SERVICE] };
    await kubectl(["apply", "-f", "-"], JSON.stringify(list));
    await kubectl(["rollout", "status", "deployment/web", "--timeout=60s"]);
    console = await openConsole(cluster.kubeconfig);
    page = await (await browser.newContext()).newPage();
    await page.goto(console.address);
    await page.getByText(/^kubernetes-admin at/).waitFor();
  });
  afterAll(async () => {
    await browser?.close();
    await console?.close();
    await cluster.stop();
  });

  async function goTo(path: string): Promise<void> {
    await page.goto(new URL(`/#/${path}`, console.address).href);
  }

  async function openPort(name: string): Promise<string> {
    const opened = page.waitForEvent("popup");
    await page.getByRole("button", { name }).press("Enter");
    const tab = await opened;
    await tab.getByText("hello").waitFor();
    const url = tab.url();
    await tab.close();
    return url;
  }

  it("opens a port in a new tab, even after the pod was replaced", async () => {
    await goTo("deployments.apps/default/web");
    const url = await openPort("Open 8080");
    expect(new URL(url).origin).not.toBe(new URL(page.url()).origin);
    await kubectl(["delete", "pod", "-l", "app=web"]);
    await kubectl(["rollout", "status", "deployment/web", "--timeout=60s"]);
    expect(await openPort("Open 8080")).toBe(url);
    await checkAccessibility(page);
    await page.getByRole("button", { name: "Close 8080" }).press("Enter");
    await expect.poll(() => page.getByRole("link", { name: url }).count()).toBe(0);
    await expect(fetch(url)).rejects.toThrow("fetch failed");
  });

  it("rejects DNS rebinding to a forwarded port", async () => {
    await goTo("services/default/web");
    const { port } = new URL(await openPort("Open 80"));
    const headers = { host: `rebound.example:${port}` };
    const call = httpRequest({ host: "127.0.0.1", port, headers }).end();
    const [response] = (await once(call, "response")) as [IncomingMessage];
    response.resume();
    expect(response.statusCode).toBe(403);
  });

  it("says why a port cannot be opened", async () => {
    await kubectl(["create", "service", "clusterip", "lonely", "--tcp=80"]);
    await goTo("services/default/lonely");
    await page.getByRole("button", { name: "Open 80" }).click();
    await page.getByRole("alert").getByText("no pod").waitFor();
  });

  const shellText = (text: string, tab: Page = page): Locator =>
    tab.locator(".xterm-accessibility-tree").getByText(text);

  async function run(command: string, output: string, tab: Page = page): Promise<void> {
    await tab.locator("textarea:focus").waitFor(); // The terminal takes the focus when it is ready.
    await tab.keyboard.type(`${command}\n`);
    await shellText(output, tab).first().waitFor();
  }

  it("opens a shell in each container, and keeps them open across pages", async () => {
    await goTo("deployments.apps/default/web?tab=terminal");
    await page.getByRole("button", { name: "Open a shell in side" }).press("Enter");
    await run("here=$((6*7))", "here");
    await page.keyboard.press("Control+Shift+X");
    await page.getByRole("button", { name: "web side" }).and(page.locator(":focus")).waitFor();
    await goTo("services/default/web");
    await page.getByRole("heading", { name: "Service ports" }).waitFor();
    await page.getByRole("textbox", { name: "Terminal input" }).focus();
    await run("echo still $here", "still 42");
    await checkAccessibility(page);
    await page.getByRole("button", { name: "End this shell" }).click();
  });

  it("offers a new shell with one keystroke after a rollout", async () => {
    await goTo("pods");
    await page.getByRole("link", { name: /^web-/ }).first().click();
    await page.getByRole("tab", { name: "Terminal" }).click();
    await page.getByRole("button", { name: "Open a shell in main" }).click();
    await run("echo old $((6*7))", "old 42");
    await kubectl(["rollout", "restart", "deployment/web"]);
    await kubectl(["rollout", "status", "deployment/web", "--timeout=60s"]);
    await shellText("Press Enter for a new shell in web").first().waitFor();
    await page.keyboard.press("Enter");
    await run("echo new $((6*8))", "new 48");
    await page.getByRole("button", { name: "End this shell" }).click();
  });

  it("force-deletes a pod that does not terminate", async () => {
    await kubectl(["apply", "-f", "-"], JSON.stringify(STUBBORN));
    await kubectl(["wait", "--for=condition=Ready", "pod/stubborn", "--timeout=60s"]);
    await goTo("pods/default/stubborn");
    await chooseAction(page, "Delete");
    await page.getByText("Deletion", { exact: true }).waitFor();
    await chooseAction(page, "Delete by force");
    await kubectl(["wait", "--for=delete", "pod/stubborn", "--timeout=60s"]);
  });

  it("keeps a shell, with its input and output, while the page's connection is interrupted", async () => {
    const own = await openConsole(cluster.kubeconfig);
    const { port: target } = new URL(own.address);
    /** The two halves of the page's WebSocket. */
    let link: { readonly toPage: Socket; readonly toConsole: Socket } | undefined;
    const proxy = createServer((socket) => {
      const other = connect(Number(target), "127.0.0.1");
      for (const one of [socket, other]) one.on("error", () => {});
      socket.on("data", (bytes: Buffer) => {
        if (bytes.includes("GET /stream ")) link = { toPage: socket, toConsole: other };
      });
      socket.pipe(other).pipe(socket);
    });
    const tab = await (await browser.newContext()).newPage();
    try {
      await once(proxy.listen(0, "127.0.0.1"), "listening");
      const { port } = proxy.address() as AddressInfo; // The server listens on a port.
      await tab.goto(own.address.replace(`:${target}/`, `:${port}/`));
      await tab.getByRole("link", { name: "Deployments", exact: true }).click();
      await tab.getByRole("link", { name: "web", exact: true }).click();
      await tab.getByRole("tab", { name: "Terminal" }).click();
      await tab.getByRole("button", { name: "Open a shell in main" }).click();
      await run("here=$((6*7)); echo before $here", "before 42", tab);
      // The first command arrives, and its output is lost.
      let lost = "";
      link?.toConsole
        .unpipe()
        .on("data", (bytes: Buffer) => {
          lost += String(bytes);
        })
        .resume();
      await tab.keyboard.type("here=$((here+1)); echo unseen $here\n");
      await expect.poll(() => lost).toContain("unseen 43");
      // The second command is partly lost on its way, and partly typed without a connection.
      link?.toPage.unpipe();
      await tab.keyboard.type("echo af");
      link?.toPage.destroy();
      link?.toConsole.destroy();
      await run("ter $here", "after 43", tab);
      await shellText("unseen 43", tab).first().waitFor();
    } finally {
      await tab.close();
      proxy.close();
      await own.close();
    }
  });

  const dialog = (): Locator => page.getByRole("dialog");
  const confirm = (name: string): Promise<void> =>
    dialog().getByRole("button", { name, exact: true }).click();
  const field = (object: string, path: string): Promise<string> =>
    kubectl(["get", object, "-o", `jsonpath={${path}}`]);

  it("creates several objects from YAML after a plan, and draws their topology", async () => {
    await page.setViewportSize({ width: 1_440, height: 900 });
    await goTo("services");
    await page.getByRole("button", { name: /^Create/ }).click();
    const editor = page.getByRole("textbox", { name: "YAML of the object" });
    await editor.fill("apiVersion: v1\nkind: Nothing");
    await confirm("Show the plan");
    await dialog().getByText('no matches for kind "Nothing"').waitFor();
    await confirm("Back");
    await editor.fill(CREATED.map((object) => JSON.stringify(object)).join("\n---\n"));
    await confirm("Show the plan");
    await dialog().getByText("cronjob.batch/report").waitFor();
    expect(await kubectl(["get", "cronjobs", "-o", "name"])).toBe("");
    await confirm("Apply");
    await dialog().getByRole("link", { name: "ingress.networking.k8s.io/door" }).click();
    const topology = page.getByRole("region", { name: "Topology" });
    await topology.getByRole("link", { name: "node-1" }).waitFor();
    await topology.getByRole("button", { name: "Show as a list" }).click();
    await topology.getByText("Broken link to").locator("..").getByText("does not exist").waitFor();
  });

  it("runs and suspends a cron job", async () => {
    await goTo("cronjobs.batch/default/report");
    await page.getByRole("button", { name: "Run now" }).click();
    await confirm("Run now");
    const job = await dialog().getByRole("link").innerText();
    expect(await field(job, ".metadata.ownerReferences[0].name")).toBe("report");
    await confirm("Done");
    await page.getByRole("button", { name: "Suspend" }).click();
    await confirm("Suspend");
    await page.getByRole("button", { name: "Resume" }).waitFor();
    expect(await field("cronjob/report", ".spec.suspend")).toBe("true");
  });

  it("drains a node as far as a disruption budget allows, and scales with a plan", async () => {
    await kubectl(["wait", "--for=jsonpath={.status.currentHealthy}=1", "pdb/web"]);
    await goTo("nodes/-/node-1");
    await page.getByRole("button", { name: "Drain" }).click();
    await dialog().getByText("does not leave node/node-1").first().waitFor();
    await confirm("Drain");
    await dialog()
      .getByText(/web-.*must wait: The disruption budget web/)
      .waitFor();
    await confirm("Stop");
    await page.getByRole("button", { name: "Uncordon" }).click();
    await confirm("Uncordon");
    await page.getByRole("button", { name: "Cordon", exact: true }).waitFor();

    await goTo("deployments.apps/default/web");
    await page.getByRole("button", { name: "Scale" }).click();
    await dialog().getByRole("spinbutton", { name: "Replicas" }).fill("0");
    await dialog().getByText("deployment/web: 0 new pods, 1 deleted").waitFor();
    expect(await field("deployment/web", ".spec.replicas")).toBe("1");
    await page.keyboard.press("Enter");
    await expect.poll(() => field("deployment/web", ".spec.replicas")).toBe("0");
  });
});
