/**
 * Five on-call incidents, each solved in the web console alone: a crash after a changed config map,
 * a stuck rollout, a deleted namespace, a missing node and a full disk. Each test begins on the
 * first page, and finds what is wrong, who changed it, and how to repair it.
 */
import type { Browser, Locator, Page } from "playwright-core";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { checkAccessibility } from "./support/check-accessibility.ts";
import { chooseAction } from "./support/choose-action.ts";
import { LocalCluster } from "../support/local-cluster.ts";
import { openBrowser, openConsole, type OpenConsole } from "./support/open-console.ts";
import { emptyDisk, fillDisk, mountSmallDisk, unmountDisk } from "../support/small-disk.ts";
import { findTool } from "../support/tools.ts";

const MEBIBYTE = 1024 * 1024;
const PROBE = { exec: { command: ["true"] }, periodSeconds: 1 };

/** A workload with pods only on node-1, because node-2 fails. */
function deployment(name: string, replicas: number, container: object): object {
  const labels = { app: name };
  const main = { name: "main", image: "shop:1", command: ["sleep", "100000"], ...container };
  const nodeSelector = { "kubernetes.io/hostname": "node-1" };
  const template = { metadata: { labels }, spec: { nodeSelector, containers: [main] } };
  return {
    apiVersion: "apps/v1",
    kind: "Deployment",
    metadata: { name, namespace: "shop" },
    spec: { replicas, selector: { matchLabels: labels }, template },
  };
}

const URL = { configMapKeyRef: { name: "settings", key: "URL" } };
const CONNECT = '[ "$URL" = db:5432 ] && exec sleep 100000; echo "no answer from $URL"; exit 1';
const SHOP = [
  { apiVersion: "v1", kind: "Namespace", metadata: { name: "shop" } },
  {
    apiVersion: "v1",
    kind: "ConfigMap",
    metadata: { name: "settings", namespace: "shop" },
    data: { URL: "db:5432" },
  },
  deployment("api", 1, {
    command: ["sh", "-c", CONNECT],
    env: [{ name: "URL", valueFrom: URL }],
  }),
  deployment("web", 2, { readinessProbe: PROBE }),
  deployment("mail", 2, {}),
];

/** The console of a cluster, in a browser of its own. */
class Console {
  readonly cluster: LocalCluster;
  #console: OpenConsole | undefined;
  #page: Page | undefined;

  constructor(cluster: LocalCluster) {
    this.cluster = cluster;
  }

  get page(): Page {
    if (!this.#page) throw new Error("expected an open console");
    return this.#page;
  }

  async open(browser: Browser): Promise<void> {
    this.#console = await openConsole(this.cluster.kubeconfig);
    this.#page = await (await browser.newContext()).newPage();
    await this.page.goto(this.#console.address);
    await this.page.getByRole("heading", { name: "Overview" }).waitFor();
  }

  async close(): Promise<void> {
    await this.#console?.close();
  }

  /** Loads the first page. Returns the section that has this name. */
  async openOverviewSection(part: string): Promise<Locator> {
    await this.page.getByRole("link", { name: "Sagong", exact: true }).click();
    await this.page.setViewportSize({ width: 1_440, height: 900 });
    await this.page.reload();
    return this.page.getByRole("region", { name: part });
  }

  async undo(name = "Undo"): Promise<void> {
    await this.page
      .getByRole("button", { name: `${name}…` })
      .first()
      .click();
    await this.page.getByRole("button", { name: `${name} now` }).click();
    await this.page.getByRole("button", { name: "Done" }).click();
  }

  async kubectl(args: readonly string[], input = ""): Promise<string> {
    const { code, stderr, stdout } = await this.cluster.kubectl(args, { input });
    if (code !== 0) throw new Error(`kubectl ${args.join(" ")}: ${stderr}`);
    return stdout;
  }

  /** A change by a colleague. */
  as(user: string, ...args: readonly string[]): Promise<string> {
    return this.kubectl([`--as=${user}`, "--as-group=system:masters", "--namespace=shop", ...args]);
  }

  async waitForRollouts(...names: readonly string[]): Promise<void> {
    for (const name of names) {
      await this.kubectl([
        "-n",
        "shop",
        "rollout",
        "status",
        `deployment/${name}`,
        "--timeout=60s",
      ]);
    }
  }
}

describe.skipIf(findTool("chromium") === undefined)("on call with only the console", () => {
  const shop = new Console(new LocalCluster(7_000, ["--members=1", "--nodes=2"]));
  const small = new Console(new LocalCluster(4_000, ["--members=1", "--single"]));
  let browser: Browser;
  let hasDisk = false;
  /** Process of the agent of node-2. */
  let agent = 0;

  beforeAll(async () => {
    hasDisk = mountSmallDisk(small.cluster.dataDir);
    [browser] = await Promise.all([
      openBrowser(),
      shop.cluster.start(),
      hasDisk ? small.cluster.start() : undefined,
    ]);
    await shop.kubectl(
      ["apply", "-f", "-"],
      JSON.stringify({ apiVersion: "v1", kind: "List", items: SHOP }),
    );
    await shop.waitForRollouts("api", "web", "mail");
    // The cluster notices this after 50 seconds, which is enough time for the other cases.
    agent = shop.cluster.pidOf("node\0--node-name=node-2");
    process.kill(agent, "SIGSTOP");
    await Promise.all([shop.open(browser), hasDisk ? small.open(browser) : undefined]);
  });
  afterAll(async () => {
    if (agent > 0) process.kill(agent, "SIGCONT");
    await browser?.close();
    await Promise.all([shop.close(), small.close()]);
    await small.cluster.interrupt();
    unmountDisk(small.cluster.dataDir);
    await Promise.all([shop.cluster.stop(), small.cluster.stop()]);
  });

  it("traces a crash to the changed config map, and undoes the change", async () => {
    const { page } = shop;
    await shop.as("ann", "patch", "configmap", "settings", "-p", '{"data":{"URL":"db:5433"}}');
    await shop.as("ben", "rollout", "restart", "deployment/api");
    const incidents = await shop.openOverviewSection("Incidents");
    const card = incidents.getByRole("article", { name: "deployment/api" });
    await card.getByText("no answer from db:5433").waitFor();
    await card.getByRole("button", { name: "Undo…" }).waitFor();
    await card.getByRole("link", { name: /^pod\// }).click();
    await page.getByRole("heading", { name: /^api-/ }).waitFor();
    await page.getByText("no answer from db:5433").first().waitFor();
    await page
      .getByText(/was changed .* by ann \(kubectl-patch\): data.URL: db:5432 → db:5433/)
      .waitFor();
    await shop.undo();
    await page.getByText(/changed it again .*, and the container has not started since/).waitFor();
    await chooseAction(page, "Delete");
    await shop.waitForRollouts("api");
  });

  it("marks a service without pods in its table, although its row looks healthy", async () => {
    const { page } = shop;
    await shop.as("ann", "create", "service", "clusterip", "lonely", "--tcp=80");
    await page.getByRole("link", { name: "Services", exact: true }).click();
    const mark = page.getByRole("row", { name: /lonely/ }).getByRole("img", { name: "Failing" });
    await mark.waitFor();
    await shop.as(
      "ann",
      "patch",
      "service",
      "lonely",
      "-p",
      '{"spec":{"type":"ExternalName","externalName":"example.com"}}',
    );
    await mark.waitFor({ state: "detached" });
  });

  it("shows who started a stuck rollout, and rolls it back", async () => {
    const { page } = shop;
    const readinessProbe = { exec: { command: ["sh", "-c", "echo schema 7 is too old; exit 1"] } };
    const containers = [{ name: "main", image: "shop:2", readinessProbe }];
    const patch = JSON.stringify({ spec: { template: { spec: { containers } } } });
    await shop.as("ben", "patch", "deployment", "web", "-p", patch);
    const apps = await shop.openOverviewSection("Apps");
    await apps.getByRole("link", { name: /web$/ }).click();
    await page.getByText("Readiness probe failed: schema 7 is too old").waitFor();
    await page
      .getByText(/was changed .* by ben \(kubectl-patch\): .*image: shop:1 → shop:2/)
      .waitFor();
    await checkAccessibility(page);
    await shop.undo();
    await shop.waitForRollouts("web");
  });

  it("shows who created the quota that blocks a rollout", async () => {
    const { page } = shop;
    await shop.as("cleo", "create", "quota", "team", "--hard=pods=1");
    await shop.as("ben", "set", "image", "deployment/mail", "main=shop:2");
    const incidents = await shop.openOverviewSection("Incidents");
    await incidents.getByRole("link", { name: "deployment/mail" }).first().click();
    await page.getByRole("heading", { name: "mail", exact: true }).waitFor();
    await page.getByText(/exceeded quota: team, .*limited: pods=1/).waitFor();
    await page.getByText(/was created .* by cleo/).waitFor();
    await page.getByRole("link", { name: "resourcequota/team" }).click();
    await page.getByRole("heading", { name: "team" }).waitFor();
    await chooseAction(page, "Delete");
    await page.getByText("was deleted by kubernetes-admin").waitFor();
    await shop.waitForRollouts("mail");
  });

  it("restores a deleted namespace with its objects, and shows who deleted it", async () => {
    await shop.as("dave", "delete", "namespace", "shop");
    const deleted = await shop.openOverviewSection("Deleted");
    const row = deleted.getByRole("listitem").filter({ hasText: "Namespace shop" });
    await row.getByText("was deleted by dave at").waitFor();
    await checkAccessibility(shop.page);
    await row.getByRole("button", { name: "Bring it back…" }).click();
    await shop.page.getByRole("dialog").getByText("deployment.apps/web").waitFor();
    await shop.page.getByRole("button", { name: "Bring it back now" }).click();
    await shop.page.getByRole("button", { name: "Done" }).click();
    await expect
      .poll(() => shop.kubectl(["get", "deployments", "-n", "shop", "-o", "name"]), {
        timeout: 60_000,
      })
      .toContain("deployment.apps/web");
    await shop.waitForRollouts("api", "web");
  });

  it("shows which machine has a full disk, what it blocks, and when it recovers", async ({
    skip,
  }) => {
    skip(!hasDisk, "skipped: needs root");
    const { page, cluster } = small;
    fillDisk(cluster.dataDir, 60 * MEBIBYTE);
    const incidents = await small.openOverviewSection("Incidents");
    await incidents.getByRole("link", { name: "node/node-1" }).click();
    await page.getByText(/has too little disk space for .*; below \S+ it evicts pods/).waitFor();
    fillDisk(cluster.dataDir, 8 * MEBIBYTE);
    const store = await small.openOverviewSection("Store");
    await store.getByText("its disk is full, so the cluster accepts only deletions").waitFor();
    emptyDisk(cluster.dataDir);
    await store.waitFor({ state: "detached" });
  });

  it("shows how long a node has been missing, the effect on pods, and the fix", async () => {
    const { page } = shop;
    const incidents = await shop.openOverviewSection("Incidents");
    await incidents.getByRole("link", { name: "node/node-2" }).click();
    await page.getByRole("heading", { name: "node-2", exact: true }).waitFor();
    await page.getByText(/has not reported its status for .*, since 20.*Z/).waitFor();
    await page.getByText(/it has no pods/).waitFor();
    await page.getByText(/systemctl restart sagong/).waitFor();
    process.kill(agent, "SIGCONT");
    await page.getByText("node/node-2 is ready").waitFor();
  });
});
