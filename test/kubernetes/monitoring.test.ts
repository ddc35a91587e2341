/**
 * Follows docs/operate/monitoring.md as a user would, with a real Prometheus. Tests the page's
 * commands and scrape configuration, the alerts, and the series that public dashboards select.
 */
import type { ChildProcess } from "node:child_process";
import { once } from "node:events";
import { copyFileSync, mkdirSync, readFileSync, symlinkSync } from "node:fs";
import { dirname } from "node:path";
import { freePorts } from "@sagong/base/testing";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { parse } from "yaml";
import { DASHBOARD_SERIES } from "./support/dashboard-series.ts";
import { LocalCluster } from "../support/local-cluster.ts";
import { repositoryRoot } from "../support/repository-root.ts";
import { findTool, run } from "../support/tools.ts";
import { retryUntil } from "../support/until.ts";
import { spawnDaemon } from "../support/spawn-daemon.ts";

const PORT_OFFSET = 4_000;
/** The port offset that the page's command uses. */
const OFFSET_OF_PAGE = "10000";
const WAIT_MS = 60_000;
const [prometheus, promtool, kubectl] = (["prometheus", "promtool", "kubectl"] as const).map(
  (tool) => findTool(tool),
);

describe.skipIf(!prometheus || !promtool || !kubectl)("monitoring with Prometheus", () => {
  const cluster = new LocalCluster(PORT_OFFSET);
  const folder = `${cluster.dataDir}/monitoring`;
  let url: string;
  let server: ChildProcess | undefined;

  beforeAll(async () => {
    await cluster.start();
    await runPageCommands(folder, cluster.dataDir);
    await exerciseAllMetrics(cluster);
    const [port] = await freePorts(1);
    url = `http://127.0.0.1:${port}`;
    const args = ["--config.file=prometheus.yml", `--web.listen-address=127.0.0.1:${port}`];
    server = spawnDaemon(prometheus ?? "", args, { cwd: folder });
  });
  afterAll(async () => {
    if (server?.kill()) await once(server, "exit");
    await cluster.stop();
  });

  async function queryPrometheus<T>(path: string): Promise<T> {
    const response = await fetch(`${url}/api/v1/${path}`);
    const { data } = (await response.json()) as { readonly data: T }; // Prometheus' envelope.
    return data;
  }

  /** Waits until each of the expressions has a value. */
  async function waitForValues(expressions: readonly string[]): Promise<void> {
    await retryUntil("every expression has a value", WAIT_MS, async () => {
      const results = expressions.map(async (expression) => {
        const { result } = await queryPrometheus<Result>(
          `query?query=${encodeURIComponent(expression)}`,
        );
        return result.length > 0 ? [] : [expression];
      });
      expect((await Promise.all(results)).flat()).toEqual([]);
    });
  }

  it("scrapes every component with the documented configuration", async () => {
    await retryUntil("all targets are up", WAIT_MS, async () => {
      const { activeTargets: targets } = await queryPrometheus<Targets>("targets");
      expect(targets.length).toBeGreaterThan(0);
      expect(targets.filter(({ health }) => health !== "up")).toEqual([]);
    });
  });

  it("has data for every alert expression, and no alert fires in a healthy cluster", async () => {
    const { groups } = parse(readFileSync(`${folder}/sagong.rules.yml`, "utf8")) as RuleFile; // See rules.ts.
    const rules = groups.flatMap((group) => group.rules);
    // With its comparison removed, an alert's expression returns the value that the alert checks.
    const values = rules.map(({ expr }) => expr.replace(/ (==|>=?|<) [\d* .]+$/, ""));
    // These metrics exist only in clusters with backups or with certificates by ACME.
    const optional = /\bsagong_(backup|store_backup|volume_backup|acme)_/;
    await waitForValues(values.filter((value) => !optional.test(value)));
    const { alerts } = await queryPrometheus<Alerts>("alerts");
    const names = alerts.map(({ labels }) => labels["alertname"]);
    // The machine's disk may be full or slow.
    expect(names.filter((name) => !name?.includes("Disk"))).toEqual([]);
  });

  it.each(Object.entries(DASHBOARD_SERIES))(
    "has the series that dashboards need: %s",
    (_, series) => waitForValues(series),
  );

  it("prints alert rules that promtool accepts, and an alert fires for every problem", async () => {
    const tests = `${folder}/alerts-test.yaml`;
    copyFileSync(`${repositoryRoot()}/test/kubernetes/support/alerts-test.yaml`, tests);
    const tested = await run(promtool ?? "", ["test", "rules", tests]);
    expect(tested).toMatchObject({ code: 0, stderr: "" });
    const checked = await run(promtool ?? "", ["check", "rules", `${folder}/sagong.rules.yml`]);
    expect(checked).toMatchObject({ code: 0, stderr: "" });
  });
});

interface WithLabels {
  readonly labels: Readonly<Record<string, string>>;
}
interface Targets {
  readonly activeTargets: readonly (WithLabels & { readonly health: string })[];
}
interface Alerts {
  readonly alerts: readonly WithLabels[];
}
interface Result {
  readonly result: readonly unknown[];
}
interface RuleFile {
  readonly groups: readonly { readonly rules: readonly { readonly expr: string }[] }[];
}

/** Types the page's commands in a new folder. */
async function runPageCommands(folder: string, dataDir: string): Promise<void> {
  mkdirSync(`${folder}/bin`, { recursive: true });
  symlinkSync(dataDir, `${folder}/.sagong`);
  symlinkSync(`${repositoryRoot()}/packages/cli/bin/sagong.mjs`, `${folder}/bin/sagong`);
  const path = `${folder}/bin:${dirname(kubectl ?? "")}:${process.env["PATH"]}`;
  const typed = await run("sh", ["-ec", commandsOfPage()], { cwd: folder, env: { PATH: path } });
  expect(typed).toMatchObject({ code: 0, stderr: "" });
}

/**
 * Returns the page's `sh` blocks, changed to use the test's port offset and to make Prometheus poll
 * every second.
 */
function commandsOfPage(): string {
  const page = readFileSync(`${repositoryRoot()}/docs/operate/monitoring.md`, "utf8");
  return [...page.matchAll(/^```sh\n([\s\S]*?)^```$/gm)]
    .map(([, code = ""]) => code)
    .join("\n")
    .replace(OFFSET_OF_PAGE, String(PORT_OFFSET))
    .replace("scrape_interval: 30s", "scrape_interval: 1s, evaluation_interval: 1s");
}

/** Metrics of claims, limits, services and names only have values when something uses them. */
async function exerciseAllMetrics(cluster: LocalCluster): Promise<void> {
  const input = readFileSync(`${repositoryRoot()}/test/kubernetes/support/monitored.yaml`, "utf8");
  const applied = await cluster.kubectl(["apply", "-f", "-"], { input });
  expect(applied).toMatchObject({ code: 0, stderr: "" });
  const waited = await cluster.kubectl(["wait", "pod/web", "--for=condition=Ready"]);
  expect(waited).toMatchObject({ code: 0, stderr: "" });
  await retryUntil("DNS knows the service", WAIT_MS, () => cluster.resolveService("web.default"));
  for (const scope of ["--namespace=default", "--all-namespaces"])
    expect((await cluster.kubectl(["get", "pods", scope])).stdout).toContain("web");
}
