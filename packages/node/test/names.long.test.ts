import { hostname } from "node:os";
import {
  type AgentCluster,
  FOREVER,
  openAgentCluster,
  PROCESS_TEST_TIMEOUT_MS,
} from "@sagong/fixtures/agent-cluster";
import { afterAll, beforeAll, describe, expect, it, vi } from "vitest";
import { canOverrideFiles } from "../src/agent/runtime/process/view/own-files.ts";

vi.setConfig({ testTimeout: PROCESS_TEST_TIMEOUT_MS, hookTimeout: PROCESS_TEST_TIMEOUT_MS });

const inCi = process.env["CI"] === "true";

let cluster: AgentCluster;
beforeAll(async () => {
  const clusterDns = ["127.109.128.10"];
  cluster = await openAgentCluster({ podCidr: "127.109.0.0/16", clusterDns });
});
afterAll(() => cluster.close());

/** Runs a script in a pod and returns the lines of its output. */
async function runForOutput(name: string, script: string, spec: object = {}): Promise<string[]> {
  const main = { name: "main", command: ["sh", "-c", script] };
  await cluster.run(name, [main], { restartPolicy: "Never", ...spec });
  await cluster.until(name, (pod) => expect(pod.status?.phase).toMatch(/Succeeded|Failed/));
  return (await cluster.log(name, "main")).trimEnd().split("\n");
}

const NAMES = "cat /proc/sys/kernel/hostname /etc/resolv.conf; grep -v '^#' /etc/hosts";

describe.skipIf(!canOverrideFiles() && !inCi)(
  "a pod's names (skipped: needs Linux and root)",
  () => {
    it("the pod has its own hostname, uses the cluster's DNS, and can resolve its own name", async () => {
      const lines = await runForOutput("db-0", `${NAMES}; echo $POD_IP`, {
        subdomain: "db",
        hostAliases: [{ ip: "192.0.2.9", hostnames: ["old-db"] }],
        dnsConfig: { options: [{ name: "ndots", value: "2" }] },
      });
      const ip = lines.at(-1);
      expect(lines[0]).toBe("db-0");
      expect(lines).toContain("nameserver 127.109.128.10");
      expect(lines[1]).toMatch(
        /^search default\.svc\.cluster\.local svc\.cluster\.local cluster\.local/,
      );
      expect(lines).toContain("options ndots:2");
      expect(lines).toContain(`${ip}\tdb-0.db.default.svc.cluster.local\tdb-0`);
      expect(lines).toContain("192.0.2.9\told-db");
    });

    it("the machine's names stay unchanged, and hostNetwork pods use them", async () => {
      const [name, ...lines] = await runForOutput("on-host", NAMES, { hostNetwork: true });
      expect(name).toBe(hostname());
      expect(lines.join()).not.toContain("cluster.local");
    });

    it("also apply to exec commands and to other users", async () => {
      const spec = { securityContext: { runAsUser: 1000 }, restartPolicy: "Always" };
      const command = ["sh", "-c", FOREVER];
      const probe = {
        exec: { command: ["sh", "-c", 'test "$(cat /proc/sys/kernel/hostname)" = named'] },
      };
      await cluster.run("named", [{ name: "main", command, startupProbe: probe }], spec);
      await cluster.until("named", (pod) =>
        expect(pod.status?.containerStatuses?.[0]?.started).toBe(true),
      );
    });
  },
);
