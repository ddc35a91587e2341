/**
 * Kubernetes' own controller manager and scheduler in place of Sagong's: on Sagong's API server and
 * store, with Sagong's node agent.
 */
import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { fileURLToPath } from "node:url";
import { realClock } from "@sagong/base/real";
import { openPki, writeKubeconfig } from "@sagong/client/pki";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { findTool, type Outcome, run } from "../support/tools.ts";
import { retryUntil } from "../support/until.ts";
import { SAGONG } from "../support/sagong-program.ts";

const WEB = fileURLToPath(new URL("../support/web.yaml", import.meta.url));
const programs = ["kubectl", "kube-controller-manager", "kube-scheduler"] as const;
const [kubectlPath = "", managerPath = "", schedulerPath = ""] = programs.map(findTool);
const hasPrograms = [kubectlPath, managerPath, schedulerPath].every((path) => path !== "");
const STORE = "http://127.0.0.1:14379";
const STORE_PEER = "http://127.0.0.1:14380";
const API_PORT = 14_443;
const LIMIT_MS = 60_000;

/** A claim. kube-scheduler waits for its volume before it binds the pod. */
const KEPT = {
  apiVersion: "v1",
  kind: "List",
  items: [
    {
      apiVersion: "v1",
      kind: "PersistentVolumeClaim",
      metadata: { name: "kept" },
      spec: { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Mi" } } },
    },
    {
      apiVersion: "batch/v1",
      kind: "Job",
      metadata: { name: "keep" },
      spec: {
        template: {
          spec: {
            restartPolicy: "Never",
            containers: [
              {
                name: "keep",
                image: "host",
                command: ["true"],
                volumeMounts: [{ name: "kept", mountPath: "/kept" }],
              },
            ],
            volumes: [{ name: "kept", persistentVolumeClaim: { claimName: "kept" } }],
          },
        },
      },
    },
  ],
};

describe.skipIf(!hasPrograms)("kube-controller-manager and kube-scheduler", () => {
  const dir = mkdtempSync(`${tmpdir()}/sagong-originals-`);
  const pkiDir = `${dir}/pki`;
  const kubeconfig = `${dir}/kubeconfig`;
  const started: { readonly child: ChildProcess; readonly output: () => string }[] = [];

  function start(program: string, ...args: readonly string[]): void {
    const child = spawn(program, args, { stdio: ["ignore", "pipe", "pipe"] });
    let text = "";
    for (const stream of [child.stdout, child.stderr]) {
      stream.on("data", (chunk: Buffer) => (text += chunk.toString("utf8")));
    }
    started.push({ child, output: () => text });
  }

  const kubectl = (args: readonly string[], input?: string): Promise<Outcome> =>
    run(kubectlPath, args, { env: { KUBECONFIG: kubeconfig }, ...(input && { input }) });

  /** Flag with a new kubeconfig for a component, like those of `sagong start`. */
  async function kubeconfigFlagFor(component: string): Promise<string> {
    const pki = await openPki(pkiDir, { clock: realClock(), say: () => undefined });
    const isNode = component.startsWith("node-");
    const user = isNode ? `system:node:${component}` : `system:${component}`;
    const pair = isNode
      ? await pki.nodeCertificate(component, ["127.0.0.1"])
      : await pki.clientCertificate(component, { commonName: user, organization: "" });
    const path = `${pkiDir}/${component}.kubeconfig`;
    const server = `https://127.0.0.1:${API_PORT}`;
    writeKubeconfig(path, { server, ca: pki.ca, user, pair });
    return `--kubeconfig=${path}`;
  }

  beforeAll(async () => {
    start(
      process.execPath,
      SAGONG,
      "store",
      `--data-dir=${dir}/store`,
      `--listen-client-urls=${STORE}`,
      `--advertise-client-urls=${STORE}`,
      `--listen-peer-urls=${STORE_PEER}`,
      `--initial-advertise-peer-urls=${STORE_PEER}`,
      `--initial-cluster=default=${STORE_PEER}`,
    );
    start(
      process.execPath,
      SAGONG,
      "apiserver",
      `--etcd-servers=${STORE}`,
      `--secure-port=${API_PORT}`,
      "--object-port=14444",
      `--cert-dir=${pkiDir}`,
      `--kubeconfig=${kubeconfig}`,
    );
    await retryUntil("the API server answers", LIMIT_MS, async () => {
      const { code, stderr } = await kubectl(["get", "namespace", "default"]);
      if (code !== 0) throw new Error(stderr);
    });
    const local = ["--leader-elect=false", "--bind-address=127.0.0.1"];
    start(
      managerPath,
      await kubeconfigFlagFor("kube-controller-manager"),
      ...local,
      "--secure-port=14257",
      "--use-service-account-credentials",
      `--root-ca-file=${pkiDir}/ca.crt`,
      `--service-account-private-key-file=${pkiDir}/sa.key`,
    );
    start(
      schedulerPath,
      await kubeconfigFlagFor("kube-scheduler"),
      ...local,
      "--secure-port=14259",
    );
    start(
      process.execPath,
      SAGONG,
      "node",
      "--node-name=node-1",
      await kubeconfigFlagFor("node-1"),
      `--data-dir=${dir}/node`,
      "--port=14250",
      "--pod-cidr=127.201.0.0/16",
      "--container-runtime=process",
      "--shutdown-grace-period=5s",
    );
  });

  afterAll(async () => {
    for (const { child } of started.toReversed()) {
      if (child.exitCode !== null || child.signalCode !== null) continue;
      const exited = once(child, "exit");
      child.kill("SIGTERM");
      await exited;
    }
    rmSync(dir, { recursive: true, force: true });
  });

  it("bring a Deployment's pods to ready, and run a Job with a new volume", async () => {
    expect((await kubectl(["apply", "-f", WEB])).stderr).toBe("");
    expect((await kubectl(["create", "-f", "-"], JSON.stringify(KEPT))).stderr).toBe("");
    await retryUntil("the deployment is complete", LIMIT_MS, async () => {
      const { stdout, stderr } = await kubectl(["rollout", "status", "deployment/web"]);
      expect(`${stdout}${stderr}`).toContain("successfully rolled out");
    });
    const completed = ["wait", "--for=condition=Complete", "job/keep", "--timeout=60s"];
    expect(await kubectl(completed)).toMatchObject({ code: 0 });
    const ready = "jsonpath={.items[*].endpoints[*].conditions.ready}";
    await retryUntil("the service has endpoints", LIMIT_MS, async () => {
      const slices = ["get", "endpointslices", "-l", "kubernetes.io/service-name=web"];
      const { stdout } = await kubectl([...slices, "-o", ready]);
      expect(stdout).toBe("true true true");
    });
  });

  it("delete the dependents of a deleted object", async () => {
    expect((await kubectl(["delete", "deployment/web", "job/keep"])).code).toBe(0);
    await retryUntil("the pods are deleted", LIMIT_MS, async () => {
      expect((await kubectl(["get", "pods", "-o", "name"])).stdout).toBe("");
    });
    const ended = started.filter(({ child }) => child.exitCode !== null);
    expect(ended.map(({ output }) => output().slice(-2_000))).toEqual([]);
  });
});
