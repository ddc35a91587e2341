import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { BACKUP, NAMES } from "@sagong/addons/annotations";
import { CRON_JOBS, INGRESSES, keyOf, PODS } from "@sagong/api";
import { NAMES_SERVICE } from "@sagong/api/extensions";
import { timeText } from "@sagong/api/meta";
import { errorLine } from "@sagong/client/session";
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from "vitest";
import { loadServices } from "../../dev/chosen-services.ts";
import { containersText } from "../../dev/verbs/list-containers.ts";
import { loadProject } from "../../project/load-project.ts";
import { ONE_OFF_LABEL } from "../../project/project-apps.ts";
import { openReleaseCluster, type ReleaseCluster } from "../../testing/release-cluster.ts";
import { knownTarget, loadDeployedProject, namespaceOf } from "../release/deployed-project.ts";
import { offerRelease } from "../release/offer-release.ts";
import { currentRelease, nextNumber, type Release } from "../release/release.ts";
import { configVersions, normalizeObjects } from "../release/release-content.ts";
import { listReleases } from "../release/release-store.ts";
import { checkEnvironment } from "../release/check-environment.ts";
import { controlServices } from "./control-services.ts";
import { listServices } from "./list-services.ts";
import type { ControlRequest } from "./plan-control.ts";
import { readReleasedProject, withWorkloadNames } from "./released-services.ts";
import { runReleased } from "./run-released.ts";

let cluster: ReleaseCluster;
let count = 0;
beforeAll(async () => void (cluster = await openReleaseCluster()));
afterAll(() => cluster.close());

const RUN = { timeoutMs: 20_000, interrupt: new AbortController().signal };
const SHOP = `
x-backup: { repository: /backups, environment: { RESTIC_PASSWORD: "\${KEY:?}" } }
volumes: { data: {} }
services:
  my_web: { image: web, x-domain: [shop.example.com], env_file: .env, depends_on: [db] }
  db: { image: db, hostname: main, volumes: ["data:/data"], ports: ["2222:22"], x-publish: [2222] }
  report: { image: done, x-schedule: "0 3 * * *", restart: always, depends_on: [db] }`;
const STAGING =
  "services: { my_web: { x-domain: test.example.com }, db: { x-publish: !reset [] } }";

function newProject(files: Readonly<Record<string, string>> = {}) {
  const name = `shop-${++count}`;
  const folder = mkdtempSync(join(tmpdir(), "sagong-operate-"));
  onTestFinished(async () => {
    rmSync(folder, { recursive: true });
    // The next project has the same domain.
    for (const one of (await cluster.client.list(INGRESSES)).items)
      await cluster.client.delete(INGRESSES, keyOf(one));
  });
  const all = {
    "compose.yaml": `name: ${name}${SHOP}`,
    ".env": "KEY=live-key\nMAIL=same",
    ...files,
  };
  for (const [file, text] of Object.entries(all)) writeFileSync(join(folder, file), text);
  let output = "";
  const print = (text: string): void => void (output += text);
  const say = (line: string): void => print(`${line}\n`);
  const outputOf = (work: Promise<unknown>): Promise<string> => {
    output = "";
    return work.then(() => output, errorLine);
  };
  const session = cluster.session(name, { print });
  const deploy = async (environment?: string) => {
    const flags = { file: [folder], ...(environment && { environment }) };
    const own = cluster.session(namespaceOf(flags, name), { print });
    const { manifests, workloads } = await loadDeployedProject(flags, own.io);
    const releases = await listReleases(own);
    const number = nextNumber(releases);
    const objects = normalizeObjects(
      manifests.map(({ object }) => object),
      own.namespace,
    );
    const versions = configVersions(objects, number, currentRelease(releases)?.content);
    const services = Object.fromEntries(workloads.map((one) => [one.name, one.sourceName]));
    const anonymousPaths = Object.fromEntries(workloads.map((one) => [one.name, []]));
    const content = { objects, versions, services, images: {}, anonymousPaths };
    const release: Release = {
      number,
      project: name,
      state: "pending",
      author: "a",
      startedAt: "2026-01-01T00:00:00Z",
      content,
    };
    for (const warning of await checkEnvironment(own, release, flags)) say(warning);
    await offerRelease(own, {
      ...RUN,
      release,
      releases,
      servers: [],
      remarks: [],
      yes: true,
      say,
    });
  };
  return {
    name,
    folder,
    session,
    deploy: (environment?: string) => outputOf(deploy(environment)),
    control: (request: ControlRequest) =>
      outputOf(controlServices(request, { ...RUN, session, say })),
    pods: async (labelSelector: string) =>
      (await cluster.client.list(PODS, { namespace: name, labelSelector })).items,
    ps: async () => {
      const rows = await listServices(await readReleasedProject(session), []);
      return containersText(rows, {
        all: false,
        services: false,
        format: "table",
        isDeployed: true,
      });
    },
  };
}

async function releasedProject() {
  const project = newProject();
  expect(await project.deploy()).toContain("Release 1 is live");
  return project;
}

const scale = (service: string, copies: number): ControlRequest => ({
  verb: "scale",
  copies: new Map([[service, copies]]),
});

it.each([
  [1, 5, /my_web +running, restarted once, last 5m\w* ago after exit code 3/],
  [4, 5, /my_web +running, restarted 4 times, last/],
  [4, 61, /my_web +running +80\n/],
])(
  "listServices() shows %i restarts, the last %i minutes ago",
  async (restartCount, minutes, row) => {
    const { name: namespace, pods, ps } = await releasedProject();
    const [{ metadata, status } = {}] = await pods("app=my-web");
    const name = metadata?.name ?? "";
    const finishedAt = timeText(Date.now() - minutes * 60_000);
    const crash = { restartCount, lastState: { terminated: { exitCode: 3, finishedAt } } };
    const patch = {
      status: { containerStatuses: [{ ...status?.containerStatuses?.[0], ...crash }] },
    };
    await cluster.client.patch(PODS, { namespace, name }, patch, {
      type: "merge",
      subresource: "status",
    });
    expect(await ps()).toMatch(row);
  },
);

describe("controlServices()", () => {
  it("scales a service until the next release", async () => {
    const { control, deploy, pods } = await releasedProject();
    expect(await control(scale("my_web", 3))).toContain("The next release returns to 1 copy");
    expect(await pods("app=my-web")).toHaveLength(3);
    expect(await deploy()).toContain("~ my_web");
    expect(await pods("app=my-web")).toHaveLength(1);
  });

  it("refuses copies of a database, a job and an unknown service", async () => {
    const { control } = await releasedProject();
    expect(await control(scale("db", 2))).toContain("db writes to a volume");
    expect(await control(scale("report", 2))).toContain("report is a job");
    expect(await control(scale("web", 2))).toContain("expected one of db, my_web, report");
  });

  it("restarts dependencies first, and leaves nothing for the next release to repair", async () => {
    const { control, deploy, pods } = await releasedProject();
    const old = (await pods("app")).map(({ metadata }) => metadata.uid);
    expect(await control({ verb: "restart", services: [] })).toBe(
      "db has restarted\nmy_web has restarted\n",
    );
    expect((await pods("app")).map(({ metadata }) => old.includes(metadata.uid))).toEqual([
      false,
      false,
    ]);
    expect(await deploy()).toContain("Nothing has changed");
  });

  it("keeps the pod of a release that was killed while it moved the pod's files", async () => {
    const { control, pods } = await releasedProject();
    const patch = { metadata: { annotations: { "sagong.dev/run-request": "stop" } } };
    for (const pod of await pods("app=my-web"))
      await cluster.client.patch(PODS, keyOf(pod), patch, { type: "merge" });
    for (const verb of ["start", "stop", "restart"] as const)
      expect(await control({ verb, services: ["my_web"] })).toContain("run sagong deploy again");
    expect(await control({ verb: "restart", services: ["db"] })).toBe("db has restarted\n");
  });

  it("stops dependents first, and starts a service with its dependencies", async () => {
    const { control, deploy, ps } = await releasedProject();
    expect(await control({ verb: "stop", services: ["db", "my_web", "report"] })).toMatch(
      /^report .*\nmy_web .*\ndb /,
    );
    expect(await ps()).toMatch(/db +stopped\nmy_web +stopped\nreport +stopped/);
    expect(await control({ verb: "start", services: ["my_web"] })).toBe(
      "db has started\nmy_web has started\n",
    );
    await control({ verb: "start", services: [] });
    expect(await deploy()).toContain("Nothing has changed");
  });
});

it("runReleased() takes no traffic or backups, and removes its pod after Ctrl-C", async () => {
  const { session, pods } = await releasedProject();
  const streams = { stdout: () => {}, stderr: () => {}, attach: () => Promise.resolve() };
  const run = { ...RUN, ...streams, service: "db", variables: new Map(), tty: false, rm: false };
  await expect(runReleased(session, { ...run, command: [] })).rejects.toThrow("expected a command");
  const create = vi.spyOn(session.calls, "create");
  const stop = new AbortController();
  const attach = () => Promise.resolve(stop.abort(new Error("Ctrl-C")));
  await expect(
    runReleased(session, { ...run, attach, interrupt: stop.signal, command: ["sh"] }),
  ).rejects.toThrow("Ctrl-C");
  const pod = create.mock.calls[0]?.[1];
  expect(pod?.metadata.labels).not.toHaveProperty("app");
  expect(pod?.metadata.annotations?.[NAMES]).toMatch(/_default=db-run$/);
  for (const text of [BACKUP, NAMES_SERVICE, '"main"'])
    expect(JSON.stringify(pod)).not.toContain(text);
  expect(await pods(ONE_OFF_LABEL)).toEqual([]);
});

it("finds a project and its workloads without the variables of .env", async () => {
  const { name, folder, session } = await releasedProject();
  rmSync(join(folder, ".env"));
  const flags = { file: [folder], environment: "staging" };
  expect(await knownTarget(flags, session.io)).toMatchObject({
    folder,
    namespace: `${name}-staging`,
  });
  expect(await withWorkloadNames(session, ["my_web"])).toEqual(["deployment/my-web"]);
});

describe("x-schedule", () => {
  it("releases a CronJob without overlap, and does not run it", async () => {
    const { name, pods, ps } = await releasedProject();
    expect(await cluster.client.get(CRON_JOBS, { namespace: name, name: "report" })).toMatchObject({
      spec: {
        concurrencyPolicy: "Forbid",
        jobTemplate: { spec: { activeDeadlineSeconds: 86_400 } },
      },
    });
    expect(await pods("app=report")).toEqual([]);
    expect(await ps()).toMatch(/report +scheduled \(0 3 \* \* \*\)/);
  });

  it("starts in development only if it is named", async () => {
    const { folder, session } = newProject();
    const load = () => loadProject({ paths: [folder], profiles: [], dataDir: folder }, session.io);
    const started = async (...services: string[]) =>
      (await loadServices({ services, deps: true, kept: [] }, load)).started;
    expect(await started()).toEqual(["db", "my_web"]);
    expect(await started("report")).toEqual(["db", "report"]);
  });

  it.each([
    ["report: { x-schedule: daily }", 'x-schedule is "daily", expected a cron schedule'],
    ["report: { x-schedule: 0 0 30 2 * }", "this day does not exist"],
    ["my_web: { depends_on: [report] }", "expected no service that depends on report"],
    ["my_web: { x-schedule: 0 3 * * * }", "expected no x-domain"],
  ])("refuses %s", async (service, message) => {
    const { deploy } = newProject({ "compose.override.yaml": `services: { ${service} }` });
    expect(await deploy()).toContain(message);
  });
});

describe("--environment", () => {
  const files = { ".env.staging": "KEY=test-key\nMAIL=same", "compose.staging.yaml": STAGING };

  it("has no value of .env, even from env_file or the shell", async () => {
    const { folder, session } = newProject(files);
    const io = { ...session.io, env: { KEY: "live-key" } };
    const { manifests } = await loadDeployedProject({ file: [folder], environment: "staging" }, io);
    expect(JSON.stringify(manifests)).toContain(btoa("test-key"));
    expect(JSON.stringify(manifests)).not.toContain(btoa("live-key"));
  });

  it("names the secrets that it shares with production", async () => {
    expect(await newProject(files).deploy("staging")).toMatch(
      /^staging has production's values of MAIL\n.*-staging .*is live/s,
    );
  });

  it.each([false, true])(
    "refuses production's domain and port (released: %s)",
    async (isReleased) => {
      const { deploy, folder } = newProject({
        ...files,
        "compose.staging.yaml": "services: { my_web: { x-domain: [test.example.com] } }",
      });
      if (isReleased) await deploy().then(() => rmSync(join(folder, ".env")));
      expect(await deploy("staging")).toMatch(/the domain shop.example.com: .*\n +port 2222: /);
    },
  );

  it("refuses a missing env file, a misspelled name and another namespace", async () => {
    const { deploy } = newProject({ "compose.staging.yaml": STAGING });
    expect(await deploy("staging")).toContain(".env.staging is missing");
    expect(await deploy("stagin")).toContain("expected compose.stagin.yaml or .env.stagin");
    expect(() => namespaceOf({ environment: "staging", namespace: "shop" }, "shop")).toThrow(
      "either",
    );
  });
});
