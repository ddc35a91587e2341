/** `sagong status`, and the summary of `sagong why`, with a real API server. */
import { execFile } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { ApiError } from "@sagong/api";
import type { Io } from "@sagong/base/terminal";
import { findKubeconfig, RestConnection } from "@sagong/client/rest";
import { openSession } from "@sagong/client/session";
import { startAnsweringServer } from "@sagong/fixtures/answering-server";
import { readClusterStatus } from "@sagong/insight/status";
import { afterAll, beforeAll, expect, it, onTestFinished } from "vitest";
import { applyCommand } from "../src/objects/apply.ts";
import { deleteCommand } from "../src/objects/delete.ts";
import { rolloutCommand } from "../src/objects/rollout.ts";
import { statusCommand } from "../src/objects/status.ts";
import { waitCommand } from "../src/objects/wait.ts";
import { whyCommand } from "../src/objects/why.ts";
import {
  type CommandsInNamespace,
  namespaceFactory,
  type ObjectsCluster,
  openObjectsCluster,
} from "./objects-cluster.ts";

const LIMIT_MS = 60_000;
const SAGONG = fileURLToPath(new URL("../bin/sagong.mjs", import.meta.url));

function deployment(name: string, more: object = {}): object {
  const labels = { app: name };
  const containers = [{ name, image: "none:1", command: ["sleep", "600"], ...more }];
  const template = { metadata: { labels }, spec: { terminationGracePeriodSeconds: 1, containers } };
  const spec = { replicas: 2, selector: { matchLabels: labels }, template };
  return { apiVersion: "apps/v1", kind: "Deployment", metadata: { name, labels }, spec };
}

let cluster: ObjectsCluster;
let inNamespace: () => Promise<CommandsInNamespace>;
let healthy: CommandsInNamespace;
/** Two deployments need one secret, which does not exist. */
let broken: CommandsInNamespace;
beforeAll(async () => {
  cluster = await openObjectsCluster();
  inNamespace = namespaceFactory(cluster);
  [healthy, broken] = [await inNamespace(), await inNamespace()];
  const needsKeys = { envFrom: [{ secretRef: { name: "keys" } }] };
  const spec = { selector: { app: "web" }, ports: [{ port: 80 }] };
  const service = { apiVersion: "v1", kind: "Service", metadata: { name: "web" }, spec };
  const items = [deployment("web", needsKeys), deployment("mail", needsKeys), service];
  const list = JSON.stringify({ apiVersion: "v1", kind: "List", items });
  await broken.run(applyCommand, "-f -", { stdin: list });
  await healthy.run(applyCommand, "-f -", { stdin: JSON.stringify(deployment("web")) });
  await healthy.run(rolloutCommand, "status deployment/web");
  await broken.run(waitCommand, "--for=jsonpath={.status.replicas}=2 deployment --all");
  const reason = "{.status.containerStatuses[0].state.waiting.reason}=CreateContainerConfigError";
  await broken.run(waitCommand, `--for=jsonpath=${reason} pod --all`);
}, LIMIT_MS);
afterAll(() => cluster.close(), LIMIT_MS);

it("sagong why prints a cause once and first, and then what suffers from it", async () => {
  const { code, out } = await broken.run(whyCommand, "");
  expect(out).toMatch(/^pod\/.* needs secret\/keys, which does not exist/);
  expect(out.match(/which does not exist/g)).toHaveLength(1);
  expect(out).toMatch(
    /It affects:\n {2}deployment\/mail .*\n {2}deployment\/web .*\n {2}service\/web /,
  );
  expect(code).toBe(0);
});

it("sagong why without an object keeps to the selector", async () => {
  const { out } = await broken.run(whyCommand, "-l app=mail -o json");
  expect(JSON.parse(out)).toMatchObject({ about: "deployment/mail", isWell: false });
});

it("sagong why names the change that broke a service, and its undo", async () => {
  const { run } = await inNamespace();
  const service = (app: string) => ({
    stdin: JSON.stringify({
      apiVersion: "v1",
      kind: "Service",
      metadata: { name: "web" },
      spec: { selector: { app }, ports: [{ port: 80 }] },
    }),
  });
  await run(applyCommand, "-f -", service("web"));
  expect((await run(whyCommand, "service/web")).out).not.toContain("sagong undo");
  await run(applyCommand, "-f -", service("wbe"));
  const { out } = await run(whyCommand, "service/web");
  await run(deleteCommand, "service/web");
  expect(out).toMatch(/service\/web was changed .*: spec.selector.app: web → wbe\n/);
  expect(out).toContain("sagong undo service/web");
});

it.each([
  ["why", whyCommand],
  ["status", statusCommand],
])("sagong %s --exit-code ends with 3 only if something is wrong", async (_name, command) => {
  expect((await healthy.run(command, "--exit-code")).code).toBe(0);
  expect((await broken.run(command, "--exit-code")).code).toBe(3);
  expect(await cluster.run(command, "-n defualt --exit-code")).toMatchObject({
    code: 1,
    err: expect.stringContaining('"defualt" not found'),
  });
});

it("sagong status shows the incident, the apps and the latest changes", async () => {
  const { out } = await cluster.run(statusCommand, "");
  expect(out).toMatch(/^▲ 1 incident .* 1 of 1 node healthy\n/);
  expect(out).toContain("affects deployment/mail, deployment/web, service/web");
  expect(out).toMatch(/▲ test-2 +failing +0\/4\n● test-1 +healthy +2\/2\n/);
  expect(JSON.parse((await healthy.run(statusCommand, "-o json")).out)).toMatchObject({
    state: "healthy",
    incidents: [],
    apps: [{ name: "test-1", workloads: [{ name: "web", state: "healthy" }] }],
  });
});

it("sagong status names the store if it does not answer", async () => {
  const error = new ApiError("Timeout", "etcdserver: request timed out: Deadline exceeded");
  const silent = await startAnsweringServer(() => ({ code: 504, body: error.toStatus() }));
  onTestFinished(() => silent.close());
  const path = `${cluster.dir}/silent.kubeconfig`;
  const text = readFileSync(cluster.kubeconfig, "utf8");
  writeFileSync(path, text.replace(/https:\/\/[\w.:]+/, silent.url));
  const { code, err } = await cluster.run(statusCommand, ["--kubeconfig", path]);
  expect(err).toMatch(/^Error from server \(Timeout\): .*\n.*majority.*`sagong doctor`/);
  expect(code).toBe(1);
});

it("explains only what looks unhealthy if there are too many pods, and says so", async () => {
  const config = findKubeconfig({ kubeconfig: cluster.kubeconfig, context: undefined, env: {} });
  const connection = new RestConnection(config);
  try {
    const { signal } = new AbortController();
    const session = await openSession(connection, config, { io: {} as Io, signal });
    const { status, verdicts } = await readClusterStatus(session, { maxPods: 5 });
    expect(status).toMatchObject({ state: "failing", checked: 2, incidents: [{}] });
    expect(status.unchecked).toEqual([expect.stringContaining("6 pods are too many")]);
    expect(verdicts).toBeUndefined();
  } finally {
    connection.close();
  }
});

function runAlone(words: readonly string[], kubeconfig: string): Promise<string> {
  const [program = "", ...args] = words;
  const env = { PATH: process.env["PATH"], KUBECONFIG: kubeconfig };
  return new Promise((resolve) => {
    execFile(program, args, { env, cwd: cluster.dir }, (_error, stdout) => resolve(stdout));
  });
}

it.runIf(process.platform === "linux")(
  "sagong alone shows the status in a terminal, and the help in a pipe or without a cluster",
  async () => {
    const inTerminal = ["script", "-qec", `'${process.execPath}' '${SAGONG}'`, "/dev/null"];
    const [status, piped, alone] = await Promise.all([
      runAlone(inTerminal, cluster.kubeconfig),
      runAlone([process.execPath, SAGONG], cluster.kubeconfig),
      runAlone(inTerminal, "/dev/null"),
    ]);
    expect(status).toContain("1 incident");
    expect(piped).toContain("Usage: sagong <command>");
    expect(alone).toContain("Run a cluster:");
  },
  LIMIT_MS,
);

it(
  "no report quotes the Secret that a crashing pod has printed",
  { timeout: LIMIT_MS },
  async () => {
    const own = await inNamespace();
    const stringData = { PIN: "zebra-91-canary", WORD: "quokka" };
    const secret = { apiVersion: "v1", kind: "Secret", metadata: { name: "keys" }, stringData };
    const script = ["sh", "-c", 'echo "Error: cannot log in with $PIN or $WORD"; exit 1'];
    const leaking = deployment("web", {
      command: script,
      envFrom: [{ secretRef: { name: "keys" } }],
    });
    const list = JSON.stringify({ apiVersion: "v1", kind: "List", items: [secret, leaking] });
    await own.run(applyCommand, "-f -", { stdin: list });
    const quote = "cannot log in with *** or ***";
    const report = async (...run: Parameters<typeof own.run>) => (await own.run(...run)).out;
    const untilCrashed = { timeout: LIMIT_MS / 2, interval: 250 };
    for (const [command, words] of [
      [whyCommand, "deployment/web"],
      [whyCommand, "-o json"],
      [statusCommand, "-o json"],
    ] as const) {
      await expect.poll(() => report(command, words), untilCrashed).toContain(quote);
      expect(await report(command, words)).not.toMatch(/canary|quokka/);
    }
  },
);
