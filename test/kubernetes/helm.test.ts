/**
 * The life cycle of a chart under helm 4, which uses server-side apply, and helm 3: hooks,
 * resources that an upgrade removes, rollback, and the chart's tests.
 */
import { mkdirSync, symlinkSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { LocalCluster } from "../support/local-cluster.ts";
import { findTool, type Outcome, run, type Tool } from "../support/tools.ts";

const CHART = fileURLToPath(new URL("support/charts/shop", import.meta.url));
const PORT_OFFSET = 3_000;
const WAIT = ["--wait", "--timeout=60s"];

describe.skipIf(findTool("helm") === undefined || findTool("kubectl") === undefined)("helm", () => {
  const cluster = new LocalCluster(PORT_OFFSET, ["--single", "--members=1"]);

  beforeAll(() => cluster.start());
  afterAll(() => cluster.stop());

  it("installs a chart, and runs its hook before creating the other resources", async () => {
    expect(await helm(["install", "shop", CHART, ...WAIT])).toContain("STATUS: deployed");
    expect(await kubectl(["logs", "shop-prepare"])).toBe("prepared revision 1\n");
    expect(await deployment()).toMatchObject({
      metadata: { annotations: { "example.com/owner": "shop" } },
      spec: { replicas: 1 },
      status: { readyReplicas: 1 },
    });
  });

  it("waits for a hook's job, and creates nothing if it fails", async () => {
    expect(await kubectl(["logs", "job/shop-migrate"])).toBe("migrated to revision 1\n");
    const install = ["install", "broken", CHART, "--set=migration=false", ...WAIT];
    const refused = await run(findTool("helm") ?? "helm", install, { env: environment() });
    expect([refused.code, refused.stderr]).toEqual([1, expect.stringContaining("pre-install")]);
    expect(await kubectl(["get", "deployments", "-o", "name"])).toBe("deployment.apps/shop\n");
    await helm(["uninstall", "broken", ...WAIT]);
  });

  it("runs the chart's tests, and reports their results", async () => {
    const told = await helm(["test", "shop", "--logs"]);
    expect(told).toMatch(/Phase: +Succeeded/);
    expect(told).toContain("hello");
  });

  it("an upgrade removes what the chart no longer has, and keeps other clients' changes", async () => {
    await kubectl(["annotate", "deployment", "shop", "example.com/note=mine"]);
    const values = ["--set=replicas=2,annotated=false,greeting=bye"];
    expect(await helm(["upgrade", "shop", CHART, ...values, ...WAIT])).toContain("REVISION: 2");
    const { metadata, spec } = await deployment();
    expect(spec.replicas).toBe(2);
    expect(metadata.annotations).toMatchObject({ "example.com/note": "mine" });
    expect(metadata.annotations).not.toHaveProperty(["example.com/owner"]);
    expect(await kubectl(["get", "configmap", "shop", "-o", "jsonpath={.data.greeting}"])).toBe(
      "bye",
    );
  });

  it("refuses to overwrite another manager's fields unless it is forced", async () => {
    await kubectl(["scale", "deployment", "shop", "--replicas=3"]);
    const upgrade = ["upgrade", "shop", CHART, "--set=replicas=1"];
    const refused = await run(findTool("helm") ?? "helm", upgrade, { env: environment() });
    expect(refused.code).toBe(1);
    expect(refused.stderr).toContain(
      'conflict with "kubectl" with subresource "scale" using apps/v1: .spec.replicas',
    );
    await helm([...upgrade, "--force-conflicts", ...WAIT]);
    expect((await deployment()).spec.replicas).toBe(1);
  });

  it("rolls back and uninstalls", async () => {
    await helm(["rollback", "shop", "1", ...WAIT]);
    expect(await deployment()).toMatchObject({
      metadata: { annotations: { "example.com/owner": "shop", "example.com/note": "mine" } },
    });
    await helm(["uninstall", "shop", ...WAIT]);
    expect(await kubectl(["get", "deployments,configmaps,secrets", "-o", "name"])).toBe(
      "configmap/kube-root-ca.crt\n",
    );
  });

  it("installs a chart with CRDs and custom resources", async () => {
    const chart = fileURLToPath(new URL("support/charts/monitors", import.meta.url));
    await helm(["install", "mon", chart, ...WAIT]);
    expect(await kubectl(["get", "monitors"])).toMatch(/^mon +2\.1 +2 /m);
    await helm(["upgrade", "mon", chart, "--set=replicas=3", ...WAIT]);
    expect(await kubectl(["get", "watchers"])).toMatch(/^mon +2\.1 +3 /m);
    await helm(["uninstall", "mon", ...WAIT]);
    expect(await kubectl(["get", "monitors", "-o", "name"])).toBe("");
  });

  const hasHelm3 = findTool("helm-3") !== undefined;
  it.skipIf(!hasHelm3)("manages a chart with helm 3, which uses client-side apply", async () => {
    const helm3 = (words: readonly string[]): Promise<string> => helm(words, "helm-3");
    await helm3(["install", "shop", CHART, ...WAIT]);
    await helm3(["upgrade", "shop", CHART, "--set=replicas=2,annotated=false", ...WAIT]);
    const { metadata, spec } = await deployment();
    expect(spec.replicas).toBe(2);
    expect(metadata.annotations).not.toHaveProperty(["example.com/owner"]);
    expect(await helm3(["test", "shop"])).toMatch(/Phase: +Succeeded/);
    await helm3(["rollback", "shop", "1", ...WAIT]);
    expect((await deployment()).spec.replicas).toBe(1);
    await helm3(["uninstall", "shop", ...WAIT]);
    expect(await kubectl(["get", "deployments,configmaps,secrets", "-o", "name"])).toBe(
      "configmap/kube-root-ca.crt\n",
    );
  });

  it.skipIf(!hasHelm3).each(["helm", "helm-3"] as const)(
    "sagong deploy keeps the passwords that a chart finds by lookup, with %s",
    async (program) => {
      const bin = `${cluster.dataDir}/bin-${program}`;
      mkdirSync(bin);
      symlinkSync(findTool(program) ?? program, `${bin}/helm`);
      const env = { ...environment(), PATH: `${bin}:${process.env["PATH"]}` };
      const chart = fileURLToPath(new URL("support/charts/vault", import.meta.url));
      const sagong = async (...words: readonly string[]): Promise<string> =>
        requireOutput(await cluster.sagong([...words, "-n", program], { env }), words);
      await sagong("deploy", "--yes", "-f", chart);
      expect(await sagong("deploy", "--yes", "-f", chart)).toContain("Nothing has changed");
      expect(await sagong("status")).toMatch(/@.* release 1: login, once\n/);
    },
  );

  /** helm's own files are stored in the cluster's folder. */
  function environment(): Readonly<Record<string, string>> {
    const folder = `${cluster.dataDir}/helm`;
    return {
      KUBECONFIG: cluster.kubeconfig,
      HELM_CACHE_HOME: folder,
      HELM_CONFIG_HOME: folder,
      HELM_DATA_HOME: folder,
    };
  }

  async function helm(args: readonly string[], program: Tool = "helm"): Promise<string> {
    return requireOutput(
      await run(findTool(program) ?? program, args, { env: environment() }),
      args,
    );
  }

  async function kubectl(args: readonly string[]): Promise<string> {
    return requireOutput(await cluster.kubectl(args), args);
  }

  async function deployment(): Promise<Deployment> {
    return JSON.parse(await kubectl(["get", "deployment", "shop", "-o", "json"])) as Deployment; // The requested kind.
  }
});

interface Deployment {
  readonly metadata: { readonly annotations: Readonly<Record<string, string>> };
  readonly spec: { readonly replicas: number };
}

function requireOutput({ code, stdout, stderr }: Outcome, args: readonly string[]): string {
  if (code !== 0) throw new Error(`${args.join(" ")} ended with ${code}: ${stderr}${stdout}`);
  return stdout;
}
