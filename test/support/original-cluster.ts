/**
 * The original control plane on free loopback ports: etcd, kube-apiserver with RBAC,
 * kube-controller-manager and kube-scheduler. Sagong's node agents replace the kubelet.
 *
 * kube-apiserver refuses loopback addresses in endpoint slices. Services therefore have endpoints
 * only if `nodeFlags` gives the pods other addresses.
 */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { closeSync, mkdtempSync, openSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { realClock } from "@sagong/base/real";
import { freePorts } from "@sagong/base/testing";
import { type ClusterPki, openPki, writeKubeconfig } from "@sagong/client/pki";
import { type ClusterClient, connectCluster } from "@sagong/orchestrator/client";
import { claimPodRange, removeFolder } from "@sagong/orchestrator/parts";
import { KubeApiServer } from "../../scripts/verify/compare/kube-apiserver.mjs";
import { EtcdProcess } from "./etcd-process.ts";
import { SAGONG } from "./sagong-program.ts";
import { findTool, run } from "./tools.ts";
import { retryUntil } from "./until.ts";

export interface OriginalOptions {
  /** Number of node agents, named `node-1` and so on. Default: 0. */
  readonly nodes?: number;
  /** Flags of a node agent. Default: pods are processes with loopback addresses. */
  readonly nodeFlags?: (name: string) => readonly string[];
  readonly apiServerFlags?: readonly string[];
  readonly managerFlags?: readonly string[];
  /** The command that runs `sagong`. */
  readonly sagong?: readonly string[];
}

const PROGRAMS = ["etcd", "kube-apiserver", "kube-controller-manager", "kube-scheduler"] as const;
const WAIT_MS = 120_000;
const RBAC = "rbac.authorization.k8s.io";

export function hasOriginalCluster(): boolean {
  return PROGRAMS.every((name) => findTool(name) !== undefined);
}

/** Resolves when the controllers work and all nodes are ready. */
export async function startOriginalCluster(
  options: OriginalOptions = {},
): Promise<OriginalCluster> {
  const folder = mkdtempSync(join(tmpdir(), "sagong-original-"));
  const pki = await openPki(join(folder, "pki"), { clock: realClock(), say: console.log });
  const cluster = new OriginalCluster(folder, pki, options);
  try {
    await cluster.start();
    return cluster;
  } catch (error) {
    await cluster.stop();
    throw error;
  }
}

export class OriginalCluster {
  /** Holds the logs of the components. */
  readonly folder: string;
  /** The administrator's kubeconfig. */
  kubeconfig = "";
  apiServerPid = 0;
  readonly #pki: ClusterPki;
  readonly #options: OriginalOptions;
  /** `stop()` runs these in reverse order. */
  readonly #cleanups: (() => Promise<unknown>)[] = [];
  #server = "";
  #client: ClusterClient | undefined;

  constructor(folder: string, pki: ClusterPki, options: OriginalOptions) {
    this.folder = folder;
    this.#pki = pki;
    this.#options = options;
  }

  /** The administrator's client. */
  get client(): ClusterClient {
    this.#client ??= connectCluster({ kubeconfig: this.kubeconfig });
    return this.#client;
  }

  async start(): Promise<void> {
    await this.#startApiServer();
    // The controller manager exits if the server is not healthy within ten seconds.
    await retryUntil("kube-apiserver is ready", WAIT_MS, async () => {
      const words = ["get", "--raw=/readyz", `--kubeconfig=${this.kubeconfig}`];
      const { code, stderr } = await run(findTool("kubectl") ?? "kubectl", words);
      if (code !== 0) throw new Error(stderr);
    });
    await this.#startController("kube-scheduler", []);
    await this.#startController("kube-controller-manager", [
      "--use-service-account-credentials",
      `--root-ca-file=${this.folder}/pki/ca.crt`,
      `--service-account-private-key-file=${this.folder}/key.pem`,
      `--flex-volume-plugin-dir=${this.folder}/plugins`,
      ...(this.#options.managerFlags ?? []),
    ]);
    // Sagong's agent reads more than the node authorizer allows a kubelet.
    await this.client.apply([bindingOf("cluster-admin", "Group", "system:nodes")]);
    const nodes = Array.from({ length: this.#options.nodes ?? 0 }, (_, at) => `node-${at + 1}`);
    for (const name of nodes) await this.#startNode(name);
    await retryUntil("the controllers work, and the nodes are ready", WAIT_MS, async () => {
      await this.client.serviceAccounts.get("default", { namespace: "default" });
      for (const name of nodes) {
        const { spec } = await this.client.nodes.get(name);
        if (spec?.taints?.length) throw new Error(`${name} has ${JSON.stringify(spec.taints)}`);
      }
    });
  }

  /** Returns the kubeconfig of a user with the role `edit` in the namespace, which must exist. */
  async addUser(namespace: string): Promise<string> {
    const name = `editor-of-${namespace}`;
    await this.client.apply([bindingOf("edit", "User", name, namespace)]);
    const kubeconfig = await this.#addIdentity(name, "", namespace);
    const user = connectCluster({ kubeconfig });
    // The controller manager fills the role in steps. The right to read pods comes last.
    await retryUntil(`${name} has its rights`, WAIT_MS, () =>
      user.pods.list({ namespace }),
    ).finally(() => user.close());
    return kubeconfig;
  }

  /** Runs a component of Sagong, such as `dns`, until the cluster stops. */
  startComponent(name: string, words: readonly string[]): void {
    const { sagong = [process.execPath, SAGONG] } = this.#options;
    this.#spawn(name, [...sagong, ...words], "SIGTERM");
  }

  async stop(): Promise<void> {
    await this.#client?.close();
    for (const cleanUp of this.#cleanups.splice(0).toReversed()) await cleanUp();
    removeFolder(this.folder);
  }

  async #startApiServer(): Promise<void> {
    const etcd = new EtcdProcess();
    const server = new KubeApiServer(this.folder);
    this.#cleanups.push(() => Promise.all([server.stop("SIGKILL"), etcd.stop("SIGKILL")]));
    await etcd.start(pathOf("etcd"), ["--unsafe-no-fsync"]);
    const subject = { commonName: "kube-apiserver-kubelet-client", organization: "system:masters" };
    await this.#pki.clientCertificate("kubelet-client", subject);
    const pki = join(this.folder, "pki");
    await server.start({
      binary: pathOf("kube-apiserver"),
      endpoints: [`http://${etcd.endpoint}`],
      flags: [
        `--client-ca-file=${pki}/ca.crt`,
        `--tls-cert-file=${pki}/apiserver.crt`,
        `--tls-private-key-file=${pki}/apiserver.key`,
        `--kubelet-client-certificate=${pki}/kubelet-client.crt`,
        `--kubelet-client-key=${pki}/kubelet-client.key`,
        "--kubelet-preferred-address-types=InternalIP",
        "--feature-gates=MutatingAdmissionPolicy=true",
        "--runtime-config=admissionregistration.k8s.io/v1beta1=true",
        ...(this.#options.apiServerFlags ?? []),
      ],
    });
    this.apiServerPid = server.pid;
    this.#server = server.url;
    this.kubeconfig = await this.#addIdentity("kubernetes-admin", "system:masters");
  }

  async #startController(name: (typeof PROGRAMS)[number], flags: readonly string[]): Promise<void> {
    const kubeconfig = await this.#addIdentity(`system:${name}`, "");
    const common = ["--leader-elect=false", "--secure-port=0", "--kube-api-qps=500"];
    this.#spawn(name, [pathOf(name), `--kubeconfig=${kubeconfig}`, ...common, ...flags], "SIGKILL");
  }

  async #startNode(name: string): Promise<void> {
    const pair = await this.#pki.nodeCertificate(name, ["127.0.0.1"]);
    const [port] = await freePorts(1);
    this.startComponent(name, [
      "node",
      `--node-name=${name}`,
      `--kubeconfig=${this.#writeKubeconfig(name, pair)}`,
      `--data-dir=${this.folder}/${name}`,
      `--port=${port}`,
      "--shutdown-grace-period=5s",
      ...(this.#options.nodeFlags?.(name) ?? (await this.#claimLoopbackFlags())),
    ]);
  }

  async #claimLoopbackFlags(): Promise<readonly string[]> {
    const range = await claimPodRange();
    this.#cleanups.push(() => range.release());
    return ["--container-runtime=process", "--address=127.0.0.1", `--pod-cidr=${range.cidr}`];
  }

  async #addIdentity(user: string, organization: string, namespace?: string): Promise<string> {
    const pair = await this.#pki.clientCertificate(user, { commonName: user, organization });
    return this.#writeKubeconfig(user, pair, namespace);
  }

  #writeKubeconfig(user: string, pair: ClusterPki["apiServer"], namespace?: string): string {
    const path = join(this.folder, `${user}.kubeconfig`);
    writeKubeconfig(path, { server: this.#server, ca: this.#pki.ca, user, pair, namespace });
    return path;
  }

  #spawn(name: string, [program = "", ...args]: readonly string[], signal: NodeJS.Signals): void {
    const log = openSync(join(this.folder, `${name}.log`), "a");
    const child = spawn(program, args, { stdio: ["ignore", log, log] });
    closeSync(log);
    this.#cleanups.push(async () => child.kill(signal) && once(child, "exit"));
  }
}

function pathOf(name: (typeof PROGRAMS)[number]): string {
  const path = findTool(name);
  if (path === undefined) throw new Error(`${name} is missing: \`npm run tools\` installs it`);
  return path;
}

function bindingOf(role: string, kind: "Group" | "User", name: string, namespace?: string) {
  return {
    apiVersion: `${RBAC}/v1`,
    kind: namespace ? "RoleBinding" : "ClusterRoleBinding",
    metadata: { name, ...(namespace && { namespace }) },
    roleRef: { apiGroup: RBAC, kind: "ClusterRole", name: role },
    subjects: [{ apiGroup: RBAC, kind, name }],
  };
}
