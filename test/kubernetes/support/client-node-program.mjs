// @ts-check
/**
 * Uses every feature of `@kubernetes/client-node` and prints the results as JSON. It runs outside
 * of the test's process, because the module conditions of the tests give this client an unusable
 * WebSocket.
 *
 * Environment: `CLIENT_NODE` (the client's module), `KUBECONFIG`, `PORT` (of the pod `inside`).
 */
import { PassThrough } from "node:stream";
import { setTimeout } from "node:timers/promises";

const client = await import(process.env["CLIENT_NODE"] ?? "");
const config = new client.KubeConfig();
config.loadFromFile(process.env["KUBECONFIG"]);
const core = config.makeApiClient(client.CoreV1Api);
const namespace = "default";

const seen = {
  objects: await objects(),
  patches: await patches(),
  manifests: await manifests(),
  informer: await informer(),
  exec: await exec(),
  portForward: await portForward(),
};
console.log(JSON.stringify(seen));
process.exit();

async function objects() {
  const name = "typed";
  const body = { metadata: { name, labels: { a: "b" } }, data: { color: "blue" } };
  const created = await core.createNamespacedConfigMap({ namespace, body });
  const { items } = await core.listNamespacedConfigMap({ namespace, labelSelector: "a=b" });
  const next = { ...created, data: { color: "green" } };
  const replaced = await core.replaceNamespacedConfigMap({ namespace, name, body: next });
  const stale = await codeOf(core.replaceNamespacedConfigMap({ namespace, name, body: next }));
  await core.deleteNamespacedConfigMap({ namespace, name });
  const gone = await codeOf(core.readNamespacedConfigMap({ namespace, name }));
  const isDate = created.metadata.creationTimestamp instanceof Date;
  return { isDate, listed: items.length, replaced: replaced.data, stale, gone };
}

/** @param {Promise<unknown>} refused */
async function codeOf(refused) {
  try {
    return await refused;
  } catch (error) {
    return error instanceof Object && "code" in error ? error.code : error;
  }
}

async function patches() {
  const changes = {
    JsonPatch: [{ op: "add", path: "/data/n", value: "1" }],
    MergePatch: { data: { a: null, n: "2" } },
    StrategicMergePatch: { data: { n: "3" } },
  };
  const results = [];
  for (const [type, body] of Object.entries(changes)) {
    const name = type.toLowerCase();
    const before = { metadata: { name }, data: { a: "1" } };
    await core.createNamespacedConfigMap({ namespace, body: before });
    const options = client.setHeaderOptions("Content-Type", client.PatchStrategy[type]);
    results.push((await core.patchNamespacedConfigMap({ namespace, name, body }, options)).data);
  }
  return results;
}

/** Uses objects of any kind, as they are read from a file. */
async function manifests() {
  const api = client.KubernetesObjectApi.makeApiClient(config);
  const labels = { app: "any" };
  const template = {
    metadata: { labels },
    spec: { containers: [{ name: "main", image: "none" }] },
  };
  const manifest = {
    apiVersion: "apps/v1",
    kind: "Deployment",
    metadata: { name: "any", namespace },
    spec: { replicas: 0, selector: { matchLabels: labels }, template },
  };
  await api.create(manifest);
  await api.patch({ ...manifest, spec: { paused: true } });
  const { spec } = await api.read(manifest);
  await api.delete(manifest);
  return { replicas: spec.replicas, paused: spec.paused };
}

async function informer() {
  const path = `/api/v1/namespaces/${namespace}/configmaps`;
  const labelSelector = "watched=yes";
  const list = () => core.listNamespacedConfigMap({ namespace, labelSelector });
  const watched = client.makeInformer(config, path, list, labelSelector);
  /** @type {string[]} */
  const heard = [];
  for (const event of ["add", "update", "delete"]) {
    watched.on(event, (/** @type {{ metadata: { name: string } }} */ { metadata }) => {
      heard.push(`${event} ${metadata.name}`);
    });
  }
  await watched.start();
  const metadata = { name: "watched", labels: { watched: "yes" } };
  const named = { namespace, name: "watched" };
  await core.createNamespacedConfigMap({ namespace, body: { metadata } });
  await core.replaceNamespacedConfigMap({ ...named, body: { metadata, data: { a: "b" } } });
  await core.deleteNamespacedConfigMap(named);
  while (heard.length < 3) await setTimeout(10); // The test's timeout ends this loop.
  return heard;
}

async function exec() {
  const [out, input] = [new PassThrough(), new PassThrough()];
  const command = ["sh", "-c", "read line; echo got $line; exit 3"];
  const status = await new Promise((resolve, reject) => {
    new client.Exec(config)
      .exec(namespace, "inside", "main", command, out, null, input, false, resolve)
      .catch(reject);
    input.end("words\n");
  });
  return [status.reason, status.details.causes[0].message, String(out.read())];
}

async function portForward() {
  const [out, input] = [new PassThrough(), new PassThrough()];
  const ports = [Number(process.env["PORT"])];
  await new client.PortForward(config).portForward(namespace, "inside", ports, out, null, input);
  input.write("hello");
  return await new Promise((resolve) => {
    out.once("data", (answer) => resolve(String(answer)));
  });
}
