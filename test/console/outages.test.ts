/**
 * Opens every page of the console at once, and takes away what the pages depend on. The console has
 * an API server of its own, so that the cluster can change while that server is down.
 */
import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { appendFileSync, readFileSync, writeFileSync } from "node:fs";
import type { Browser, Page } from "playwright-core";
import { afterAll, beforeAll, describe, expect, it, vi } from "vitest";
import { OBJECT_TABS, PAGES } from "../../packages/console/src/protocol/pages.ts";
import { LocalCluster } from "../support/local-cluster.ts";
import { SAGONG } from "../support/sagong-program.ts";
import { findTool } from "../support/tools.ts";
import { type CuttableLink, openCuttableLink } from "./support/cuttable-link.ts";
import { loggedErrors } from "./support/logged-errors.ts";
import { openBrowser, openConsole, type OpenConsole } from "./support/open-console.ts";

interface PageCase {
  readonly path: string;
  /** The text of a page that shows no changes. Default: the name of the latest change. */
  readonly shows?: string;
  /** The field into which the test types. Its text must survive each outage. */
  readonly field?: string;
}

const POD = "pods/default/web";
const TYPED = "# typed before the outages";
const CASES: Readonly<Record<string, PageCase>> = {
  overview: { path: "" },
  timeline: { path: "timeline?namespace=default" },
  table: { path: "configmaps" },
  events: { path: "events" },
  object: { path: `${POD}?tab=edit`, shows: TYPED, field: "YAML of the object" },
  "tab summary": { path: POD },
  "tab logs": { path: `${POD}?tab=logs` },
  "tab changes": { path: `${POD}?tab=changes` },
  "tab events": { path: `${POD}?tab=events` },
  "tab yaml": { path: `${POD}?tab=yaml` },
  "tab terminal": { path: `${POD}?tab=terminal`, shows: "Open a shell" },
  store: { path: "store?from=marks/&follow=yes" },
  key: { path: "store?key=latest" },
  newKey: { path: "store?create=new", shows: TYPED, field: "Value" },
};
const ALL = Object.keys(CASES);
const OF_STORE = ["store", "key", "newKey"];
const OF_CLUSTER = ALL.filter((name) => !OF_STORE.includes(name));

const CLAIMS = /All healthy|No problem found|web\nHealthy|\blive\b|Live:|following/;
const WARNING = "This page tries again by itself";
/** The editor is in a shadow root, and a field's text is not part of the page's text. */
const READ_PAGE = `[
  document.querySelector("main")?.innerText,
  document.querySelector("textarea")?.value,
  document.querySelector(".editor")?.shadowRoot?.querySelector("[role=textbox]")?.innerText,
].join(" ")`;
const PATIENT = { timeout: 90_000, interval: 250 };
const PORT_OFFSET = 7_000;
const SECOND_PORT = 6_450 + PORT_OFFSET;

it("has a case for each page and each tab", () => {
  const names = [...PAGES, ...OBJECT_TABS.map((tab) => `tab ${tab}`)];
  expect(ALL.toSorted()).toEqual(names.toSorted());
});

describe.skipIf(!findTool("chromium") || !findTool("kubectl"))("the console in outages", () => {
  const cluster = new LocalCluster(PORT_OFFSET);
  const logFile = `${cluster.dataDir}/web.txt`;
  /** The console's API server writes it. */
  const kubeconfig = `${cluster.dataDir}/second.kubeconfig`;
  const pages = new Map<string, Page>();
  const marks: string[] = [];
  let apiServer: ChildProcess;
  let console: OpenConsole;
  let link: CuttableLink;
  let browser: Browser;
  let uid: string;

  beforeAll(async () => {
    [browser] = await Promise.all([openBrowser(), cluster.start()]);
    writeFileSync(logFile, "");
    const run = [
      "run",
      "web",
      "--image=none",
      "-o=jsonpath={.metadata.uid}",
      "--command",
      "--",
      "tail",
      "-f",
      logFile,
    ];
    [uid] = await Promise.all([cluster.mustKubectl(run), startApiServer()]);
    console = await openConsole(kubeconfig, [`--endpoints=${cluster.endpoints.join(",")}`]);
    link = await openCuttableLink(console.address);
    await change();
    const context = await browser.newContext();
    const signIn = await context.newPage();
    await signIn.goto(link.address);
    await signIn.getByRole("heading", { name: "Overview" }).waitFor();
    await Promise.all(
      Object.entries(CASES).map(async ([name, { path, field }]) => {
        const page = name === "overview" ? signIn : await context.newPage();
        pages.set(name, page);
        await page.goto(new URL(`/#/${path}`, link.address).href);
        if (field) await page.getByRole("textbox", { name: field }).fill(TYPED);
      }),
    );
    await waitUntilNone(isBehind, ALL, "all pages are open");
  });
  afterAll(async () => {
    await browser?.close();
    link?.close();
    await console?.close();
    apiServer?.kill("SIGKILL");
    await cluster.stop();
  });

  /** Resolves when the server is ready. */
  async function startApiServer(): Promise<void> {
    const command = readFileSync(`/proc/${cluster.pidOf("apiserver")}/cmdline`, "utf8");
    const flags = command.split("\0").filter((word) => /^--(?:etcd|bind|service|cert)-/.test(word));
    const words = [
      SAGONG,
      "apiserver",
      ...flags,
      `--secure-port=${SECOND_PORT}`,
      `--kubeconfig=${kubeconfig}`,
    ];
    apiServer = spawn(process.execPath, words, { stdio: "ignore" });
    await waitUntilReady([`--kubeconfig=${kubeconfig}`]);
  }

  async function waitUntilReady(flags: readonly string[]): Promise<void> {
    await vi.waitFor(() => cluster.mustKubectl(["get", "--raw=/readyz", ...flags]), PATIENT);
  }

  /** Makes a change that every page shows. */
  async function change(): Promise<void> {
    const name = `mark-${marks.length}-made`;
    marks.push(name);
    appendFileSync(logFile, `${name}\n`);
    const involvedObject = { kind: "Pod", name: "web", namespace: "default", uid };
    const items = [
      { apiVersion: "v1", kind: "ConfigMap", metadata: { name } },
      { apiVersion: "v1", kind: "Event", metadata: { name }, involvedObject, message: name },
    ];
    await Promise.all([
      cluster.mustKubectl(
        ["create", "-f", "-"],
        JSON.stringify({ apiVersion: "v1", kind: "List", items }),
      ),
      cluster.mustKubectl(["label", "pod/web", "--overwrite", `mark=${name}`]),
      cluster.sagong(["kv", `--endpoints=${cluster.endpoints.join(",")}`, "txn"], {
        input: `\nput marks/${name} 1\nput latest ${name}\n\n\n`,
      }),
    ]);
  }

  type Check = (text: string, name: string) => boolean;
  const looksCurrent: Check = (text) => !text.includes(WARNING) || CLAIMS.test(text);
  const isBehind: Check = (text, name) =>
    text.includes(WARNING) || !text.includes(CASES[name]?.shows ?? marks.at(-1) ?? "");

  /** Returns the name and the text of each page that meets the check. */
  async function pagesThat(check: Check, names: readonly string[]): Promise<readonly string[]> {
    const texts = await Promise.all(
      names.map(async (name) => pages.get(name)?.evaluate(READ_PAGE)),
    );
    return names.flatMap((name, at) =>
      check(String(texts[at]), name) ? `${name}: ${String(texts[at])}` : [],
    );
  }

  async function waitUntilNone(
    check: Check,
    names: readonly string[],
    what: string,
  ): Promise<void> {
    const beganMs = performance.now();
    await vi.waitFor(async () => expect(await pagesThat(check, names)).toEqual([]), PATIENT);
    process.stdout.write(`${what} after ${((performance.now() - beganMs) / 1_000).toFixed(1)} s\n`);
  }

  it.for(["SIGKILL", "SIGSTOP"] as const)("recovers from %s of the API server", async (signal) => {
    const ended = once(apiServer, "exit");
    const page = pages.get("tab yaml") as Page;
    const dialog = page.getByRole("dialog");
    const confirm = dialog.getByRole("button", { name: "Delete" });
    await page.getByRole("button", { name: "More actions" }).click();
    await page.getByRole("menuitem", { name: "Delete", exact: true }).click();
    await confirm.click({ trial: true });
    apiServer.kill(signal);
    if (signal === "SIGSTOP") {
      await confirm.click();
      await dialog.getByText("The change may still happen").waitFor();
      await dialog.getByText("nothing was changed").waitFor();
    }
    await dialog.getByText("No change is possible").waitFor();
    expect(await confirm.isDisabled()).toBe(true);
    await Promise.all([waitUntilNone(looksCurrent, OF_CLUSTER, `${signal}: old`), change()]);
    // The store's pages do not need the API server.
    await expect.poll(() => pagesThat(isBehind, OF_STORE), PATIENT).toEqual([]);
    expect(await pagesThat(looksCurrent, OF_CLUSTER)).toEqual([]);
    if (signal === "SIGSTOP") apiServer.kill("SIGCONT");
    else await ended.then(startApiServer);
    await waitUntilNone(isBehind, ALL, `${signal}: current`);
    await confirm.click({ trial: true });
    await page.keyboard.press("Escape");
    const running = ["get", "pod/web", "-o=jsonpath={.metadata.uid}{.metadata.deletionTimestamp}"];
    expect(await cluster.mustKubectl(running)).toBe(uid);
  });

  it.for(["reset", "silence"] as const)("recovers from %s of its connection", async (how) => {
    link.cut(how);
    await waitUntilNone(looksCurrent, ALL, `${how}: old`);
    await change();
    link.restore();
    await waitUntilNone(isBehind, ALL, `${how}: current`);
    // The browser logs each failed connection.
    const unexpected = loggedErrors.splice(0).filter((text) => !/net::ERR_|^WebSocket /.test(text));
    expect(unexpected).toEqual([]);
  });

  it("recovers from the freeze and death of two members of the store", async () => {
    const members = [0, 1].map((index) => cluster.memberPid(index));
    const table = (pages.get("store") as Page).locator(".store-members");
    process.kill(cluster.pid, "SIGSTOP"); // `sagong start` would replace them at once.
    try {
      for (const pid of members) process.kill(pid, "SIGSTOP");
      await waitUntilNone(looksCurrent, ALL, "no quorum: old");
      for (const name of ["store-1", "store-2"])
        await table.getByText(`${name}: does not answer`).waitFor();
      await table.getByText("leader", { exact: true }).waitFor({ state: "hidden" });
    } finally {
      for (const pid of members) process.kill(pid, "SIGKILL");
      process.kill(cluster.pid, "SIGCONT");
    }
    // Nothing can change without a quorum, so the change follows its return.
    await waitUntilReady([]);
    await change();
    await waitUntilNone(isBehind, ALL, "no quorum: current");
  });

  it("has shown each log line and each change of a key once", async () => {
    const shown = async (name: string, part: string): Promise<unknown> =>
      (await pages.get(name)?.locator(part).innerText())?.match(/mark-\d+-made/g);
    expect(await shown("tab logs", "[role=log]")).toEqual(marks);
    expect(await shown("store", ".key-changes")).toEqual(marks.slice(1).toReversed());
  });
});
