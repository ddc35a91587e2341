// @ts-check
/**
 * Starts etcd and kube-apiserver as controller-runtime's envtest does: the same order, the same
 * flags, its own certificates, and a health check every 100 ms.
 */
import { execFile, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, writeFileSync } from "node:fs";
import { request as plainRequest } from "node:http";
import { request as secureRequest } from "node:https";
import { setTimeout as sleep } from "node:timers/promises";
import { promisify } from "node:util";
import { realClock } from "@sagong/base/real";
import { openPki } from "@sagong/client/pki";
import { freePorts } from "../shared/clusters.mjs";

const POLL_MS = 100;

/**
 * @typedef {{ etcd: string, apiServer: string }} Programs
 * @typedef {import("node:child_process").ChildProcess} Child
 * @typedef {import("node:https").RequestOptions} RequestOptions
 */

/** The paths in the output of `sagong envtest`, as a shell reads them. @param {string} output */
export async function programsIn(output) {
  const script = `${output}\nprintf '%s\\n' "$TEST_ASSET_ETCD" "$TEST_ASSET_KUBE_APISERVER"`;
  const { stdout } = await promisify(execFile)("sh", ["-c", script]);
  const [etcd = "", apiServer = ""] = stdout.split("\n");
  return { etcd, apiServer };
}

export class TestEnvironment {
  /** @type {Child[]} */
  children = [];
  /** The error output of both programs. */
  log = "";
  etcdUrl = "";
  #url = "";
  #folder;
  /** @type {RequestOptions} */
  #credentials = {};

  /** @param {string} folder the working folder; `certs` and `data` are created in it */
  constructor(folder) {
    this.#folder = folder;
  }

  /** Writes the certificates, and chooses the ports. */
  async prepare() {
    const folder = this.#folder;
    const pki = await openPki(`${folder}/authority`, { clock: realClock() });
    const admin = { commonName: "admin", organization: "system:masters" };
    this.#credentials = { ca: pki.ca, ...(await pki.clientCertificate("admin", admin)) };
    for (const name of ["certs", "data"]) mkdirSync(`${folder}/${name}`);
    for (const [name, text] of Object.entries({
      "apiserver.crt": pki.apiServer.cert,
      "apiserver.key": pki.apiServer.key,
      "client-cert-auth-ca.crt": pki.ca,
      "sa-signer.crt": pki.authority.cert,
      "sa-signer.key": pki.authority.key,
    })) {
      writeFileSync(`${folder}/certs/${name}`, text);
    }
    const [etcdPort, securePort] = await freePorts(2);
    this.etcdUrl = `http://127.0.0.1:${etcdPort}`;
    this.#url = `https://127.0.0.1:${securePort}`;
  }

  /** @param {Programs} programs @param {readonly string[]} flags further flags of the API server */
  async start({ etcd, apiServer }, flags = []) {
    const skipsSync = await listsFlag(etcd, "unsafe-no-fsync");
    await this.#run(etcd, `${this.etcdUrl}/health`, [
      `--advertise-client-urls=${this.etcdUrl}`,
      `--data-dir=${this.#folder}/data`,
      `--listen-client-urls=${this.etcdUrl}`,
      "--listen-peer-urls=http://127.0.0.1:0",
      ...(skipsSync ? ["--unsafe-no-fsync=true"] : []),
    ]);
    await this.startApiServer(apiServer, flags);
  }

  /** @param {string} program @param {readonly string[]} flags */
  async startApiServer(program, flags = []) {
    const certs = `${this.#folder}/certs`;
    await this.#run(program, `${this.#url}/healthz`, [
      "--allow-privileged=true",
      "--authorization-mode=RBAC",
      "--bind-address=127.0.0.1",
      `--cert-dir=${certs}`,
      `--client-ca-file=${certs}/client-cert-auth-ca.crt`,
      "--disable-admission-plugins=ServiceAccount",
      `--etcd-servers=${this.etcdUrl}`,
      `--secure-port=${new URL(this.#url).port}`,
      `--service-account-issuer=${this.#url}/`,
      `--service-account-key-file=${certs}/sa-signer.crt`,
      `--service-account-signing-key-file=${certs}/sa-signer.key`,
      "--service-cluster-ip-range=10.0.0.0/24",
      ...((await listsFlag(program, "insecure-port")) ? ["--insecure-port=0"] : []),
      ...flags,
    ]);
  }

  /**
   * Sends a request as the admin, and trusts only the test's own authority.
   * @param {string} method @param {string} path @param {object} [body]
   */
  async call(method, path, body) {
    const options = { ...this.#credentials, method };
    const { code, text } = await send(`${this.#url}${path}`, options, body);
    return { code, body: text.startsWith("{") ? JSON.parse(text) : text };
  }

  /** Stops the last `count` programs, and returns their exit codes. */
  async stop(count = this.children.length) {
    const codes = [];
    while (codes.length < count) {
      const child = this.children.pop();
      if (child && isRunning(child) && child.kill("SIGTERM")) await once(child, "exit");
      codes.push(child?.exitCode);
    }
    return codes;
  }

  /** @param {string} program @param {string} health @param {readonly string[]} args */
  async #run(program, health, args) {
    const child = spawn(program, args, { cwd: this.#folder, stdio: ["ignore", "ignore", "pipe"] });
    this.children.push(child);
    child.stderr.on("data", (chunk) => (this.log += chunk));
    while (isRunning(child)) {
      // The connection is refused until the program listens.
      const answer = await send(health, { ca: this.#credentials.ca }).catch(() => undefined);
      if (answer?.code === 200) return;
      await sleep(POLL_MS);
    }
    throw new Error(`${program} has ended:\n${this.log}`);
  }
}

/** @param {Child} child */
function isRunning({ exitCode, signalCode }) {
  return exitCode === null && signalCode === null;
}

/** @param {string} program @param {string} flag */
async function listsFlag(program, flag) {
  const { stdout, stderr } = await promisify(execFile)(program, ["--help"]);
  return new RegExp(`^\\s*--${flag}\\b`, "m").test(`${stdout}${stderr}`);
}

/** @param {string} url @param {RequestOptions} options @param {object} [body] */
async function send(url, options, body) {
  const request = url.startsWith("https:") ? secureRequest : plainRequest;
  const headers = { "content-type": "application/json" };
  const sent = request(url, { ...options, headers, agent: false }).end(JSON.stringify(body));
  const [response] = await once(sent, "response");
  const text = Buffer.concat(await response.toArray()).toString();
  return { code: Number(response.statusCode), text };
}
