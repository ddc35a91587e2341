/**
 * `sagong upgrade` of three machines while clients use the cluster. A new version replaces the
 * program of each machine first, as npm does.
 */
import { spawn } from "node:child_process";
import { randomUUID } from "node:crypto";
import { once } from "node:events";
import { mkdirSync, mkdtempSync, readFileSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { text } from "node:stream/consumers";
import { fileURLToPath } from "node:url";
import { removeTreeSync } from "@sagong/base/real";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { ControlPlane, SAGONG, WAIT_MS } from "./support/control-plane.ts";
import { hasMachines } from "../support/machines.ts";
import { repositoryRoot } from "../support/repository-root.ts";
import { spreadDeployment } from "./support/spread-deployment.ts";
import { findTool } from "../support/tools.ts";
import { retryUntil } from "../support/until.ts";

const kubectl = findTool("kubectl");
const TEST_MS = 600_000;
const ADDRESSES = { a: "10.50.0.1", b: "10.50.0.2", c: "10.50.0.3" };
const NAMES = Object.keys(ADDRESSES);
const CLIENTS = fileURLToPath(new URL("support/machine-clients.mjs", import.meta.url));
const SERVER = "require('http').createServer((_, answer) => answer.end()).listen(8080)";
const OBJECTS = {
  apiVersion: "v1",
  kind: "List",
  items: [
    spreadDeployment(NAMES.length, {
      command: [process.execPath, "-e", SERVER],
      // With the default of one second, a busy machine could take all pods out of the service.
      readinessProbe: { httpGet: { port: 8080 }, periodSeconds: 1, timeoutSeconds: 10 },
    }),
    {
      apiVersion: "v1",
      kind: "Service",
      metadata: { name: "web" },
      spec: { selector: { app: "web" }, ports: [{ port: 80, targetPort: 8080 }] },
    },
    {
      apiVersion: "networking.k8s.io/v1",
      kind: "Ingress",
      metadata: { name: "web" },
      spec: { defaultBackend: { service: { name: "web", port: { number: 80 } } } },
    },
  ],
};

interface ClientResults {
  readonly done: number;
  readonly failures: readonly string[];
  readonly repeated: number;
  readonly longestGapMs: number;
}

describe.skipIf(!hasMachines() || kubectl === undefined)("sagong upgrade", () => {
  const dir = mkdtempSync(`${tmpdir()}/sagong-upgrade-`);
  const programOf = (machine: string): string => `${dir}/${machine}/sagong.mjs`;
  let plane: ControlPlane;

  /** Installs the current version on a machine. Its processes have the title `version`. */
  function install(machine: string, version: string): void {
    removeTreeSync(`${dir}/${machine}`);
    mkdirSync(`${dir}/${machine}`);
    const main = `${repositoryRoot()}/packages/cli/bin/sagong.mjs`;
    const program = `process.title = ${JSON.stringify(version)};\nawait import(${JSON.stringify(main)});\n`;
    writeFileSync(programOf(machine), program);
  }

  beforeAll(async () => {
    for (const name of NAMES) install(name, "old");
    plane = await ControlPlane.open(ADDRESSES, { isSingle: false, programOf });
    await plane.start("a", "init --node-name a");
    const words = await plane.joinArguments("a");
    await Promise.all(["b", "c"].map((name) => plane.start(name, `${words} --node-name ${name}`)));
    await plane.kubectl("a", "apply -f -", JSON.stringify(OBJECTS));
    await retryUntil("the pods are ready", WAIT_MS, () =>
      plane.kubectl("a", "wait --for=condition=Available deployment/web --timeout=20s"),
    );
  }, TEST_MS);
  afterAll(async () => {
    await plane.close();
    removeTreeSync(dir);
  }, TEST_MS);

  /** Titles of all processes of a machine. */
  function versionsOn(machine: string): readonly string[] {
    const pid = plane.running.get(machine)?.child.pid;
    const children = readFileSync(`/proc/${pid}/task/${pid}/children`, "utf8").trim().split(" ");
    return children.map(
      (child) => readFileSync(`/proc/${child}/cmdline`, "utf8").split("\0", 1)[0] ?? "",
    );
  }

  /** Rejects until the proxy and the ingress of each machine have learned of the ready pods. */
  async function findWorkingUrls(): Promise<Readonly<Record<"service" | "ingress", string>>> {
    const address = await plane.kubectl("a", "get service web -o jsonpath={.spec.clusterIP}");
    const entry = await plane.kubectl(
      "a",
      "get service -n kube-system sagong-ingress -o jsonpath={.status.loadBalancer.ingress[0].ip}",
    );
    const urls = { service: `http://${address}/`, ingress: `http://${entry}/` };
    for (const [name, host] of Object.entries(ADDRESSES)) {
      const all = `${urls.service} ${urls.ingress} http://${host}:10080/`;
      await plane.machine(name).runOrThrow(`curl -sSf --fail-early --max-time 5 ${all}`);
    }
    return urls;
  }

  /** Starts clients on a machine. Returns the function that ends them and resolves with their results. */
  function startClients(
    name: string,
    urls: Readonly<Record<"service" | "ingress", string>>,
  ): () => Promise<string> {
    const folder = plane.folder(name);
    const options = {
      // If the test is repeated in this cluster, the objects of its last run still exist.
      name: `${name}-${randomUUID()}`,
      kubeconfig: `${folder}/kubeconfig`,
      kubectl,
      endpoints: Object.values(ADDRESSES).map((address) => `https://${address}:2379`),
      pki: `${folder}/pki/etcd`,
      ...urls,
    };
    const [program, ...args] = [...plane.machine(name).prefix, process.execPath, CLIENTS];
    const clients = spawn(program, [...args, JSON.stringify(options)], {
      stdio: ["pipe", "pipe", "inherit"],
    });
    const ended = Promise.all([text(clients.stdout), once(clients, "exit")]);
    return async () => {
      clients.stdin.end();
      return (await ended)[0];
    };
  }

  it(
    "loses no write, rejects no write, answers every request, and keeps all pods",
    async () => {
      const pods = (): Promise<string> =>
        plane.kubectl(
          "a",
          `get pods -o jsonpath='{range .items[*]}{.metadata.name} {.status.containerStatuses[0].state.running.startedAt}{"\\n"}{end}'`,
        );
      const before = await pods();
      const urls = await retryUntil("all routes work", WAIT_MS, findWorkingUrls);
      const clients = ["a", "b"].map((name) => startClients(name, urls));
      for (const name of NAMES) install(name, "new");
      const words = ["sh", "-c", `${SAGONG} upgrade --data-dir ${plane.folder("a")}`];
      const upgraded = await plane.machine("a").run(words, { timeoutMs: TEST_MS });
      const results = await Promise.all(clients.map((end) => end()));
      console.log(upgraded.stdout);
      expect(upgraded).toMatchObject({ code: 0, stderr: "" });
      for (const result of results) {
        const { lost, seen } = JSON.parse(result) as {
          lost: unknown;
          seen: Record<string, ClientResults>;
        };
        expect(lost).toEqual([]);
        for (const [client, { done, failures, repeated, longestGapMs }] of Object.entries(seen)) {
          console.log(
            `${client}: ${done} done, ${repeated} repeated, ${longestGapMs} ms at most without one`,
          );
          expect(failures, `Errors:\n${failures.join("\n")}`).toEqual([]);
          expect(done).toBeGreaterThan(0);
        }
      }
      expect(await pods()).toBe(before);
      expect(new Set(NAMES.flatMap(versionsOn))).toEqual(new Set(["new"]));
    },
    TEST_MS,
  );
});
