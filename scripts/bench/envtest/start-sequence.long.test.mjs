// @ts-check
/** The programs of `sagong envtest`, started as controller-runtime's envtest starts them. */
import { execFile, spawn } from "node:child_process";
import { once } from "node:events";
import { chmodSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { createServer } from "node:https";
import { tmpdir } from "node:os";
import { promisify } from "node:util";
import { afterAll, expect, it, onTestFinished } from "vitest";
import { root } from "../../lib/prepare.mjs";
import { findKubeApiServer } from "../../verify/compare/find-kube-apiserver.mjs";
import { freePorts } from "../shared/clusters.mjs";
import { programsIn, TestEnvironment } from "./start-sequence.mjs";

const MAPS = "/api/v1/namespaces/default/configmaps";
const PODS = "/api/v1/namespaces/default/pods";
const ORIGINAL = findKubeApiServer();
const work = mkdtempSync(`${tmpdir()}/sagong-envtest-`);
afterAll(() => rmSync(work, { recursive: true, force: true }));

/** @param {readonly string[]} flags */
async function install(flags, cache = `${work}/the user's $cache`) {
  const args = [`${root}bin/sagong.mjs`, "envtest", ...flags];
  const env = { ...process.env, XDG_CACHE_HOME: cache };
  return programsIn((await promisify(execFile)(process.execPath, args, { env })).stdout);
}

/** @param {readonly string[]} options @param {readonly string[]} flags of the API server */
async function start(options, flags = []) {
  const folder = mkdtempSync(`${work}/suite-`);
  const suite = new TestEnvironment(folder);
  onTestFinished(async () => void (await suite.stop()));
  await suite.prepare();
  const files = () => readdirSync(folder, { recursive: true, encoding: "utf8" }).toSorted();
  const before = files();
  const programs = await install(options);
  await suite.start(programs, flags);
  return { suite, folder, programs, before, files };
}

it("serves only what kube-apiserver serves, takes its flags, and leaves no file", async () => {
  const { suite, before, files } = await start(
    [],
    ["--feature-gates=A=true", "--disable-admission-plugins=Priority", "--allow-privileged=false"],
  );
  const roles = await suite.call("GET", "/apis/rbac.authorization.k8s.io/v1/clusterroles");
  expect(JSON.stringify(roles.body)).toContain('"name":"cluster-admin"');
  expect(JSON.stringify(roles.body)).not.toMatch(/"name":"(?:sagong|kubeadm):/);
  const groups = JSON.stringify((await suite.call("GET", "/apis")).body);
  expect(groups).not.toMatch(/gateway|snapshot|metrics/);
  for (const path of ["/apis/storage.k8s.io/v1/storageclasses", "/api/v1/serviceaccounts"])
    expect((await suite.call("GET", path)).body.items).toEqual([]);
  expect((await suite.call("POST", PODS, pod())).code).toBe(201);
  expect((await suite.call("POST", PODS, pod({ privileged: true }))).body.message).toContain(
    "spec.containers[0].securityContext.privileged: Forbidden: disallowed by cluster policy",
  );
  const copy = { metadata: { name: "copy", resourceVersion: "1" } };
  expect((await suite.call("POST", `${MAPS}?dryRun=All`, copy)).code).toBe(201);
  expect((await suite.call("POST", MAPS, { ...copy, data: { "/": "" } })).code).toBe(422);
  expect(suite.log).toMatch(/have no effect.*--feature-gates=A=true/);
  expect(await (await fetch(`${suite.etcdUrl}/version`)).text()).toContain("--real-etcd");
  expect(await suite.stop()).toEqual([0, 0]);
  expect(files()).toEqual(before);
});

it("--real-etcd keeps objects over a restart, and --controllers cleanup deletes them", async () => {
  const { suite, programs } = await start(["--real-etcd", "--controllers=cleanup"]);
  const { uid } = (await suite.call("POST", MAPS, { metadata: { name: "owner" } })).body.metadata;
  const ownerReferences = [{ apiVersion: "v1", kind: "ConfigMap", name: "owner", uid }];
  await suite.call("POST", MAPS, { metadata: { name: "owned", ownerReferences } });
  await suite.call("POST", "/api/v1/namespaces", { metadata: { name: "other" } });
  await suite.stop(1);
  await suite.startApiServer(programs.apiServer);
  expect((await suite.call("GET", `${MAPS}/owned`)).code).toBe(200);
  for (const path of [`${MAPS}/owner`, "/api/v1/namespaces/other"])
    expect((await suite.call("DELETE", path)).code).toBe(200);
  for (const path of [`${MAPS}/owned`, "/api/v1/namespaces/other"])
    await expect.poll(async () => (await suite.call("GET", path)).code).toBe(404);
});

it("--controllers all makes a pod ready, and webhooks work as envtest registers them", async () => {
  const { suite, folder } = await start(["--controllers=all"]);
  const { name } = (await suite.call("POST", PODS, pod())).body.metadata;
  await expect
    .poll(async () => (await suite.call("GET", `${PODS}/${name}`)).body.status.conditions)
    .toContainEqual(expect.objectContaining({ type: "Ready", status: "True" }));
  const [cert, key] = ["crt", "key"].map((end) => readFileSync(`${folder}/certs/apiserver.${end}`));
  const [port] = await freePorts(1);
  const hook = createServer({ cert, key }, ({ url }, response) => {
    response.writeHead(403).end(`called at ${url}`);
  }).listen(port, "127.0.0.1");
  onTestFinished(() => void hook.close());
  const webhook = {
    name: "hook.example.com",
    // The path has two slashes, and the bundle has the webhook's certificate instead of its CA's.
    clientConfig: { url: `https://127.0.0.1:${port}//hook`, caBundle: cert?.toString("base64") },
    rules: [{ operations: ["CREATE"], apiGroups: [""], apiVersions: ["v1"], resources: ["pods"] }],
    sideEffects: "None",
    admissionReviewVersions: ["v1"],
  };
  const path = "/apis/admissionregistration.k8s.io/v1/validatingwebhookconfigurations";
  await suite.call("POST", path, { metadata: { name: "hook" }, webhooks: [webhook] });
  await expect
    .poll(async () => (await suite.call("POST", PODS, pod())).body.message)
    .toContain("called at /hook?");
});

it.skipIf(!ORIGINAL).each([
  ["stable", []],
  ["beta", ["--runtime-config=api/beta=true", "--feature-gates=AllBeta=true"]],
])("--emulated-version=1.34 has the %s APIs of kube-apiserver 1.34", async (_name, flags) => {
  const { suite } = await start(["--real-etcd", "--emulated-version=kube=1.34"], flags);
  const emulated = await discover(suite);
  await suite.stop(1);
  // The address is reserved for documentation. Nothing connects to it.
  const local = ["--advertise-address=192.0.2.1", "--endpoint-reconciler-type=none"];
  await suite.startApiServer(String(ORIGINAL), [...flags, ...local, "--etcd-prefix=/original"]);
  expect(emulated).toEqual(await discover(suite));
});

it("both programs end when the test is killed", async () => {
  const { etcd, apiServer } = await install([]);
  const script = `"$1" --listen-client-urls=http://127.0.0.1:0 & "$2" --secure-port=0 & wait`;
  const temporary = mkdtempSync(`${work}/tmp-`);
  const env = { ...process.env, TMPDIR: temporary };
  const test = spawn("sh", ["-c", script, "sh", etcd, apiServer], { env });
  let log = "";
  test.stderr.on("data", (chunk) => (log += chunk));
  await expect.poll(() => log).toContain("API server is listening");
  test.kill("SIGKILL");
  await once(test, "close"); // The pipes close when both programs have ended.
  expect(readdirSync(temporary)).toEqual([]);
});

it("refuses a cache folder that other users can write", async () => {
  mkdirSync(`${work}/shared`);
  chmodSync(`${work}/shared`, 0o777);
  await expect(install([], `${work}/shared`)).rejects.toThrow("other users can write");
});

/** The emulated release, and all groups and resources by path. @param {TestEnvironment} suite */
async function discover(suite) {
  const { emulationMajor, emulationMinor } = (await suite.call("GET", "/version")).body;
  /** @type {Record<string, unknown>} */
  const found = { emulationMajor, emulationMinor };
  const paths = ["/api/v1"];
  for (const group of (await suite.call("GET", "/apis")).body.groups) {
    found[`/apis/${group.name}`] = group;
    for (const { groupVersion } of group.versions) paths.push(`/apis/${groupVersion}`);
  }
  for (const path of paths) {
    for (const { storageVersionHash: _hash, ...one } of (await suite.call("GET", path)).body
      .resources)
      found[`${path}/${one.name}`] = { ...one, verbs: one.verbs.toSorted() };
  }
  return found;
}

function pod(securityContext = {}) {
  const containers = [{ name: "main", image: "none", securityContext }];
  return { metadata: { generateName: "web-" }, spec: { containers } };
}
