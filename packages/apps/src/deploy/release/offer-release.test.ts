import { NOTIFY_SECRET, WAIT_FOR } from "@sagong/addons/annotations";
import {
  DEPLOYMENTS,
  ifFound,
  JOBS,
  type KubeObject,
  LEASES,
  NAMESPACES,
  PERSISTENT_VOLUME_CLAIMS,
  PODS,
  SECRETS,
  SERVICES,
} from "@sagong/api";
import { RELEASED_BY } from "@sagong/api/extensions";
import type { Deployment, StatefulSet } from "@sagong/api/gen/apps-v1";
import { VirtualClock } from "@sagong/base";
import { explainFailedReleases, readReleases } from "@sagong/insight/status";
import { afterAll, beforeAll, describe, expect, it, vi } from "vitest";
import { ensureNamespace } from "../../project/ensure-namespace.ts";
import { podTemplateOf, withPodTemplate } from "../../project/object-kinds.ts";
import { openReleaseCluster, type ReleaseCluster } from "../../testing/release-cluster.ts";
import { releaseObjects, type TestOffer, type TestWish } from "../../testing/release-objects.ts";
import { testObject, testWorkload } from "../../testing/released-app.ts";
import { DeployLease, LEASE_NAME } from "./deploy-lease.ts";
import { listReleases } from "./release-store.ts";

let cluster: ReleaseCluster;
let count = 0;
beforeAll(async () => void (cluster = await openReleaseCluster()));
afterAll(() => cluster.close());

const WAIT = { interval: 5, timeout: 20_000 };
const NEVER = new AbortController().signal;
const CLAIM = testObject("PersistentVolumeClaim", "data", {
  spec: { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } },
});

function shop({
  api = "api:1",
  migrate = "done:1",
  db = "db:1",
  password = "hunter-1",
} = {}): KubeObject[] {
  return [
    testWorkload("Deployment", "api", {
      image: api,
      waitsFor: "migrate=complete",
      secret: "login",
    }),
    testWorkload("Job", "migrate", { image: migrate, waitsFor: "db=ready" }),
    testWorkload("StatefulSet", "db", { image: db }),
    testObject("Secret", "login", { stringData: { password } }),
  ];
}

/** A project in a namespace of its own. */
function newProject() {
  const namespace = `shop-${++count}`;
  const run = (wish: TestWish, more?: TestOffer) => releaseObjects(cluster, namespace, wish, more);
  const pods = async () => (await cluster.client.list(PODS, { namespace })).items;
  return {
    namespace,
    run,
    pods,
    states: async () => (await listReleases(cluster.session(namespace))).map(({ state }) => state),
    started: () => cluster.started.flatMap((one) => one.split(`${namespace}/`)[1] ?? []),
    /** Waits until exactly these images have ready pods. */
    expectServing: (...images: readonly string[]) =>
      vi.waitFor(async () => {
        const ready = (await pods()).filter(({ status }) => status?.containerStatuses?.[0]?.ready);
        expect(
          ready
            .map(({ spec }) => spec?.containers[0]?.image)
            .toSorted((a = "", b = "") => a.localeCompare(b)),
        ).toEqual(images);
      }, WAIT),
  };
}

describe("offerRelease()", () => {
  it("runs the migration of each release once, after the database and before the new code", async () => {
    const { run, started, pods } = newProject();
    expect(await run(shop())).toMatchObject({ outcome: "released" });
    const { text } = await run(shop({ api: "api:2", migrate: "done:2" }));
    expect(text).toContain("  ~ deployment/api\n      image: api:1 → api:2\n");
    expect(text).toContain("Migrations, each run once: job/migrate\n");
    expect(started()).toEqual(["db:1", "done:1", "api:1", "done:2", "api:2"]);
    expect(JSON.stringify(await pods())).not.toContain(WAIT_FOR);
  });

  it("keeps planted text on its line of the plan", async () => {
    const settings = (text: string) => [testObject("ConfigMap", "settings", { data: { text } })];
    const { run } = newProject();
    await run(settings("plain"));
    const { text } = await run(settings("\u001b[2J\nFORGED"));
    expect(text).toMatch(/data\.text: plain → .*FORGED/);
    expect(text).not.toContain("\u001b");
  });

  it("changes nothing without a terminal and without --yes", async () => {
    const onWrite = vi.fn<() => void>();
    const { outcome, text } = await newProject().run(shop(), { yes: false, onWrite });
    expect(outcome).toBe("declined");
    expect(text).toContain("Nothing was changed: there is no terminal for the question");
    expect(onWrite).not.toHaveBeenCalled();
  });

  it("writes nothing without a change, and restores a deleted object without a new release", async () => {
    const { run, namespace, states, expectServing } = newProject();
    await run(shop());
    const onWrite = vi.fn<() => void>();
    expect((await run(shop(), { onWrite })).text).toBe("Nothing has changed since release 1.\n");
    expect(onWrite).not.toHaveBeenCalled();
    await cluster.client.delete(DEPLOYMENTS, { namespace, name: "api" });
    expect((await run(shop())).text).toContain("+ deployment/api\n      is missing in the cluster");
    expect(await states()).toEqual(["succeeded"]);
    await expectServing("api:1", "db:1");
  });

  it("replaces only the users of a changed secret, keeps the old value, and prints neither", async () => {
    const { run, started, namespace } = newProject();
    await run(shop());
    const { text } = await run(shop({ password: "hunter-2" }));
    expect(text).toContain("gets new pods, because secret/login changes");
    expect(text).toContain("data.password: changed");
    expect(text).not.toMatch(/hunter|aHVudGVy/);
    expect(started().slice(3)).toEqual(["done:1", "api:1"]);
    const old = await cluster.client.get(SECRETS, { namespace, name: "login-r1" });
    expect(old.data).toEqual({ password: btoa("hunter-1") });
  });

  it.each([
    [{ api: "crashes:2" }, "deployment/api crashed with exit code 1"],
    [{ api: "missing:2" }, "deployment/api cannot get its image"],
    [{ db: "crashes:2" }, "statefulset/db crashed with exit code 1"],
    [{ api: "api:2", migrate: "fails:2" }, "job/migrate failed with exit code 3"],
  ])("takes back %j before the timeout, and why still has the reason", async (change, reason) => {
    const { run, states, expectServing, namespace, started } = newProject();
    await run(shop());
    const { outcome, text } = await run(shop(change));
    expect(outcome).toBe("failed");
    expect(text).toContain(`Release 2 failed: ${reason}\n`);
    expect(text).toContain("Release 1 is live.");
    expect(started()).not.toContain("api:2");
    await expectServing("api:1", "db:1");
    expect(await states()).toEqual(["succeeded", "failed"]);
    const session = cluster.session(namespace);
    const releases = await readReleases(session, namespace);
    const answers = explainFailedReleases(releases, session.clock.wallMs());
    expect(answers).toMatchObject([{ text: `failed and was taken back: ${reason}` }]);
  });

  it("touches no service after a failed migration", async () => {
    const { run } = newProject();
    await run(shop());
    expect((await run(shop({ api: "api:2", migrate: "fails:2" }))).text).not.toContain("Returning");
  });

  it("replaces the broken pod of a StatefulSet after Ctrl-C", async () => {
    const { run, expectServing, started } = newProject();
    await run(shop());
    const stop = new AbortController();
    const running = run(shop({ db: "hangs:2" }), { interrupt: stop.signal });
    await vi.waitFor(() => expect(started()).toContain("hangs:2"), WAIT);
    stop.abort();
    expect((await running).text).toContain("Release 2 failed: the command was interrupted");
    await expectServing("api:1", "db:1");
  });

  it("removes a failed first release, but keeps its volume", async () => {
    const { run, namespace, expectServing } = newProject();
    expect((await run([CLAIM, ...shop({ api: "crashes:1" })])).text).toContain(
      "no earlier release",
    );
    await expectServing();
    expect((await cluster.client.list(PERSISTENT_VOLUME_CLAIMS, { namespace })).items).toHaveLength(
      1,
    );
    expect(await run([CLAIM, ...shop()])).toMatchObject({ outcome: "released" });
  });

  it("deletes a removed service, but not its volume", async () => {
    const { run, namespace, expectServing } = newProject();
    const web = testWorkload("Deployment", "web", { image: "web:1" });
    await run([CLAIM, web, testWorkload("Deployment", "old", { image: "old:1" })]);
    expect((await run([web])).text).toContain("  - deployment/old\n");
    await expectServing("web:1");
    expect((await cluster.client.list(PERSISTENT_VOLUME_CLAIMS, { namespace })).items).toHaveLength(
      1,
    );
  });

  it("goes further back with each rollback, and runs no migration", async () => {
    const { run, started } = newProject();
    for (const api of ["api:1", "api:2", "api:3"]) await run(shop({ api }));
    const before = started().length;
    expect((await run("rollback")).text).toContain(
      "No migration runs. Changes to data are not taken back.",
    );
    await run("rollback");
    expect(started().slice(before)).toEqual(["api:2", "api:1"]);
  });

  it("lets a running migration finish before the next one starts", async () => {
    const { run, namespace, started, pods } = newProject();
    await run(shop());
    const stop = new AbortController();
    const running = run(shop({ migrate: "hangs:2" }), { interrupt: stop.signal });
    await vi.waitFor(
      async () =>
        expect((await pods()).map(({ status }) => status?.containerStatuses?.[0]?.image)).toContain(
          "hangs:2",
        ),
      WAIT,
    );
    stop.abort();
    expect((await running).text).toContain("A migration still runs");
    expect((await run(shop({ migrate: "done:3" }), { timeoutMs: 1 })).outcome).toContain(
      "earlier release still runs",
    );
    expect(started()).not.toContain("done:3");
    await cluster.client.delete(JOBS, { namespace, name: "migrate" });
    expect(await run(shop({ migrate: "done:3" }))).toMatchObject({ outcome: "released" });
  });

  it("replaces an object with an immutable field, and refuses an invalid one before any change", async () => {
    const { run, namespace, states } = newProject();
    const service = (port: number, more = {}) => [
      testObject("Service", "web", { spec: { ports: [{ port }], ...more } }),
    ];
    await run(service(80));
    expect((await run(service(-1))).outcome).toContain("spec.ports[0].port");
    expect(await states()).toEqual(["succeeded"]);
    expect((await run(service(80, { clusterIP: "None" }))).text).toContain(
      "is deleted and created again",
    );
    expect((await cluster.client.get(SERVICES, { namespace, name: "web" })).spec?.clusterIP).toBe(
      "None",
    );
  });

  it.each([
    [{}, "no release has created it"],
    [{ [RELEASED_BY]: "blog" }, "belongs to the project in namespace blog"],
  ])("refuses an existing object with the labels %j", async (labels, message) => {
    const { run, namespace, states } = newProject();
    await cluster.client.create(NAMESPACES, { metadata: { name: namespace } });
    await cluster.client.create(SECRETS, { metadata: { namespace, name: "login", labels } });
    expect((await run(shop())).outcome).toContain(message);
    expect(await states()).toEqual([]);
  });

  it("does not replace a StatefulSet whose claims would go with it", async () => {
    const { run, states } = newProject();
    const db = (serviceName: string): KubeObject[] => {
      const set = testWorkload("StatefulSet", "db", { image: "db:1" }) as StatefulSet;
      const persistentVolumeClaimRetentionPolicy = { whenDeleted: "Delete" };
      const spec = { ...set.spec, serviceName, persistentVolumeClaimRetentionPolicy };
      return [{ ...set, spec } as StatefulSet];
    };
    await run(db("one"));
    expect((await run(db("two"))).outcome).toContain("statefulset/db cannot be changed");
    expect(await states()).toEqual(["succeeded"]);
  });

  it("keeps an object that was handed over to a later release that failed", async () => {
    const { run, namespace } = newProject();
    await run([CLAIM]);
    const key = { namespace, name: "login" };
    const labels = { [RELEASED_BY]: namespace };
    const { metadata } = await cluster.client.create(SECRETS, { metadata: { ...key, labels } });
    // Creation times have whole seconds.
    const laterMs = Date.parse(metadata.creationTimestamp ?? "") + 1_000;
    await vi.waitFor(() => expect(Date.now()).toBeGreaterThan(laterMs), WAIT);
    const { outcome, text } = await run([CLAIM, ...shop({ api: "crashes:1" })]);
    expect(outcome).toBe("failed");
    expect((await cluster.client.get(SECRETS, key)).metadata.uid).toBe(metadata.uid);
    expect(text).toContain("secret/login stays");
    expect((await cluster.client.list(DEPLOYMENTS, { namespace })).items).toEqual([]);
  });

  it("refuses a plan that another release has outdated", async () => {
    const { run } = newProject();
    await run([CLAIM]);
    expect((await run(shop(), { releases: [] })).outcome).toContain("the plan is outdated");
  });
});

describe.each(["Ctrl-C", "kill"])("a failing release that ends by %s", (end) => {
  const { run, namespace, states, expectServing } = newProject();
  const app = (image: string) => [
    testWorkload("Deployment", "api", { image, secret: "login" }),
    testObject("Secret", "login", { stringData: { image } }),
  ];
  const broken = [...app("crashes:2"), testWorkload("Deployment", "extra", { image: "extra:2" })];
  beforeAll(async () => {
    await run(app("api:1"));
    await run(broken);
  });

  /** Returns false if the release has fewer writes. */
  async function expectCleanUpAfter(last: number): Promise<boolean> {
    const [stop, writes] = [new AbortController(), { count: 0 }];
    const onWrite = (): void => (++writes.count === last ? stop.abort() : undefined);
    await run(broken, { onWrite, [end === "kill" ? "signal" : "interrupt"]: stop.signal });
    if (end === "kill") {
      await ifFound(cluster.client.delete(LEASES, { namespace, name: LEASE_NAME }));
      await run(app("api:1"));
    }
    expect((await run(app("api:1"))).text).toContain("Nothing has changed since release 1.");
    await expectServing("api:1");
    expect(new Set(await states())).toEqual(new Set(["succeeded", "failed"]));
    return stop.signal.aborted;
  }

  it.each([1, 2, 3, 4, 5, 6, 7, 8, 9, 10])(
    "at write %i lets the next command clean up",
    async (last) => {
      expect(await expectCleanUpAfter(last)).toBe(true);
    },
  );

  it("at any later write lets the next command clean up", async () => {
    for (let last = 11; await expectCleanUpAfter(last);) last++;
  });
});

describe("DeployLease", () => {
  async function acquire(
    namespace: string,
    holder: string,
    clock: VirtualClock,
  ): Promise<DeployLease> {
    const session = cluster.session(namespace, { clock });
    await ensureNamespace(session);
    return DeployLease.acquire(session, { holder, say: () => {}, signal: NEVER });
  }

  /** Lets time pass on the clock until the promise has settled. */
  async function advanceDuring<T>(work: Promise<T>, clock: VirtualClock): Promise<T> {
    const timer = setInterval(() => clock.advance(250), 2);
    return work.finally(() => clearInterval(timer));
  }

  it("names the holder if it renews the Lease", async () => {
    const [own, other] = [new VirtualClock(), new VirtualClock()];
    const first = await acquire("busy", "first", own);
    const say = vi.fn<() => void>();
    const second = DeployLease.acquire(cluster.session("busy", { clock: other }), {
      holder: "second",
      say,
      signal: NEVER,
    });
    await vi.waitFor(() => expect(say).toHaveBeenCalled());
    own.advance(2_000);
    await vi.waitFor(async () => {
      const { spec } = await cluster.client.get(LEASES, { namespace: "busy", name: LEASE_NAME });
      expect(Date.parse(spec?.renewTime ?? "")).toBe(own.wallMs());
    });
    await expect(advanceDuring(second, other)).rejects.toThrow("first is deploying this project");
    await first.release();
    await (await acquire("busy", "second", other)).release();
  });

  it("takes a stale Lease, and the old holder stops", async () => {
    const [own, other] = [new VirtualClock(), new VirtualClock()];
    const first = await acquire("stale", "first", own);
    const second = await advanceDuring(acquire("stale", "second", other), other);
    expect(other.monotonicMs()).toBeGreaterThanOrEqual(20_000);
    own.advance(2_000);
    await vi.waitFor(() => expect(() => first.check()).toThrow("another deployment has taken it"));
    await first.release();
    await second.release();
  });

  it("stops before another command may take the Lease", async () => {
    const clock = new VirtualClock();
    const lease = await acquire("paused", "first", clock);
    clock.advance(15_001);
    expect(() => lease.check()).toThrow("could not be renewed in time");
    await lease.release();
  });
});

it("a plan has its warnings, even if nothing has changed", async () => {
  const { run } = newProject();
  const spec = { rules: [{ host: "a.test" }] };
  const route = testObject("Ingress", "web", { apiVersion: "networking.k8s.io/v1", spec });
  await run([CLAIM, route]);
  expect((await run([CLAIM])).text).toContain("the domain a.test is no longer served");
  const { text } = await run([CLAIM], {
    remarks: [
      { text: "a typo", isLoss: true },
      { text: "a limit", isLoss: false },
    ],
  });
  expect(text).toBe("Nothing has changed since release 2.\nWarning: a typo\n");
});

it("keeps the webhook of a failed first release, until a release has none", async () => {
  const { run, namespace } = newProject();
  const find = () => ifFound(cluster.client.get(SECRETS, { namespace, name: NOTIFY_SECRET }));
  const webhook = testObject("Secret", NOTIFY_SECRET, { stringData: { webhook: "http://a.test" } });
  expect((await run([...shop({ db: "crashes:1" }), webhook])).outcome).toBe("failed");
  expect(await find()).toBeDefined();
  expect((await run(shop())).outcome).toBe("released");
  expect(await find()).toBeUndefined();
});

it.each([
  ["ReadWriteOnce", {}, "Recreate"],
  ["ReadWriteMany", {}, "RollingUpdate"],
  ["ReadWriteOnce", { replicas: 2 }, "RollingUpdate"],
  ["ReadWriteOnce", { strategy: { type: "RollingUpdate" } }, "RollingUpdate"],
])("a Deployment that gets a %s claim and has %j uses %s", async (mode, settings, type) => {
  const { namespace, run } = newProject();
  const resources = { requests: { storage: "1Gi" } };
  const claim = { ...CLAIM, spec: { accessModes: [mode], resources } };
  const plain = testWorkload("Deployment", "db", { image: "db:1" });
  const writer = withPodTemplate(plain, {
    ...podTemplateOf(plain),
    spec: {
      containers: [{ name: "db", image: "db:2", volumeMounts: [{ name: "d", mountPath: "/d" }] }],
      volumes: [{ name: "d", persistentVolumeClaim: { claimName: "data" } }],
    },
  }) as Deployment; // The kind is unchanged.
  const read = () => cluster.client.get(DEPLOYMENTS, { namespace, name: "db" });
  await run([plain]);
  const { uid } = (await read()).metadata;
  await run([claim, { ...writer, spec: { ...writer.spec, ...settings } } as KubeObject]); // A Deployment.
  expect(await read()).toMatchObject({ metadata: { uid }, spec: { strategy: { type } } });
});
