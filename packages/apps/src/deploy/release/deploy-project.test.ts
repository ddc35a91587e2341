/** The plans of a Compose project. */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { NAMESPACES } from "@sagong/api";
import { realClock } from "@sagong/base/real";
import { CommandError } from "@sagong/client/session";
import { buildImage, defaultStoreFolder, ImageStore } from "@sagong/node/images";
import { commandContext } from "@sagong/orchestrator/parts";
import { afterAll, beforeAll, expect, it, vi } from "vitest";
import { openReleaseCluster, type ReleaseCluster } from "../../testing/release-cluster.js";
import { deploy } from "./deploy-project.js";
import { loadDeployedProject } from "./deployed-project.js";
import { explainFailure, RolloutError } from "./explain-failure.js";

const folder = mkdtempSync(join(tmpdir(), "sagong-plans-"));
/** No registry is asked for an image with a digest. */
const DIGEST = `@sha256:${"a".repeat(64)}`;
let cluster: ReleaseCluster;

beforeAll(async () => {
  cluster = await openReleaseCluster();
  await cluster.client.create(NAMESPACES, { metadata: { name: "kube-system" } });
});
afterAll(async () => {
  await cluster.close();
  rmSync(folder, { recursive: true });
});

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
  const project = await loadDeployedProject(flags, 1, io);
  const target = { session: { ...session, io }, servers: [] };
  await deploy(target, { project, built: new Map(), flags }, commandContext(io));
  return text;
}

const web = { image: `web${DIGEST}`, expose: [3000], environment: { KEY: "${PASSWORD}" } };
const db = (volume: string) => ({ image: `db${DIGEST}`, volumes: [`${volume}:/var/lib/db`] });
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

it("deploy() warns about each VOLUME of an image that has no mount", async () => {
  vi.spyOn(process, "getuid").mockReturnValue(1000);
  const store = await ImageStore.open(defaultStoreFolder({ HOME: folder }), realClock());
  const config = { Volumes: { "/state": {}, "/var/lib/db/": {} } };
  await buildImage(store, "stateful", { folder: mkdtempSync(join(folder, "root-")), config });
  const plan = await release(
    "image-volume",
    { db: { ...db("data"), image: "stateful" } },
    "",
    false,
  );
  expect(plan.match(/^Warning: .* VOLUME \S+/gm)).toEqual([
    "Warning: services.db: the image has VOLUME /state,",
  ]);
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
