/**
 * Checks that a volume never has an old and a new writer at once. A deleted pod ends only while a
 * command or the test waits. test/deploy/year checks the same on generated histories.
 */
import { ifFound, keyOf, type KubeObject, PODS } from "@sagong/api";
import type { Pod } from "@sagong/api/gen/core-v1";
import type { Clock } from "@sagong/base";
import { realClock } from "@sagong/base/real";
import { afterAll, assert, beforeAll, describe, expect, it, vi } from "vitest";
import { deploy } from "../../dev/apply-app.ts";
import { ensureNamespace } from "../../project/ensure-namespace.ts";
import { openReleaseCluster, type ReleaseCluster } from "../../testing/release-cluster.ts";
import { releaseObjects, type TestOffer, type TestWish } from "../../testing/release-objects.ts";

/** Services in the form `KIND NAME VOLUME [IMAGE] [SELECTOR]`. */
type Version = readonly string[];

/** The database ends last, so that the successors of other pods meet it. */
const DATABASE_POLLS = 5;
const WAIT = { interval: 5, timeout: 20_000 };
const ENDING = "example.com/ending";

let cluster: ReleaseCluster;
let count = 0;
beforeAll(async () => void (cluster = await openReleaseCluster()));
afterAll(() => cluster.close());

function objectsOf(version: Version): readonly KubeObject[] {
  const services = version.map((line) => line.split(" "));
  return services.map(([kind = "", name = "", volume, given, selector = "one"], at) => {
    const image = given ?? (kind === "Job" ? "done" : "runs");
    const partners = services.filter((one) => one[1] !== name && one[2] === volume);
    const labels = { app: name, kind, selector };
    const annotations = {
      line: version[at],
      id: `${kind}/${name}`,
      partners: partners.map((one) => `${one[0]}/${one[1]}`).join(),
    };
    const template = {
      metadata: { labels, annotations, finalizers: image === "done" ? [] : [ENDING] },
      spec: {
        restartPolicy: kind === "Job" ? "Never" : "Always",
        containers: [{ name, image, volumeMounts: [{ name: "data", mountPath: "/data" }] }],
        volumes: [{ name: "data", persistentVolumeClaim: { claimName: volume } }],
      },
    };
    const metadata = { name, annotations: { line: version[at] ?? "" } };
    if (kind === "Job") return { apiVersion: "batch/v1", kind, metadata, spec: { template } };
    const strategy = kind === "Deployment" ? { strategy: { type: "Recreate" } } : {};
    const spec = { selector: { matchLabels: labels }, template, ...strategy };
    return { apiVersion: "apps/v1", kind, metadata, spec };
  });
}

const noteOf = ({ metadata }: KubeObject, key: string): string => metadata.annotations?.[key] ?? "";
const volumeOf = (pod: Pod) => pod.spec?.volumes?.[0]?.persistentVolumeClaim?.claimName;
const invites = (pod: Pod, other: Pod): boolean =>
  noteOf(pod, "partners").split(",").includes(noteOf(other, "id"));

class Project {
  readonly namespace = `writers-${++count}`;
  /** Pairs of pods that had one volume at once, although no version lets them share it. */
  readonly overlaps: string[] = [];
  /** Whether deleted pods never end, as on a server that does not answer. */
  isStuck = false;
  #polls = 0;
  readonly #pods = new Map<string | undefined, Pod>();
  readonly #real = realClock();
  readonly #clock: Clock = {
    wallMs: () => this.#real.wallMs(),
    monotonicMs: () => this.#real.monotonicMs(),
    schedule: (ms, work) =>
      ms > 250
        ? this.#real.schedule(ms, work)
        : this.#real.schedule(2, () => void this.#endOnePod().then(work)),
  };

  constructor() {
    cluster.onPod((pod, before) => {
      this.#pods.delete(before?.metadata.uid);
      if (pod?.metadata.namespace !== this.namespace || pod.status?.phase === "Succeeded") return;
      for (const other of this.#pods.values())
        if (volumeOf(pod) === volumeOf(other) && !invites(pod, other) && !invites(other, pod))
          this.overlaps.push(`${noteOf(pod, "line")} beside ${noteOf(other, "line")}`);
      this.#pods.set(pod.metadata.uid, pod);
    });
  }

  release(version: Version | "rollback", more: TestOffer = {}) {
    const wish: TestWish = version === "rollback" ? version : objectsOf(version);
    return releaseObjects(cluster, this.namespace, wish, {
      clock: this.#clock,
      timeoutMs: WAIT.timeout,
      ...more,
    });
  }

  async develop(version: Version): Promise<void> {
    const session = cluster.session(this.namespace, { clock: this.#clock });
    await ensureNamespace(session);
    const manifests = objectsOf(version).map((object) => {
      const { apiVersion = "", kind = "" } = object;
      return { apiVersion, kind, object, source: "", place: "" };
    });
    const options = { services: new Map(), runsAgain: () => true, hasLeftovers: true };
    await deploy(session, manifests, { ...options, project: this.namespace, say: () => {} });
  }

  /** Waits until exactly the services of the version run. */
  async expectRunning(version: Version): Promise<void> {
    await vi.waitFor(async () => {
      await this.#endOnePod();
      const lines = [...this.#pods.values()].map((pod) => noteOf(pod, "line"));
      assert.deepEqual(
        lines.toSorted(),
        version.filter((one) => !one.startsWith("Job")).toSorted(),
      );
    }, WAIT);
  }

  async #endOnePod(): Promise<void> {
    const ending = [...this.#pods.values()].filter(({ metadata }) => metadata.deletionTimestamp);
    const pod = ending.find(({ metadata }) => metadata.name !== "db-0") ?? ending[0];
    if (!pod || this.isStuck) return;
    if (pod.metadata.name === "db-0" && ++this.#polls % DATABASE_POLLS !== 0) return;
    const patch = { metadata: { finalizers: null } };
    await ifFound(cluster.client.patch(PODS, keyOf(pod), patch, { type: "merge" }));
  }
}

const DB = ["StatefulSet db x"];
const RENAMED = ["StatefulSet postgres x"];

describe.each<[string, Version, Version]>([
  ["a rename", DB, RENAMED],
  ["a swap", [...DB, "Deployment b y"], ["StatefulSet db y", "Deployment b x"]],
  ["a move", [...DB, "Deployment b y"], ["StatefulSet db z", "Deployment b x"]],
  ["another kind", DB, ["Deployment db x"]],
  ["a job that takes the volume", DB, ["Job convert x", "StatefulSet db y"]],
])("%s has one writer at a time", (_title, before, after) => {
  it("in a release and its rollback", async () => {
    const project = new Project();
    for (const wish of [before, after, "rollback"] as const) {
      expect(await project.release(wish)).toMatchObject({ outcome: "released" });
      await project.expectRunning(wish === "rollback" ? before : wish);
    }
    expect(project.overlaps).toEqual([]);
  });

  it("in sagong dev", async () => {
    const project = new Project();
    for (const version of [before, after]) {
      await project.develop(version);
      await project.expectRunning(version);
    }
    expect(project.overlaps).toEqual([]);
  });
});

it("a release ends the pods of an object before it replaces the object", async () => {
  const project = new Project();
  await project.release(["Deployment db x"]);
  await project.release(["Deployment db x runs two"]);
  await project.expectRunning(["Deployment db x runs two"]);
  expect(project.overlaps).toEqual([]);
});

it("a failed release brings the old writer back", async () => {
  const project = new Project();
  await project.release(DB);
  const { text } = await project.release(["StatefulSet postgres x crashes"]);
  expect(text).toMatch(
    /Stopping statefulset\/db,[^]*Stopping statefulset\/postgres,[^]*1 is live\./,
  );
  await project.expectRunning(DB);
  expect(project.overlaps).toEqual([]);
});

it("a release fails if the old writer does not end", async () => {
  const project = new Project();
  await project.release(DB);
  project.isStuck = true;
  const { text } = await project.release(RENAMED, { timeoutMs: 0 });
  expect(text).toContain("postgres cannot start, because statefulset/db still uses its volume");
  project.isStuck = false;
  await project.expectRunning(DB);
  expect(project.overlaps).toEqual([]);
});

it.each([[RENAMED], [["Deployment db x newer"]]])(
  "Ctrl-C on the way to %j awaits the ending pod",
  async (version) => {
    const project = new Project();
    await project.release(["Deployment db x"]);
    const stop = new AbortController();
    cluster.onPod((pod) => {
      if (pod?.metadata.namespace === project.namespace && pod.metadata.deletionTimestamp)
        stop.abort();
    });
    await project.release(version, { interrupt: stop.signal });
    await project.expectRunning(["Deployment db x"]);
    expect(project.overlaps).toEqual([]);
  },
);

it("a release stops no service that shares a volume on purpose", async () => {
  const project = new Project();
  await project.release(DB);
  const shared = [...DB, "Deployment files x", "Job migrate x"];
  expect((await project.release(shared)).text).not.toContain("Stopping");
  await project.expectRunning(shared);
});
