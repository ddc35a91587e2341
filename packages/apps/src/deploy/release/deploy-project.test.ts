/** The plans of a Compose project. */
import { once } from "node:events";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { DEPLOYMENTS, ifFound, INGRESSES, NAMESPACES, PODS } from "@sagong/api";
import { ApiCalls } from "@sagong/client/objects";
import { CommandError } from "@sagong/client/session";
import { digestOf } from "@sagong/node/images";
import { commandContext } from "@sagong/orchestrator/parts";
import { afterAll, beforeAll, expect, it, onTestFinished, vi } from "vitest";
import { openReleaseCluster, type ReleaseCluster } from "../../testing/release-cluster.ts";
import { controlServices } from "../operate/control-services.ts";
import type { ControlRequest } from "../operate/plan-control.ts";
import { deploy } from "./deploy-project.ts";
import { loadDeployedProject } from "./deployed-project.ts";
import { explainFailure, RolloutError } from "./explain-failure.ts";
import { claimMountsOf } from "./plan-warnings.ts";
import { listReleases, updateRelease } from "./release-store.ts";
import { restoreRelease } from "./roll-back.ts";

const folder = mkdtempSync(join(tmpdir(), "sagong-plans-"));
const DIGEST = `@sha256:${"a".repeat(64)}`;
const documents = new Map<string, Buffer>();
const registry = createServer(({ url = "" }, response) => {
  const found = documents.get(url.split("/").at(-1) ?? "");
  response.writeHead(found ? 200 : 404).end(found);
});
await once(registry.listen(0, "127.0.0.1"), "listening");
const HOST = `127.0.0.1:${(registry.address() as AddressInfo).port}`;
let cluster: ReleaseCluster;

beforeAll(async () => {
  cluster = await openReleaseCluster({ bindsVolumes: true });
  await cluster.client.create(NAMESPACES, { metadata: { name: "kube-system" } });
});
afterAll(async () => {
  registry.close();
  await cluster.close();
  rmSync(folder, { recursive: true });
});

/** Returns the name of an image in the registry that has these `VOLUME` paths. */
function imageWith(...paths: readonly string[]): string {
  const publish = (document: object) => {
    const bytes = Buffer.from(JSON.stringify(document));
    documents.set(digestOf(bytes), bytes);
    return { mediaType: "application/json", digest: digestOf(bytes), size: bytes.length };
  };
  const Volumes = Object.fromEntries(paths.map((path) => [path, {}]));
  const config = publish({ config: { Volumes }, rootfs: { diff_ids: [] } });
  const manifests = [publish({ schemaVersion: 2, config, layers: [] })];
  return `${HOST}/app@${publish({ schemaVersion: 2, manifests }).digest}`;
}

/** Resolves with the mounts of the project's pods, such as `data:/var/lib/db`. */
async function listClaimMounts(namespace: string): Promise<readonly string[]> {
  const { items } = await cluster.client.list(PODS, { namespace });
  return items
    .filter(({ metadata }) => !metadata.deletionTimestamp)
    .flatMap(claimMountsOf)
    .map(({ claim, path }) => `${claim}:${path}`);
}

/** Resolves with the output. */
async function release(
  name: string,
  services: object,
  password: string | null = "hunter-1",
  yes = true,
): Promise<string> {
  vi.spyOn(process, "getuid").mockReturnValue(1000); // The image store of root is not below HOME.
  const volumes = { data: {}, pgdata: {} };
  writeFileSync(join(folder, "compose.yaml"), JSON.stringify({ name, services, volumes }));
  let text = "";
  const session = cluster.session(name, { print: (part) => void (text += part) });
  const io = { ...session.io, env: { HOME: folder, PASSWORD: password ?? undefined } };
  const flags = { file: [folder], yes };
  const project = await loadDeployedProject(flags, io);
  const target = { session: { ...session, io }, servers: [] };
  await deploy(target, { project, built: new Map(), flags }, commandContext(io));
  return text;
}

/** Leaves the pods and the record of version 0.3.0, which knew no anonymous volumes. */
async function releaseAsBefore(name: string, app: object, others: object = {}): Promise<void> {
  await release(name, { app: { ...app, "x-ephemeral": true }, ...others });
  const session = cluster.session(name);
  for (const stored of await listReleases(session)) {
    const { anonymousPaths: _paths, ...content } = stored.content;
    await updateRelease(session, stored, { content });
  }
}

function openSession(name: string) {
  const session = cluster.session(name);
  return { ...session, io: { ...session.io, env: { HOME: folder } } };
}

const RUN = { say: () => {}, timeoutMs: 20_000, interrupt: new AbortController().signal };
const control = (name: string, request: ControlRequest) =>
  controlServices(request, { ...RUN, session: openSession(name) });
const rollBack = (name: string, number?: number) =>
  restoreRelease(
    { session: openSession(name), servers: [] },
    { ...RUN, number, author: "a", yes: true },
  );

const web = { image: imageWith(), expose: [3000], environment: { KEY: "${PASSWORD}" } };
const db = (volume: string) => ({ image: imageWith(), volumes: [`${volume}:/var/lib/db`] });
const GENERATED = /(?:secret|configmap|service|ingress|claim)\/|spec\.|[{]"/;

it("deploy() names only services, volumes and domains, and prints each note once", async () => {
  const first = await release("terms", { web, db: db("data") });
  expect(first).toContain("  + volume data\n");
  expect(first).toContain("Note: services.db");
  const environment = { ...web.environment, MODE: "fast", COPY: "${PASSWORD}" };
  const changed = { ...web, environment, ports: ["81:81"], "x-port": 3000, "x-domain": "a.test" };
  const second = await release("terms", { web: changed, db: db("data") }, "hunter-2", false);
  for (const line of ["~ web", "KEY: changed", "MODE: fast (new)", "COPY: new", "+ domain a.test"])
    expect(second).toContain(`  ${line}\n`);
  expect(second).toContain("Note: services.web.ports");
  expect(second).not.toMatch(/hunter|services\.db/);
  expect(first + second).not.toMatch(GENERATED);
});

it.each([
  ["whole", { environment: { KEY: "${PASSWORD}" } }],
  ["listed", { environment: ["KEY=${PASSWORD}"] }],
  ["part", { environment: { URL: "postgres://app:${PASSWORD}@db/app" } }],
  ["passed", { environment: ["PASSWORD"] }],
  ["command", { command: ["serve", "--key=${PASSWORD}"] }],
])("deploy() lets no unset variable replace a live secret: %s", async (name, settings) => {
  const services = { web: { image: web.image, ...settings } };
  await release(name, services, null);
  await release(name, services);
  await expect(release(name, services, null)).rejects.toThrow("because variables are not set");
  expect(await release(name, services, "")).toContain("~ web");
});

it("deploy() warns that a renamed volume is empty, but not on the way back", async () => {
  await release("volumes", { db: db("data") });
  const moved = await release("volumes", { postgres: db("pgdata") }, "", false);
  expect(moved).toContain("postgres will start with an empty volume");
  const renamed = await release("volumes", { db: db("pgdata") });
  expect(renamed).toMatch(/db will start with an empty volume.* rename pgdata back to data/);
  expect(renamed).not.toMatch(GENERATED);
  expect(await release("volumes", { db: db("data") })).not.toContain("empty volume");
});

it("deploy() warns of a path that loses its volume, and of copies that share one", async () => {
  const plan = (settings: object) =>
    release("paths", { db: { ...db("data"), ...settings } }, "", false);
  await release("paths", { db: db("data") });
  expect(await plan({ volumes: ["data:/other"] })).toContain("loses what it writes there");
  expect(await plan({ volumes: ["data:/var"] })).toContain("finds no data there");
  expect(await plan({ deploy: { replicas: 2 } })).toMatch(/Warning: .* remove deploy.replicas/);
  const deploy = { update_config: { order: "start-first" } };
  expect(await plan({ deploy })).toMatch(/Warning: .* remove update_config.order/);
});

it("deploy() gives a claim to each anonymous volume and each VOLUME outside of the mounts", async () => {
  const image = imageWith("/state/", "/var/lib/db/inner", "/run");
  const app = { image, volumes: ["data:/var/lib/db", "/x"], tmpfs: "/run" };
  await release("anonymous", { app });
  const expected = ["data:/var/lib/db", "app--x:/x", "app--state:/state"];
  expect(await listClaimMounts("anonymous")).toEqual(expected);
  await release("anonymous", { app: { ...app, image: `${HOST}/unreadable${DIGEST}` } });
  expect(await listClaimMounts("anonymous")).toEqual(expected);
});

it("deploy() lets no VOLUME hide the code of a new image, where development mounts the source", async () => {
  const app = { image: imageWith("/app/node_modules"), build: ".", volumes: [".:/app:ro"] };
  await release("source", { app });
  expect(await listClaimMounts("source")).toEqual([]);
});

it("deploy() refuses an anonymous volume of several copies, unless it is ephemeral", async () => {
  const app = { image: imageWith("/tmp"), deploy: { replicas: 2 } };
  await expect(release("copies", { app })).rejects.toThrow(/volume \/tmp .* x-ephemeral: true/);
  await release("copies", { app: { ...app, "x-ephemeral": true } });
  expect(await listClaimMounts("copies")).toEqual([]);
});

it.each([
  ["volume", { image: imageWith("/state") }, "would lose the files in /state"],
  ["list", { image: imageWith(), volumes: ["/state"] }, "would lose the files in /state"],
  ["unknown", { image: `${HOST}/unreadable${DIGEST}` }, "cannot be read"],
])("deploy() replaces no copy with files outside of a claim: %s", async (name, app, refusal) => {
  // This release is the same as one of version 0.3.0.
  await release(name, { app: { ...app, "x-ephemeral": true } });
  expect(await release(name, { app, web })).not.toContain("~ app");
  const changed = { ...app, command: ["next"] };
  await expect(release(name, { app: changed, web })).rejects.toThrow(refusal);
  expect(await release(name, { app: { ...changed, "x-ephemeral": true } })).toContain("is live");
});

it("deploy() carries the files of a stopped copy into a claim, which a failed release keeps", async () => {
  const app = { image: imageWith("/state") };
  await release("carry", { app: { ...app, "x-ephemeral": true } });
  const [pod] = (await cluster.client.list(PODS, { namespace: "carry" })).items;
  const key = { namespace: "carry", name: pod?.metadata.name ?? "" };
  await cluster.client.createSubresource(PODS, key, "binding", {
    metadata: key,
    target: { name: "a" },
  });
  cluster.onPod((now) => {
    const isEnding = now?.metadata.name === key.name && now.metadata.deletionGracePeriodSeconds;
    if (isEnding) void ifFound(cluster.client.delete(PODS, key, { gracePeriodSeconds: 0 }));
  });
  const requests: string[] = [];
  const { calls } = cluster.session("carry");
  const json = calls.json.bind(calls);
  const patchNow = calls.patch.bind(calls);
  const node = vi.spyOn(ApiCalls.prototype, "json").mockImplementation(async (request) => {
    if (!request.path.includes("/proxy/")) return json(request);
    const { action, path = "" } = request.body as Record<string, string>;
    const { annotations } = (await cluster.client.get(PODS, key)).metadata;
    requests.push(`${action} ${path} ${annotations?.["sagong.dev/run-request"]}`);
    return { result: { isStaged: true, path: "/volume" } };
  });
  onTestFinished(() => node.mockRestore());
  // The connection ends during the move. The copy keeps its files, and the next command moves them.
  const patch = vi.spyOn(ApiCalls.prototype, "patch").mockImplementation(async (...args) => {
    if (args[0].resource === "secrets") throw new Error("connection lost");
    return patchNow(...args);
  });
  await expect(release("carry", { app })).rejects.toThrow("connection lost");
  patch.mockRestore();
  requests.length = 0;
  const output = await release("carry", {
    app,
    job: { image: `fails${DIGEST}`, restart: "no", "x-ephemeral": true },
  });
  expect(output).toMatch(/app stops while its files in \/state move.*Release 2 failed/s);
  expect(requests).toEqual([
    "stage-container  stop",
    "stage-container /state stop",
    "commit  stop",
  ]);
  expect(await listClaimMounts("carry")).toEqual(["app--state:/state"]);
  expect(await release("carry", { app })).toContain("is live");
  expect(requests).toHaveLength(3);
});

it.each([
  ["volume", { image: imageWith("/state") }, "app would lose the files in /state"],
  ["list", { image: imageWith(), volumes: ["/state"] }, "app would lose the files in /state"],
  ["unknown", { image: `${HOST}/unreadable${DIGEST}` }, "app may lose files"],
])("no verb ends a copy with files outside of a claim: %s", async (kind, service, refusal) => {
  const name = `verbs-${kind}`;
  const app = { ...service, deploy: { replicas: 2 } };
  await releaseAsBefore(name, { ...app, command: ["first"] }, { web });
  await releaseAsBefore(name, app, { web });
  await releaseAsBefore(name, app, { web: { ...web, command: ["next"] } });
  const scale = (copies: number) =>
    control(name, { verb: "scale", copies: new Map([["app", copies]]) });
  await expect(control(name, { verb: "restart", services: [] })).rejects.toThrow(refusal);
  await expect(control(name, { verb: "stop", services: ["app"] })).rejects.toThrow(refusal);
  await expect(scale(1)).rejects.toThrow(refusal);
  await expect(rollBack(name, 1)).rejects.toThrow(refusal);
  await scale(2);
  await control(name, { verb: "restart", services: ["web"] });
  expect(await rollBack(name)).toBe("released");
  // The same refusal follows a release that could not move the files.
  await release(name, { app, web, other: web });
  await expect(scale(1)).rejects.toThrow(refusal);
  const ephemeral = { app: { ...app, "x-ephemeral": true }, web, other: web };
  expect(await release(name, ephemeral)).toContain("Nothing has changed");
  await scale(1);
});

it("restoreRelease() keeps the claim of an anonymous volume that the old release lacks", async () => {
  const app = { image: imageWith("/state") };
  await releaseAsBefore("back", { ...app, deploy: { replicas: 2 } });
  await releaseAsBefore("back", app);
  await release("back", { web });
  await release("back", { app: { ...app, command: ["next"] } });
  await expect(rollBack("back", 1)).rejects.toThrow("release 1 runs several copies of app");
  expect(await rollBack("back", 2)).toBe("released");
  expect(await listClaimMounts("back")).toEqual(["app--state:/state"]);
  const { spec } = await cluster.client.get(DEPLOYMENTS, { namespace: "back", name: "app" });
  expect(spec?.strategy?.type).toBe("Recreate");
  await control("back", { verb: "restart", services: [] });
});

it("deploy() keeps the claim of a folder in which files appear on this computer", async () => {
  const app = { image: imageWith(), volumes: ["./uploads:/uploads"] };
  await release("uploads", { app });
  mkdirSync(join(folder, "uploads"));
  writeFileSync(join(folder, "uploads/large"), "x".repeat(300_000));
  expect(await release("uploads", { app })).toContain("Nothing has changed");
  await release("uploads", { renamed: app, proxy: { ...app, volumes: ["./uploads:/www:ro"] } });
  expect(new Set(await listClaimMounts("uploads"))).toEqual(
    new Set(["uploads:/uploads", "uploads:/www"]),
  );
});

it("explainFailure() keeps the service's name in the reason, even if a secret equals it", async () => {
  const object = { apiVersion: "apps/v1", kind: "StatefulSet", metadata: { name: "postgres" } };
  const workload = { object, title: "postgres" } as RolloutError["workload"];
  const text = "fails with postgres1: sagong why statefulset/postgres\nuser postgres";
  const error = new RolloutError(workload, text, undefined);
  const failure = await explainFailure(cluster.session("name"), error, ["postgres", "postgres1"]);
  expect(failure.reason).toContain("postgres fails with ***: sagong why statefulset/postgres");
  expect(failure.details[0]).toBe("user ***");
});

it("explainFailure() hides a password that is only a part of a secret", async () => {
  const error = new Error("wrong password hunter2");
  const { reason } = await explainFailure(cluster.session("failure"), error, ["pg://a:hunter2@db"]);
  expect(reason).toContain("wrong password ***");
});

it("explainFailure() shortens digests", async () => {
  const error = new CommandError(`cannot pull web${DIGEST}`);
  const { reason } = await explainFailure(cluster.session("failure"), error, []);
  expect(reason).toMatch(/web@sha256:a{12}$/);
});

it("deploy() refuses a domain that another project serves", async () => {
  const services = { web: { ...web, "x-domain": "taken.test" } };
  const backend = { service: { name: "web", port: { number: 80 } } };
  const http = { paths: [{ path: "/", pathType: "Prefix", backend }] };
  await cluster.client.create(INGRESSES, {
    metadata: { namespace: "kube-system", name: "web" },
    spec: { rules: [{ host: "taken.test", http }] },
  });
  await expect(release("second", services)).rejects.toThrow(
    "kube-system already serves taken.test/",
  );
});
