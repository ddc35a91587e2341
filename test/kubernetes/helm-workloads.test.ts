/**
 * Installs a chart with a workload of every kind with helm and uses it: a database whose pods keep
 * their storage, scheduled backups, an agent on every node, and a front end that is scaled with its
 * load.
 */
import { fileURLToPath } from "node:url";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { LocalCluster } from "../support/local-cluster.ts";
import { findTool, type Outcome, run } from "../support/tools.ts";
import { retryUntil } from "../support/until.ts";

const CHART = fileURLToPath(new URL("support/charts/ledger", import.meta.url));
const PORT_OFFSET = 3_000;
const LIMIT_MS = 90_000;
const WAIT = ["--wait", "--timeout=60s"];

const hasTools = findTool("helm") !== undefined && findTool("kubectl") !== undefined;

describe.skipIf(!hasTools)("a chart with workloads of every kind", () => {
  const cluster = new LocalCluster(PORT_OFFSET, ["--single", "--members=1", "--nodes=2"]);

  beforeAll(async () => {
    await cluster.start();
    await helm(["install", "ledger", CHART, ...WAIT]);
  });
  afterAll(() => cluster.stop());

  it("keeps the database's data when its pod is replaced", async () => {
    expect(await write("ledger-0", "one")).toBe("one\n");
    await kubectl(["delete", "pod", "ledger-0"]);
    await kubectl(["rollout", "status", "statefulset/ledger", "--timeout=60s"]);
    expect(await write("ledger-0", "two")).toBe("one\ntwo\n");
  });

  it("gives each database pod its own storage, which survives a scale-down", async () => {
    await helm(["upgrade", "ledger", CHART, "--set=replicas=3", ...WAIT]);
    expect(await write("ledger-2", "third")).toBe("third\n");
    await helm(["upgrade", "ledger", CHART, "--set=replicas=1", ...WAIT]);
    await kubectl(["wait", "--for=delete", "pod/ledger-2", "--timeout=60s"]);
    await helm(["upgrade", "ledger", CHART, "--set=replicas=3", ...WAIT]);
    expect(await write("ledger-2", "again")).toBe("third\nagain\n");
  });

  it("runs a backup from the cron job's template", async () => {
    await kubectl(["create", "job", "now", "--from=cronjob/ledger-backup"]);
    await kubectl(["wait", "--for=condition=complete", "job/now", "--timeout=60s"]);
    expect(await kubectl(["logs", "job/now"])).toBe("one\ntwo\n");
  });

  it("runs the agent on every node", async () => {
    const nodes = (await kubectl(["get", "nodes", "-o", "name"])).trim().split("\n");
    expect(nodes).toHaveLength(2);
    const said = await kubectl(["logs", "-l", "app=ledger-agent"]);
    expect(said.trim().split("\n").toSorted()).toEqual(
      nodes.map((node) => `watches ${node.replace("node/", "")}`).toSorted(),
    );
  });

  it("scales up the frontend while it is busy", async () => {
    // Uses several times the requested CPU time, but leaves enough for other tests.
    const front = "--set=replicas=3,front=while :; do sleep 0.01; done";
    await helm(["upgrade", "ledger", CHART, front, ...WAIT]);
    await retryUntil("the front has grown", LIMIT_MS, async () => {
      const replicas = ["get", "deployment", "ledger-front", "-o", "jsonpath={.status.replicas}"];
      expect(await kubectl(replicas)).toBe("3");
    });
  });

  it("keeps the database's data after an uninstall", async () => {
    await helm(["uninstall", "ledger", ...WAIT]);
    const claims = [0, 1, 2].map((ordinal) => `persistentvolumeclaim/data-ledger-${ordinal}\n`);
    await retryUntil("nothing else is left", LIMIT_MS, async () => {
      const left = await kubectl(["get", "pods,daemonsets,cronjobs,hpa,pdb,pvc", "-o", "name"]);
      expect(left.replace(/^pod\/now-.*\n/m, "")).toBe(claims.join(""));
    });
  });

  /** Makes the pod store a line, and returns all stored lines. */
  function write(pod: string, line: string): Promise<string> {
    const program = `fetch("http://"+process.env.IP+":8080",{method:"POST",body:"${line}\\n"}).then((answer)=>answer.text()).then((text)=>process.stdout.write(text))`;
    return kubectl(["exec", pod, "--", "node", "-e", program]);
  }

  async function helm(args: readonly string[]): Promise<string> {
    const folder = `${cluster.dataDir}/helm`;
    const env = {
      KUBECONFIG: cluster.kubeconfig,
      HELM_CACHE_HOME: folder,
      HELM_CONFIG_HOME: folder,
      HELM_DATA_HOME: folder,
    };
    return requireOutput(await run(findTool("helm") ?? "helm", args, { env }), args);
  }

  async function kubectl(args: readonly string[]): Promise<string> {
    return requireOutput(await cluster.kubectl(args), args);
  }
});

function requireOutput({ code, stdout, stderr }: Outcome, args: readonly string[]): string {
  if (code !== 0) throw new Error(`${args.join(" ")} ended with ${code}: ${stderr}${stdout}`);
  return stdout;
}
