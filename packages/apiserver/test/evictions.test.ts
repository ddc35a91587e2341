/** Evictions requested by clients, while the controller updates the PodDisruptionBudgets. */
import { seededRandom, silentLogger } from "@sagong/base";
import { realClock } from "@sagong/base/real";
import { ControllerContext, EventRecorder } from "@sagong/client/controller";
import { DisruptionController } from "@sagong/controllers";
import { afterAll, beforeAll, expect, it } from "vitest";
import { type Answer, at, openServer, type ServerFixture } from "./fixture.ts";
import { pod, PODS } from "./objects.ts";

const BUDGETS = "/apis/policy/v1/namespaces/default/poddisruptionbudgets";

let server: ServerFixture;
const closing: (() => Promise<void>)[] = [];

beforeAll(async () => {
  server = await openServer();
  const { client } = server.cluster;
  const parts = { client, clock: realClock(), random: seededRandom(1), logger: silentLogger };
  const context = new ControllerContext(parts);
  const events = new EventRecorder({ component: "test" }, parts);
  const controller = new DisruptionController(context, events);
  await context.waitForSync();
  controller.start();
  closing.push(
    () => controller.close(),
    () => events.close(),
    () => context.close(),
  );
});
afterAll(async () => {
  for (const close of closing) await close();
  await server.close();
});

const send = (method: string, path: string, body?: unknown): Promise<Answer> =>
  server.send({
    method,
    path,
    body: method === "PATCH" ? JSON.stringify(body) : body,
    ...(method === "PATCH" ? { headers: { "content-type": "application/merge-patch+json" } } : {}),
  });

async function runPods(app: string, count: number): Promise<string[]> {
  const names = Array.from({ length: count }, (_, i) => `${app}-${i}`);
  for (const name of names) {
    await send("POST", PODS, pod(name, { labels: { app } }));
    const binding = { metadata: { name }, target: { kind: "Node", name: "node-1" } };
    await send("POST", `${PODS}/${name}/binding`, binding);
    const conditions = [{ type: "Ready", status: "True" }];
    await send("PATCH", `${PODS}/${name}/status`, { status: { phase: "Running", conditions } });
  }
  return names;
}

const createBudget = (name: string, app: string, spec: object): Promise<Answer> =>
  send("POST", BUDGETS, {
    metadata: { name },
    spec: { selector: { matchLabels: { app } }, ...spec },
  });

async function waitForAllowedDisruptions(name: string, count: number): Promise<void> {
  const status = async () => at((await send("GET", `${BUDGETS}/${name}`)).json(), "status");
  await expect
    .poll(status, { timeout: 10_000 })
    .toMatchObject({ observedGeneration: 1, disruptionsAllowed: count });
}

const evict = (name: string, query = ""): Promise<Answer> =>
  send("POST", `${PODS}/${name}/eviction${query}`, { metadata: { name } });

it("concurrent evictions of all pods remove only as many as the budget allows", async () => {
  const names = await runPods("many", 30);
  await createBudget("many", "many", { minAvailable: 5 });
  await waitForAllowedDisruptions("many", 25);
  const answers = await Promise.all(names.map((name) => evict(name)));
  expect(answers.filter(({ status }) => status === 201)).toHaveLength(25);
  const refused = answers.filter(({ status }) => status === 429);
  expect(refused).toHaveLength(5);
  expect(refused[0]?.json()).toMatchObject({
    reason: "TooManyRequests",
    message: "Cannot evict pod as it would violate the pod's disruption budget.",
    details: { causes: [{ reason: "DisruptionBudget" }] },
  });
  await waitForAllowedDisruptions("many", 0);
  const { items } = (await send("GET", `${PODS}?labelSelector=app%3Dmany`)).json();
  const lasting = (items as object[]).filter(
    (one) => at(one as never, "metadata.deletionTimestamp") === undefined,
  );
  expect(lasting).toHaveLength(5);
});

it("a dry run is refused like a real eviction, and does not use up the budget", async () => {
  await runPods("dry", 2);
  await createBudget("dry", "dry", { minAvailable: 1 });
  await waitForAllowedDisruptions("dry", 1);
  expect((await evict("dry-0", "?dryRun=All")).status).toBe(201);
  expect((await evict("dry-0", "?dryRun=All")).status).toBe(201);
  expect((await evict("dry-1")).status).toBe(201);
  expect((await evict("dry-0", "?dryRun=All")).status).toBe(429);
});

it("a pod that two budgets select is not evicted", async () => {
  await runPods("twice", 1);
  for (const name of ["one", "two"]) await createBudget(name, "twice", { minAvailable: 0 });
  const answer = await evict("twice-0");
  expect([answer.status, at(answer.json(), "message")]).toEqual([
    500,
    "This pod has more than one PodDisruptionBudget, which the eviction subresource does not support.",
  ]);
});

it("a pending pod is evicted regardless of its budget", async () => {
  await send("POST", PODS, pod("waiting", { labels: { app: "waiting" } }));
  await createBudget("waiting", "waiting", { minAvailable: 1 });
  expect((await evict("waiting")).status).toBe(201);
});
