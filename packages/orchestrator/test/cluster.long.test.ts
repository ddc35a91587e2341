/** Tests whole clusters as objects: how tests use them, and what they leave behind. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";
import type { Pod } from "@sagong/api/gen/core-v1";
import { withCompileCache } from "@sagong/base/testing";
import { afterAll, beforeAll, describe, expect, it, vi } from "vitest";
import { startCluster as startKept } from "../src/index.ts";
import { type Cluster, startCluster } from "../src/testing/index.ts";

/** Long timeout, so that tests also pass on a busy machine. */
const PATIENT = { timeoutMs: 25_000 };

const pod = (name: string, command: readonly string[], spec: object = {}) => ({
  apiVersion: "v1",
  kind: "Pod",
  metadata: { name, labels: { app: name } },
  spec: { ...spec, containers: [{ name: "main", image: "none", command }] },
});

const WEB = `
apiVersion: apps/v1
kind: Deployment
metadata: { name: web }
spec:
  selector: { matchLabels: { app: web } }
  template:
    metadata: { labels: { app: web } }
    spec:
      containers:
        - name: main
          image: none
          command: [node, -e, "require('http').createServer((_, answer) => answer.end('hello')).listen(8080, process.env.IP, () => console.log('up'))"]
          env: [{ name: IP, valueFrom: { fieldRef: { fieldPath: status.podIP } } }]
          readinessProbe: { httpGet: { port: 8080 }, periodSeconds: 1 }
---
apiVersion: v1
kind: Service
metadata: { name: web }
spec: { selector: { app: web }, ports: [{ port: 80, targetPort: 8080 }] }
`;

it("a cluster with services enabled serves their cluster IPs", async () => {
  const cluster = await startCluster({ services: true });
  try {
    await cluster.apply(WEB.replace("port: 80,", "port: 8099,"));
    await cluster.ready("deployment/web", PATIENT);
    const { spec } = await cluster.client.services.get("web");
    // The proxy learns of the endpoint slightly later than this test.
    const text = await vi.waitFor(
      async () => (await fetch(`http://${spec?.clusterIP}:8099`)).text(),
      PATIENT.timeoutMs,
    );
    expect(text).toBe("hello");
  } finally {
    await cluster.stop();
  }
});

it("runs pods with emulatedVersion, and serves no newer kinds", async () => {
  const cluster = await startCluster({ emulatedVersion: "1.34" });
  try {
    await cluster.apply(WEB);
    await cluster.ready("deployment/web", PATIENT);
    const policy = {
      apiVersion: "admissionregistration.k8s.io/v1",
      kind: "MutatingAdmissionPolicy",
      metadata: { name: "newer" },
    };
    await expect(cluster.apply(policy)).rejects.toThrow("no matches for kind");
    const metrics = { ...policy, apiVersion: "metrics.k8s.io/v1", kind: "NodeMetrics" };
    await expect(cluster.apply(metrics)).rejects.toThrow("no matches for kind");
  } finally {
    await cluster.stop();
  }
});

/**
 * A program that looks up one name right after it starts, then calls a service by its short name,
 * as real programs do.
 */
const ASKING = `
  require("dns").lookup("kubernetes.default", (error, address) => console.log("found", error ?? address));
  const ask = () => fetch("http://web:8099").then((answer) => answer.text());
  const again = (error) => (console.error(error.cause), setTimeout(tell, 100));
  const tell = () => ask().then((text) => console.log("heard " + text), again);
  tell();
  setInterval(() => {}, 1e6);
`;

// Pods have their own file systems only on Linux, and only when running as root.
it.skipIf(process.platform !== "linux" || process.getuid?.() !== 0)(
  "pods resolve their own cluster's services by name, but not another cluster's",
  async () => {
    const clusters = await Promise.all([1, 2].map(() => startCluster({ services: true })));
    try {
      await Promise.all(
        clusters.map(async (cluster, i) => {
          const web = WEB.replace("port: 80,", "port: 8099,").replace("'hello'", `'cluster ${i}'`);
          await cluster.apply([web, pod("asks", ["node", "-e", ASKING])]);
          await vi.waitFor(
            async () => expect(await cluster.logs("pod/asks")).toContain(`heard cluster ${i}\n`),
            { timeout: PATIENT.timeoutMs },
          );
          const { spec } = await cluster.client.services.get("kubernetes");
          expect(await cluster.logs("pod/asks")).toContain(`found ${spec?.clusterIP}\n`);
        }),
      );
    } finally {
      await Promise.all(clusters.map((cluster) => cluster.stop()));
    }
  },
);

describe("a cluster for a test", () => {
  let cluster: Cluster;
  beforeAll(async () => {
    cluster = await startCluster();
  });
  afterAll(() => cluster.stop());

  it("runs the workloads of manifests, and returns their URLs", async () => {
    await cluster.apply(WEB.replaceAll(/^/gm, "    ")); // Indented, as in a program's source.
    await cluster.ready("deployment/web", PATIENT);
    const url = await cluster.url("service/web", PATIENT);
    expect(await (await fetch(url)).text()).toBe("hello");
    expect(await cluster.url("deployment/web", { port: 8080 })).toBe(url);
    expect(await cluster.logs("deployment/web")).toBe("up\n");
  });

  it("url() rejects a kind that has no address, and lists the supported kinds", async () => {
    await cluster.apply({
      apiVersion: "networking.k8s.io/v1",
      kind: "Ingress",
      metadata: { name: "web" },
      spec: { defaultBackend: { service: { name: "web", port: { number: 80 } } } },
    });
    for (const target of ["ingress/web", "configmap/kube-root-ca.crt"]) {
      await expect(cluster.url(target, PATIENT)).rejects.toThrow(
        `${target} has no address: expected a pod, service or workload, such as service/web`,
      );
    }
  });

  it("apply() updates changed objects, in the requested namespace", async () => {
    const config = (value: string) => ({
      apiVersion: "v1",
      kind: "ConfigMap",
      metadata: { name: "settings" },
      data: { value },
    });
    await cluster.apply({ apiVersion: "v1", kind: "Namespace", metadata: { name: "other" } });
    await cluster.apply([config("1")], { namespace: "other" });
    const [applied] = await cluster.apply(JSON.stringify(config("2")), { namespace: "other" });
    expect(applied).toMatchObject({ metadata: { namespace: "other" }, data: { value: "2" } });
    await cluster.ready("other/configmap/settings");
  });

  it("provides a typed client, and access to the store as an etcd client", async () => {
    await cluster.client.configMaps.create({
      metadata: { name: "typed" },
      data: { color: "blue" },
    });
    expect((await cluster.client.configMaps.get("typed")).data).toEqual({ color: "blue" });
    await cluster.store.put("greeting", "hello");
    expect(await cluster.store.get("greeting")).toBe("hello");
    // Write access to these keys would allow a client to start processes as our user.
    await expect(cluster.store.put("/registry/pods/a", "")).rejects.toThrow("permission denied");
    expect(readFileSync(cluster.kubeconfig, "utf8")).toContain("https://127.0.0.1:");
    expect(cluster.etcdEndpoints).toEqual([expect.stringMatching(/^http:\/\/127\.0\.0\.1:\d+$/)]);
  });

  it.each([
    ["a: b: c", "cannot parse manifest: line 1, column 4: Nested mappings are not allowed"],
    ["./web.yaml", "expected YAML or JSON text, not the name of a file"],
    [Buffer.from("{}"), "expected YAML or JSON text, not bytes"],
    [{ apiVersion: "v1" }, "cannot use manifest: object: kind not set"],
    [[WEB, { kind: "Pod" }], "cannot use manifests[1]: object: apiVersion not set"],
    [{ apiVersion: "v1", kind: "Podd", metadata: { name: "a" } }, 'no matches for kind "Podd"'],
    [pod("a", ["true"], { color: "red" }), 'unknown field "spec.color"'],
    [pod("A", ["true"]), 'Pod "A" is invalid: metadata.name: Invalid value: "A"'],
  ])("apply() reports the error in the manifest %j", async (manifest, sentence) => {
    await expect(cluster.apply(manifest)).rejects.toThrow(sentence);
  });

  it.each([false, true])(
    "apply() names a misspelt field of an object that exists (atomic: %s)",
    async (atomic) => {
      const settings = { apiVersion: "v1", kind: "ConfigMap", metadata: { name: "known" } };
      await cluster.apply({ ...settings, data: { text: "x".repeat(2_000) } });
      const refusal = cluster.apply({ ...settings, datas: {} }, { atomic });
      await expect(refusal).rejects.toThrow(/^.{1,150}: unknown field "datas"$/);
    },
  );

  it("operations refuse unknown options", async () => {
    const options: object = { timeout: 60_000 };
    await expect(cluster.ready("pod/a", options)).rejects.toThrow(
      'ready(): unknown option "timeout" (did you mean timeoutMs?)',
    );
  });

  it("ready() explains what is not ready, with its state, event and log", async () => {
    await cluster.apply(pod("ill", ["sh", "-c", "echo no such table; exit 3"]));
    await vi.waitFor(
      async () => {
        const refusal = cluster.ready("pod/ill", { timeoutMs: 500 });
        await expect(refusal).rejects.toThrow(
          /^pod\/ill is not ready after 0\.5 s: [^]*container main waits \(CrashLoopBackOff: [^]*exit code 3[^]*last event: [^]*no such table$/,
        );
      },
      { timeout: 25_000 },
    );
  });

  it("ready() fails immediately for a pod without a command, with a single hint", async () => {
    await cluster.apply(pod("bare", []));
    await expect(cluster.ready("pod/bare", { timeoutMs: 20_000 })).rejects.toThrow(
      /^pod\/bare is not ready: it can never start\n(?:(?!set `command`)[^])*set `command`(?:(?!set `command`)[^])*$/,
    );
  });

  it.each([
    ["deployment/nobody", "deployment.apps/nobody is not ready after 1 s: it does not exist"],
    ["web", '"web" is not the name of an object: expected KIND/NAME or NAMESPACE/KIND/NAME'],
    ["ship/web", 'the server doesn\'t have a resource type "ship"'],
  ])("ready(%j) is rejected with a clear error", async (target, sentence) => {
    const refusal = (): Promise<string> =>
      cluster.ready(target, { timeoutMs: 1_000 }).then(() => "ready", String);
    // The timeout also limits the first request.
    let text = await refusal();
    while (text.includes("the API server has not answered")) text = await refusal();
    expect(text).toContain(sentence);
  });

  it("ready() does not wait for a pod that has ended", async () => {
    await cluster.apply(pod("brief", ["true"], { restartPolicy: "Never" }));
    await vi.waitFor(
      () => expect(cluster.ready("pod/brief", PATIENT)).rejects.toThrow("it has ended (Succeeded)"),
      { timeout: 25_000 },
    );
  });
});

it("the console accepts a browser at the printed address, and stops with the cluster", async () => {
  const cluster = await startCluster();
  const printed = vi.spyOn(console, "log").mockImplementation(() => {});
  try {
    const [address, other] = [await cluster.console(), await cluster.console()];
    expect(printed).toHaveBeenCalledWith(expect.stringContaining(address));
    expect(new URL(other).origin).toBe(new URL(address).origin);
    const ask = async (path: string, body: object, headers = {}): Promise<unknown> => {
      const answer = await fetch(new URL(path, address), {
        method: "POST",
        headers,
        body: JSON.stringify(body),
      });
      expect(answer.status).toBe(200);
      return answer.json();
    };
    const code = new URL(address).hash.replace("#code=", "");
    const { token } = (await ask("/sign-in", { code })) as { readonly token: string };
    const headers = { authorization: `Bearer ${token}` };
    await cluster.store.put("greeting", "hello");
    expect(await ask("/call/cluster", {}, headers)).toMatchObject({ user: "kubernetes-admin" });
    expect(await ask("/call/storeKeys", { from: "" }, headers)).toMatchObject({
      rows: [{ key: "greeting" }],
    });
    await cluster.stop();
    await expect(fetch(address)).rejects.toThrow("fetch failed");
  } finally {
    printed.mockRestore();
    await cluster.stop();
  }
});

it("concurrent clusters share no ports, addresses or objects", async () => {
  const clusters = await Promise.all(Array.from({ length: 4 }, () => startCluster()));
  const addresses = await Promise.all(
    clusters.map(async (cluster) => {
      await cluster.apply([pod("a", ["sleep", "600"]), pod("b", ["sleep", "600"])]);
      const pods = await Promise.all(
        ["a", "b"].map((name) => cluster.ready(`pod/${name}`, PATIENT)),
      );
      return pods.map((one) => (one as Pod).status?.podIP); // The list contains pods only.
    }),
  );
  expect(new Set(addresses.flat()).size).toBe(8);
  expect(new Set(clusters.flatMap(({ etcdEndpoints }) => etcdEndpoints)).size).toBe(4);
  await Promise.all(clusters.map((cluster) => cluster.stop()));
  await expect(clusters[0]?.apply(WEB)).rejects.toThrow("The cluster is stopped");
  for (const { kubeconfig } of clusters) expect(existsSync(dirname(kubeconfig))).toBe(false);
});

it("a cluster leaves nothing behind when the process that runs it is killed", async () => {
  const entry = fileURLToPath(new URL("../src/testing/index.ts", import.meta.url));
  const script = `
    import { startCluster } from ${JSON.stringify(entry)};
    const cluster = await startCluster();
    await cluster.apply(${JSON.stringify(pod("a", ["sleep", "600"]))});
    await cluster.ready("pod/a", ${JSON.stringify(PATIENT)});
    console.log(cluster.kubeconfig);
  `;
  const owner = spawn(process.execPath, ["--input-type=module", "-e", script], {
    env: withCompileCache(process.env),
  });
  const [line] = (await once(owner.stdout, "data")) as [Buffer];
  const folder = dirname(line.toString().trim());
  expect(processesOf(folder)).not.toEqual([]);
  owner.kill("SIGKILL");
  await vi.waitFor(() => expect(existsSync(folder)).toBe(false), { timeout: 10_000 });
  expect(processesOf(folder)).toEqual([]);
});

describe("a persistent cluster", () => {
  const dataDir = mkdtempSync(join(tmpdir(), "sagong-kept-"));
  const settings = { dataDir, portOffset: 12_400 };
  afterAll(() => rmSync(dataDir, { recursive: true, force: true }));

  it("restarts with all its data, on the same ports", async () => {
    const first = await startKept(settings);
    await first.apply(pod("a", ["sleep", "600"]));
    await expect(startKept(settings)).rejects.toThrow(
      `process ${process.pid} runs a cluster on it; stop that process first, or choose another dataDir`,
    );
    await first.stop();
    expect(processesOf(dataDir)).toEqual([]);
    const second = await startKept(settings);
    expect(second.etcdEndpoints).toEqual(["http://127.0.0.1:14779"]);
    expect(second.etcdEndpoints).toEqual(first.etcdEndpoints);
    await second.ready("pod/a", PATIENT);
    await second.stop();
  });

  it("rejects invalid settings, and names them", async () => {
    await expect(startKept({ ...settings, members: 2 })).rejects.toThrow(
      "members 2: expected 1, 3 or 5",
    );
    await expect(startKept({ ...settings, portOffset: -1 })).rejects.toThrow(
      "portOffset -1: expected a whole number",
    );
    await expect(startCluster({ emulatedVersion: "1.33" })).rejects.toThrow(
      "emulatedVersion 1.33: expected 1.34 to",
    );
    await expect(startCluster({ members: 2 })).rejects.toThrow("members 2: expected 1, 3 or 5");
  });
});

/** Process ids of pods whose roots are in `folder`. */
function processesOf(folder: string): readonly string[] {
  return readdirSync("/proc")
    .filter((name) => /^\d+$/.test(name))
    .filter((pid) => {
      try {
        return readFileSync(`/proc/${pid}/environ`, "latin1").includes(`SAGONG_ROOT=${folder}/`);
      } catch {
        return false; // The process has ended in the meantime.
      }
    });
}
