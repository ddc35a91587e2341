/**
 * Uses every part of a cluster while a test fakes time and network. The specs beside this file run it
 * in a user's project, each with the fakes of its runner. The seed 0 fakes everything all the time.
 * Other seeds draw new fakes before each step.
 */
const assert = require("node:assert");
const { statSync, writeFileSync } = require("node:fs");
const http = require("node:http");

/** A date at which the cluster's certificates are not valid yet. */
const FAKE_NOW_MS = Date.UTC(2001, 0, 1);
/** Generous, because a busy machine is no failure. */
const PATIENTLY = { timeoutMs: 60_000 };

const POD = `
  apiVersion: v1
  kind: Pod
  metadata: { name: web }
  spec:
    containers:
      - name: main
        image: none
        command: [node, -e, "console.log('up'); require('http').createServer((_, a) => a.end()).listen(8080, process.env.IP)"]
        env: [{ name: IP, valueFrom: { fieldRef: { fieldPath: status.podIP } } }]
        ports: [{ containerPort: 8080 }]
        readinessProbe: { httpGet: { port: 8080 }, periodSeconds: 1, timeoutSeconds: 30 }
`;

/**
 * @param {object} sagong The exports of `sagong/testing`, `sagong/client` and `sagong/operator`.
 * @param {{ names: string[], fake(names: string[], now: number): () => void }} timers
 * @param {(() => () => void)[]} mocks Each blocks the network, and returns the function that frees it.
 */
async function exercise(sagong, { seed, timers, mocks }) {
  let state = seed;
  const below = (limit) => (state = (state * 48_271 + 11) % 2_147_483_647) % limit;
  let undo = [];
  const restore = () => undo.splice(0).forEach((one) => one());
  const redraw = () => {
    restore();
    const names = timers.names.filter(() => seed === 0 || below(3) > 0);
    const mock = mocks[below(mocks.length + (seed === 0 ? 0 : 1))];
    undo = [names.length > 0 && timers.fake(names, FAKE_NOW_MS), mock?.()].filter(Boolean);
  };
  try {
    redraw();
    const cluster = await sagong.startCluster({ controllers: [notes(sagong)] });
    try {
      for (const step of STEPS) {
        redraw();
        await step(cluster, sagong);
      }
      redraw();
    } finally {
      await cluster.stop();
    }
  } finally {
    restore();
  }
}

const STEPS = [
  async (cluster) => {
    const [{ metadata }] = await cluster.apply(POD);
    const startedMs = statSync(cluster.kubeconfig).mtimeMs; // The kernel's clock is real.
    assert.ok(Math.abs(Date.parse(metadata.creationTimestamp) - startedMs) < 600_000);
  },
  (cluster) => cluster.ready("pod/web", PATIENTLY),
  async (cluster) => assert.equal(await cluster.logs("pod/web"), "up\n"),
  async (cluster) => assert.match(await cluster.url("pod/web", PATIENTLY), /^http:.*:8080$/),
  async ({ store }) => {
    const after = await store.put("colour", "red");
    await store.put("colour", "blue");
    for await (const { value } of await store.watch("colour", { after }))
      return assert.equal(value, "blue");
  },
  async (cluster) => {
    await assert.rejects(cluster.apply(note("")), /a note needs a text/);
    await cluster.apply(note("hello"));
    await cluster.settled();
    assert.equal((await cluster.client.configMaps.get("first")).data.text, "hello");
  },
  async (cluster) => {
    await cluster.apply(POD.replace("web", "lost").replace("spec:", "spec:\n    nodeName: none"));
    await assert.rejects(cluster.ready("pod/lost", { timeoutMs: 200 }), /pod\/lost/);
  },
  async (cluster) => {
    await cluster.snapshot();
    await cluster.store.put("colour", "green");
    await cluster.reset();
    assert.equal(await cluster.store.get("colour"), "blue");
  },
  async (cluster, { connectCluster }) => {
    process.env.KUBECONFIG = cluster.kubeconfig;
    const client = connectCluster();
    assert.equal((await client.pods.get("web")).status.phase, "Running");
    await client.close();
  },
];

/** A controller with a webhook, which the API server calls over HTTPS. */
function notes({ controller, kind }) {
  const Note = kind({ group: "a.test", version: "v1", kind: "Note", spec: { text: "string" } });
  return controller(Note, {
    owns: ["ConfigMap"],
    validate: ({ spec }) => (spec.text === "" ? "a note needs a text" : undefined),
    reconcile: async ({ spec }, { own }) => void (await own({ kind: "ConfigMap", data: spec })),
  });
}

function note(text) {
  return { apiVersion: "a.test/v1", kind: "Note", metadata: { name: "first" }, spec: { text } };
}

/** Checks that a mock does block the test's own requests, and those of a client of another API server. */
async function checkMock({ connectCluster }, mock) {
  let requests = 0;
  const server = http.createServer((_, answer) => answer.end(String(++requests)));
  await new Promise((resolve) => server.listen(0, "127.0.0.1", resolve));
  const url = `http://localhost:${server.address().port}`;
  const kubeconfig = `${__dirname}/kubeconfig-${process.pid}`;
  const clusters = [{ name: "a", cluster: { server: url } }];
  const contexts = [{ name: "a", context: { cluster: "a" } }];
  writeFileSync(kubeconfig, JSON.stringify({ clusters, contexts, "current-context": "a" }));
  const client = connectCluster({ kubeconfig });
  const undo = mock();
  try {
    await assert.rejects(client.pods.get("web"));
    await assert.rejects(
      new Promise((resolve, reject) => http.get(url, resolve).on("error", reject)),
    );
    assert.equal(requests, 0);
  } finally {
    undo();
    await client.close();
    server.close();
  }
}

/** Loads the packages in the variable MOCKS, such as `nock,msw2`. Importing nock activates it. */
function loadMocks(load) {
  const names = process.env.MOCKS?.split(",").filter(Boolean) ?? [];
  return Promise.all(names.map((name) => (name.startsWith("nock") ? nock : msw)(name, load)));
}

async function nock(name, load) {
  const loaded = await load(name);
  const library = loaded.default ?? loaded;
  return () => {
    if (!library.isActive()) library.activate();
    library.disableNetConnect();
    return () => library.restore();
  };
}

async function msw(name, load) {
  const [library, { setupServer }] = await Promise.all([load(name), load(`${name}/node`)]);
  return () => {
    const server = setupServer(library.http.all("*", () => library.HttpResponse.error()));
    server.listen();
    return () => server.close();
  };
}

/** Declares the tests. `test` is the runner's function. */
function declareTests(test, sagong, { timers, mocks }) {
  for (const seed of (process.env.SEEDS ?? "0").split(",").map(Number))
    test(`seed ${seed}`, async () => exercise(sagong, { seed, timers, mocks: await mocks }));
  test("mocks", async () => {
    for (const mock of await mocks) await checkMock(sagong, mock);
  });
}

module.exports = { declareTests, loadMocks };
