// @ts-check
/**
 * A real kube-apiserver for comparisons. It runs on an etcd or a Sagong store, on a free loopback
 * port.
 */
import { spawn } from "node:child_process";
import { generateKeyPairSync } from "node:crypto";
import { once } from "node:events";
import { closeSync, mkdirSync, openSync, readFileSync, writeFileSync } from "node:fs";
import { request } from "node:https";
import { freePorts } from "../../bench/shared/clusters.mjs";

const START_LIMIT_MS = 600_000;
const POLL_MS = 500;
const TOKEN = "compare";

export class KubeApiServer {
  url = "";
  pid = 0;
  /** The server uses a self-signed certificate. */
  options = { rejectUnauthorized: false };
  headers = { authorization: `Bearer ${TOKEN}` };
  #folder;
  /** @type {(signal: NodeJS.Signals) => Promise<void>} */
  #end = async () => {};

  /** @param {string} folder for its keys and its log */
  constructor(folder) {
    this.#folder = folder;
    mkdirSync(folder, { recursive: true });
  }

  /** @param {{ binary: string, endpoints: readonly string[], flags?: readonly string[] }} options */
  async start({ binary, endpoints, flags = [] }) {
    const folder = this.#folder;
    const [port = 0] = await freePorts(1);
    const { publicKey, privateKey } = generateKeyPairSync("rsa", {
      modulusLength: 2048,
      publicKeyEncoding: { type: "spki", format: "pem" },
      privateKeyEncoding: { type: "pkcs8", format: "pem" },
    });
    writeFileSync(`${folder}/key.pem`, privateKey);
    writeFileSync(`${folder}/public.pem`, publicKey);
    writeFileSync(`${folder}/tokens.csv`, `${TOKEN},admin,1,"system:masters"\n`);
    const log = openSync(`${folder}/log`, "a");
    const started = spawn(
      binary,
      [
        `--etcd-servers=${endpoints.join(",")}`,
        "--bind-address=127.0.0.1",
        // An address reserved for documentation. It is only written into an object, and nothing
        // connects to it.
        "--advertise-address=192.0.2.1",
        "--endpoint-reconciler-type=none",
        `--secure-port=${port}`,
        `--cert-dir=${folder}/certificates`,
        "--service-account-issuer=https://kubernetes.default.svc",
        `--service-account-key-file=${folder}/public.pem`,
        `--service-account-signing-key-file=${folder}/key.pem`,
        `--token-auth-file=${folder}/tokens.csv`,
        "--authorization-mode=RBAC",
        "--allow-privileged=true",
        "--service-cluster-ip-range=10.96.0.0/16",
        ...flags,
      ],
      { stdio: ["ignore", log, log] },
    );
    closeSync(log);
    await once(started, "spawn"); // Rejects if the program does not exist.
    this.pid = started.pid ?? 0;
    this.#end = async (signal) => {
      if (started.exitCode !== null || started.signalCode !== null) return;
      const exited = once(started, "exit");
      started.kill(signal);
      await exited;
    };
    this.url = `https://127.0.0.1:${port}`;
    await this.#waitUntilReady(() => started.exitCode !== null);
  }

  /**
   * Waits with a POST, because some builds of old releases fail permanently if the first request is
   * a GET.
   * @param {() => boolean} hasEnded
   */
  async #waitUntilReady(hasEnded) {
    const end = performance.now() + START_LIMIT_MS;
    for (;;) {
      const status = await this.#probe().catch(() => 0); // The server is not listening yet.
      if (status === 201) return;
      if (performance.now() > end || hasEnded())
        throw new Error(readFileSync(`${this.#folder}/log`, "utf8").slice(-2_000));
      await new Promise((resolve) => setTimeout(resolve, POLL_MS));
    }
  }

  async #probe() {
    const url = `${this.url}/api/v1/namespaces/default/configmaps?dryRun=All`;
    const headers = { ...this.headers, "content-type": "application/json" };
    const asked = request(url, { ...this.options, headers, agent: false, method: "POST" });
    asked.end(JSON.stringify({ metadata: { name: "ready" } }));
    const [answer] = await once(asked, "response");
    answer.resume();
    return answer.statusCode;
  }

  /** Ends the process, if it runs. @param {NodeJS.Signals} [signal] */
  stop(signal = "SIGTERM") {
    return this.#end(signal);
  }
}
