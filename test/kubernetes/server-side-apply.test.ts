/** Everyday use of `kubectl apply --server-side`, including objects from client-side apply. */
import { readFileSync } from "node:fs";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { LocalCluster } from "../support/local-cluster.ts";
import { findTool } from "../support/tools.ts";

/** The objects do not need to run. */
const BEFORE = readFileSync(new URL("support/apply-before.yaml", import.meta.url), "utf8").replace(
  "replicas: 1",
  "replicas: 0",
);
const AFTER = BEFORE.replace(', dropped: "2"', "").replace(", annotations: { note: first }", "");
const APPLY = ["apply", "--server-side", "-f", "-"];

describe.skipIf(findTool("kubectl") === undefined)("kubectl apply --server-side", () => {
  const cluster = new LocalCluster(8_000, ["--single", "--members=1"]);

  beforeAll(() => cluster.start());
  afterAll(() => cluster.stop());

  const ok = async (args: readonly string[], input = ""): Promise<string> => {
    const { code, stdout, stderr } = await cluster.kubectl(args, { input });
    if (code !== 0) throw new Error(`kubectl ${args.join(" ")} ended with ${code}: ${stderr}`);
    return stdout;
  };
  const managers = (name: string): Promise<string> =>
    ok(["get", name, "-o", "jsonpath={range .metadata.managedFields[*]}{.manager} {end}"]);

  it("creates, shows a diff, and removes what the manifest no longer has", async () => {
    const applied =
      "configmap/applied serverside-applied\ndeployment.apps/applied serverside-applied\n";
    expect(await ok(APPLY, BEFORE)).toBe(applied);
    // The diff would show what the controller writes between its two reads.
    await ok([
      "wait",
      "deployment/applied",
      `--for=jsonpath={.status.conditions[?(@.type=="Progressing")].reason}=NewReplicaSetAvailable`,
    ]);
    expect(
      (await cluster.kubectl(["diff", "--server-side", "-f", "-"], { input: BEFORE })).code,
    ).toBe(0);
    const diff = await cluster.kubectl(["diff", "--server-side", "-f", "-"], { input: AFTER });
    expect(diff.stdout).toMatch(/^- {2}dropped: "2"$/m);
    expect(await ok(APPLY, AFTER)).toBe(applied);
    expect(await ok(["get", "configmap", "applied", "-o", "jsonpath={.data}"])).toBe(
      '{"kept":"1"}',
    );
    const template = ["get", "deployment", "applied", "-o", "jsonpath={.spec.template.metadata}"];
    expect(await ok(template)).toBe('{"labels":{"app":"applied"}}');
  });

  it("reports the manager of a conflicting field, and overwrites it when forced", async () => {
    await ok(["label", "deployment", "applied", "app=other", "--overwrite"]);
    const refused = await cluster.kubectl(APPLY, { input: AFTER });
    expect(refused.code).toBe(1);
    expect(refused.stderr).toContain(
      'error: Apply failed with 1 conflict: conflict with "kubectl-label" using apps/v1: .metadata.labels.app',
    );
    await ok([...APPLY, "--force-conflicts"], AFTER);
    expect(
      await ok(["get", "deployment", "applied", "-o", "jsonpath={.metadata.labels.app}"]),
    ).toBe("applied");
    expect(await ok(["get", "configmap", "applied", "-o", "yaml"])).not.toContain("managedFields");
    const shown = ["get", "configmap", "applied", "-o", "yaml", "--show-managed-fields"];
    expect(await ok(shown)).toContain("manager: kubectl\n    operation: Apply\n");
  });

  it("migrates from client-side apply and back without a conflict", async () => {
    const manifest = BEFORE.replaceAll("applied", "moved");
    await ok(["apply", "-f", "-"], manifest);
    expect(await managers("configmap/moved")).toBe("kubectl-client-side-apply ");
    await ok(APPLY, AFTER.replaceAll("applied", "moved").replace('"1"', '"3"'));
    // kubectl stores the annotation under a separate manager, which has no time and comes first.
    expect(await managers("configmap/moved")).toBe("kubectl-last-applied kubectl ");
    expect(await ok(["get", "configmap", "moved", "-o", "jsonpath={.data}"])).toBe('{"kept":"3"}');
    expect(await ok(["apply", "-f", "-"], manifest)).toContain("configmap/moved configured");
    expect(await ok(["get", "configmap", "moved", "-o", "jsonpath={.data}"])).toBe(
      '{"dropped":"2","kept":"1"}',
    );
  });

  it("sagong apply --server-side works like kubectl's server-side apply", async () => {
    const { stdout } = await cluster.sagong(APPLY, { input: AFTER.replaceAll("applied", "ours") });
    expect(stdout).toContain("configmap/ours serverside-applied");
    expect(await managers("configmap/ours")).toBe("kubectl ");
    const shown = await cluster.sagong(["get", "configmap", "ours", "-o", "yaml"]);
    expect(shown.stdout).toContain('kept: "1"');
    expect(shown.stdout).not.toContain("managedFields");
  });
});
