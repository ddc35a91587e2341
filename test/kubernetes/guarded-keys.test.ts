/**
 * Access to the keys in the store of `sagong start`. Plain clients can read everything except the
 * control plane's keys. Clients with a certificate of the store can read everything. A pod has the
 * same access as any other process.
 */
import { statSync } from "node:fs";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { LocalCluster } from "../support/local-cluster.ts";
import { findTool, type Outcome } from "../support/tools.ts";
import { retryUntil } from "../support/until.ts";

const SECRET = "/registry/secrets/default/password";
/** Timeout for a command. It takes a second on an idle machine. */
const COMMAND_MS = 200_000;
const PLAIN_TEXT = "correct horse battery staple";
const etcdctl = findTool("etcdctl");
const hasTools = findTool("kubectl") !== undefined && etcdctl !== undefined;

describe.skipIf(!hasTools).each([[[]], [["--single", "--members=1"]]])(
  "the control plane's keys of sagong start %j",
  (flags) => {
    const cluster = new LocalCluster(6_000, flags);
    const [endpoint = ""] = cluster.endpoints;
    const etcdctlAnonymously = (...args: string[]): Promise<Outcome> =>
      cluster.etcdctl(["--command-timeout=10s", ...args], { env: { ETCDCTL_ENDPOINTS: endpoint } });
    const etcdctlWithCertificate = (...args: string[]): Promise<Outcome> => {
      const file = (name: string): string => `${cluster.dataDir}/pki/etcd/${name}`;
      const certificate = [`--cert=${file("admin.crt")}`, `--key=${file("admin.key")}`];
      return etcdctlAnonymously(`--cacert=${file("ca.crt")}`, ...certificate, ...args);
    };

    beforeAll(async () => {
      await cluster.start();
      const secret = ["create", "secret", "generic", "password", `--from-literal=a=${PLAIN_TEXT}`];
      for (const { code, stderr } of [
        await cluster.kubectl(secret),
        await etcdctlAnonymously("put", "greeting", "hello"),
      ]) {
        if (code !== 0) throw new Error(stderr);
      }
    });
    afterAll(() => cluster.stop());

    it("are denied to etcdctl without a certificate, unlike all other keys", async () => {
      for (const args of [
        ["get", SECRET],
        ["get", "--prefix", "/registry"],
        ["del", SECRET],
      ]) {
        const outcome = await etcdctlAnonymously(...args);
        expect(outcome.stderr).toContain("etcdserver: permission denied");
        expect(outcome).toMatchObject({ code: 1, stdout: "" });
      }
      expect((await etcdctlAnonymously("get", "--prefix", "", "--keys-only")).stdout).toBe(
        "greeting\n\n",
      );
      expect((await etcdctlAnonymously("del", "--prefix", "")).stdout).toBe("1\n");
      expect((await cluster.kubectl(["get", "secret", "password", "-o", "name"])).stdout).toBe(
        "secret/password\n",
      );
    });

    it("are accessible to etcdctl with the admin's certificate", async () => {
      expect((await etcdctlWithCertificate("get", SECRET, "--keys-only")).stdout).toBe(
        `${SECRET}\n\n`,
      );
      const status = await etcdctlWithCertificate("endpoint", "health");
      expect(`${status.stdout}${status.stderr}`).toContain("is healthy");
    });

    it(
      "are included in a backup, because sagong kv finds the cluster's certificate",
      async () => {
        const file = `${cluster.dataDir}/backup.db`;
        const save = (env: Readonly<Record<string, string>>): Promise<Outcome> =>
          cluster.sagong(["kv", "snapshot", "save", file], {
            env: { ETCDCTL_ENDPOINTS: endpoint, ...env },
            timeoutMs: COMMAND_MS,
          });
        expect(await save({ KUBECONFIG: cluster.kubeconfig })).toMatchObject({ code: 0 });
        expect(statSync(file).size).toBeGreaterThan(0);
        const refused = await save({ KUBECONFIG: "" });
        expect(refused.code).toBe(1);
        expect(refused.stderr).toContain(
          "permission denied; only the user root (--user) can read a whole store",
        );
        expect(refused.stderr).toContain("--cert=DIR/pki/etcd/admin.crt");
      },
      2 * COMMAND_MS,
    );

    it("are denied to a pod's process, on both the client and the peer port", async () => {
      const peer = endpoint.replace(/\d+$/, (port) => String(Number(port) + 1));
      const read = (where: string): string =>
        `${etcdctl} --command-timeout=3s --endpoints=${where} get ${SECRET}; echo "${where}: $?"`;
      const pod = {
        apiVersion: "v1",
        kind: "Pod",
        metadata: { name: "curious" },
        spec: {
          restartPolicy: "Never",
          // The store would not even accept the connection of another user.
          securityContext: { runAsUser: process.getuid?.() },
          containers: [
            {
              name: "curious",
              image: "etcdctl",
              command: ["sh", "-c", `${read(endpoint)}; ${read(peer)}`],
              env: [{ name: "ETCDCTL_API", value: "3" }],
            },
          ],
        },
      };
      await cluster.kubectl(["apply", "-f", "-"], { input: JSON.stringify(pod) });
      const logs = await retryUntil("the pod has tried", 60_000, async () => {
        const { stdout } = await cluster.kubectl(["logs", "curious"]);
        expect(stdout).toContain(`${peer}: 1`);
        return stdout;
      });
      expect(logs).toContain("etcdserver: permission denied");
      expect(logs).toContain(`${endpoint}: 1`);
      expect(logs).not.toContain(PLAIN_TEXT);
    });
  },
);
