/**
 * A cluster on one machine, which a second machine joins with `sagong join`. Both machines are
 * network namespaces. The tests cover who may join, how a pod on the new node is reached, and the
 * node's state after it stops, returns and is deleted.
 */
import type { ChildProcess } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync } from "node:fs";
import { tmpdir } from "node:os";
import { removeTreeSync } from "@sagong/base/real";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { hasMachines, type Lan, type Machine, openLan } from "../support/machines.ts";
import { findTool, type Outcome } from "../support/tools.ts";
import { retryUntil } from "../support/until.ts";
import { SAGONG } from "../support/sagong-program.ts";
import { spawnDaemon } from "../support/spawn-daemon.ts";

const kubectlPath = findTool("kubectl");
const WAIT_MS = 60_000;
const A = "10.30.0.1";
const SERVER = `console.log("up"); require("http").createServer((q, s) => s.end(process.env.HOSTNAME)).listen(80)`;

describe.skipIf(!hasMachines() || kubectlPath === undefined)("sagong join", () => {
  const dir = mkdtempSync(`${tmpdir()}/sagong-join-`);
  const sagong = `${process.execPath} ${SAGONG}`;
  const daemons: ChildProcess[] = [];
  let lan: Lan;
  let a: Machine;
  let b: Machine;
  let node: ChildProcess;
  /** Arguments after `sagong join` from the output of `--print-join-command`. */
  let join = "";

  function start(machine: Machine, line: string): ChildProcess {
    const [program, ...words] = [...machine.prefix, "sh", "-c", `exec ${sagong} ${line}`];
    const child = spawnDaemon(program, words);
    daemons.push(child);
    return child;
  }

  async function stop(child: ChildProcess): Promise<void> {
    if (child.exitCode !== null || child.signalCode !== null) return;
    child.kill("SIGTERM");
    await once(child, "exit");
  }

  const kubectl = (words: string, input = ""): Promise<string> =>
    a.runOrThrow(`${kubectlPath} --kubeconfig=${dir}/a/kubeconfig ${words}`, { input });
  const token = (words: string): Promise<string> =>
    a.runOrThrow(`${sagong} token ${words} --kubeconfig=${dir}/a/kubeconfig`);
  const asB = (words: string): Promise<Outcome> => b.run(["sh", "-c", `${sagong} ${words}`]);
  const startB = (): ChildProcess =>
    start(b, `join ${join} --no-encrypt --node-name=b --data-dir=${dir}/b --log-level=warn`);
  const tokenId = (): string => /--token (\w+)/.exec(join)?.[1] ?? "";
  const waitUntilReady = (name: string): Promise<string> =>
    retryUntil(`${name} is ready`, WAIT_MS, () =>
      kubectl(`wait --for=condition=Ready ${name} --timeout=30s`),
    );

  beforeAll(async () => {
    lan = await openLan({ a: [`${A}/24`], b: ["10.30.0.2/24"] });
    [a, b] = lan.machines as readonly [Machine, Machine];
    // Every real machine has a default route. The kernel needs a route to service addresses before
    // it rewrites them.
    for (const machine of [a, b]) await machine.runOrThrow("ip route add default via 10.30.0.254");
    start(
      a,
      `start --network=pods --advertise-address=${A} --single --members=1 --data-dir=${dir}/a`,
    );
    join = await retryUntil("a token", WAIT_MS, () => token("create --print-join-command"));
    join = join.replace(/^sagong join /, "");
  });

  afterAll(async () => {
    for (const child of daemons.toReversed()) await stop(child);
    await lan.close();
    removeTreeSync(dir);
  });

  it("refuses to encrypt beside a node without a key", async () => {
    await waitUntilReady("node/node-1");
    const { code, stderr } = await asB(`join ${join} --node-name=b --data-dir=${dir}/b`);
    expect(code).toBe(1);
    expect(stderr).toMatch(/no WireGuard key on node-1;.*--no-encrypt/);
    expect(await kubectl("get nodes -o name")).toBe("node/node-1");
  });

  it("adds a node whose pods every machine can reach through a service", async () => {
    node = startB();
    await waitUntilReady("node/b");
    const container = { name: "c", image: "host", command: ["node", "-e", SERVER] };
    const metadata = { name: "web", labels: { app: "web" } };
    const spec = { nodeName: "b", containers: [container], terminationGracePeriodSeconds: 0 };
    await kubectl("create -f -", JSON.stringify({ apiVersion: "v1", kind: "Pod", metadata, spec }));
    await waitUntilReady("pod/web");
    await kubectl("expose pod web --port=8000 --target-port=80");
    const ip = await kubectl("get service web -o 'jsonpath={.spec.clusterIP}'");
    for (const machine of [a, b]) {
      await retryUntil(`an answer on ${machine.name}`, WAIT_MS, async () => {
        expect(await machine.runOrThrow(`curl -sS -m5 http://${ip}:8000`)).toBe("web");
      });
    }
  });

  it("admits the node and its pods to the pods of the first machine", async () => {
    const containers = [{ name: "c", image: "host", command: ["node", "-e", SERVER] }];
    const metadata = { name: "first", labels: { app: "first" } };
    const spec = { nodeName: "node-1", containers, terminationGracePeriodSeconds: 0 };
    await kubectl("create -f -", JSON.stringify({ apiVersion: "v1", kind: "Pod", metadata, spec }));
    await waitUntilReady("pod/first");
    await kubectl("expose pod first --type=NodePort --port=80");
    const ip = await kubectl("get pod first -o 'jsonpath={.status.podIP}'");
    const port = await kubectl("get service first -o 'jsonpath={.spec.ports[0].nodePort}'");
    await retryUntil("answers through the node", WAIT_MS, async () => {
      expect(await b.runOrThrow(`curl -sS -m5 http://${ip}`)).toBe("first");
      expect(await a.runOrThrow(`curl -sS -m5 http://10.30.0.2:${port}`)).toBe("first");
      expect(await kubectl(`exec web -- curl -sS -m5 http://${ip}`)).toBe("first");
    });
    await kubectl("delete pod/first service/first");
  });

  it("gives the node a certificate, so that kubectl logs and exec work", async () => {
    await retryUntil("the pod's log", WAIT_MS, async () =>
      expect(await kubectl("logs web")).toBe("up"),
    );
    expect(await kubectl("exec web -- hostname")).toBe("web");
  });

  it("gives its pods certificates, which neither the API server nor the node accepts", async () => {
    const podCertificate = {
      signerName: "sagong.dev/pod-identity",
      keyType: "ECDSAP256",
      credentialBundlePath: "own",
    };
    const clusterTrustBundle = { name: "sagong.dev:pod-identity:ca", path: "ca" };
    const volumes = [
      { name: "tls", projected: { sources: [{ podCertificate }, { clusterTrustBundle }] } },
    ];
    const command = ["sh", "-c", "cd $SAGONG_ROOT/tls; cat own ca"];
    const containers = [
      { name: "c", image: "host", command, volumeMounts: [{ name: "tls", mountPath: "/tls" }] },
    ];
    const spec = { nodeName: "b", restartPolicy: "Never", containers, volumes };
    await kubectl(
      "create -f -",
      JSON.stringify({ apiVersion: "v1", kind: "Pod", metadata: { name: "tls" }, spec }),
    );
    await kubectl("wait '--for=jsonpath={.status.phase}=Succeeded' pod/tls --timeout=60s");
    await kubectl(`logs tls > ${dir}/pod.pem`);
    const curl = `curl -sS -m5 -o /dev/null -w '%{http_code}' --cacert ${dir}/a/pki/ca.crt --cert ${dir}/pod.pem`;
    for (const url of [`https://${A}:6443/api`, "https://10.30.0.2:10250/pods"])
      expect(await a.runOrThrow(`${curl} ${url}`)).toBe("401");
    await kubectl("delete pod tls");
  });

  it("serves the metrics of its service proxy to other machines", async () => {
    expect(await a.runOrThrow("curl -sS -m5 http://10.30.0.2:10249/metrics")).toContain(
      "kubeproxy_",
    );
  });

  it("answers the health checks of load balancers", async () => {
    expect(await a.runOrThrow("curl -sS -m5 http://10.30.0.2:10256/healthz")).toContain(
      '"healthy":true',
    );
  });

  it("lets its pods find services by name", async () => {
    await retryUntil("the pod finds its service", WAIT_MS, async () => {
      expect(await kubectl("exec web -- curl -sS -m5 http://web.default:8000")).toBe("web");
    });
  });

  it("shows anonymous callers only the cluster's address", async () => {
    const get = (path: string): Promise<string> =>
      b.runOrThrow(`curl -ksS -m5 -o /dev/null -w '%{http_code}' https://${A}:6443${path}`);
    const maps = "/api/v1/namespaces/kube-public/configmaps";
    expect(await get(`${maps}/cluster-info`)).toBe("200");
    for (const path of [maps, `${maps}/other`, "/api/v1/nodes", "/api", "/openapi/v3"]) {
      expect([path, await get(path)]).toEqual([path, "403"]);
    }
  });

  it("rejects a machine with the wrong CA hash or a duplicate name", async () => {
    const other = join.replace(/sha256:\w+/, `sha256:${"0".repeat(64)}`);
    const outcomes = await Promise.all(
      [other, `${join} --node-name=node-1`].map((words) =>
        asB(`join ${words} --data-dir=${dir}/other`),
      ),
    );
    expect(outcomes.map(({ code }) => code)).toEqual([1, 1]);
    const [meant, named] = outcomes.map(({ stderr }) => stderr);
    expect(meant).toContain("This is not the intended cluster");
    expect(named).toContain(`the machine at ${A} has this name; choose another with --node-name`);
  });

  it("removes its pods from services when it stops, and rejoins without a token", async () => {
    await stop(node);
    const reason = `'jsonpath={.status.conditions[?(@.type=="Ready")].message}'`;
    expect(await kubectl(`get node b -o ${reason}`)).toBe("node is shutting down");
    const serving = "'jsonpath={.items[*].endpoints[*].conditions.serving}'";
    const ofWeb = "-l kubernetes.io/service-name=web";
    expect(await kubectl(`get endpointslices ${ofWeb} -o ${serving}`)).toBe("false");
    await token(`delete ${tokenId()}`);
    const ip = await kubectl("get service web -o 'jsonpath={.spec.clusterIP}'");
    const ask = `curl -sS -m5 http://${ip}:8000`;
    expect((await a.run(["sh", "-c", ask])).code).not.toBe(0);
    node = start(b, `join --data-dir=${dir}/b --log-level=warn`);
    await retryUntil("the pod answers again", WAIT_MS, async () =>
      expect(await a.runOrThrow(ask)).toBe("web"),
    );
  });

  it("is not disturbed by a second start in its folder", async () => {
    const { code, stderr } = await asB(`join --data-dir=${dir}/b`);
    expect([code, stderr]).toEqual([1, expect.stringContaining("stop that process first")]);
  });

  it("rejects an attempt to join under another name with a deleted node's certificate", async () => {
    await stop(node);
    await kubectl("delete node b");
    const { code, stderr } = await asB(`join --node-name=c --data-dir=${dir}/b`);
    expect([code, stderr]).toEqual([
      1,
      expect.stringContaining("its certificate belong to node b"),
    ]);
    const own = `${kubectlPath} --kubeconfig=${dir}/b/kubeconfig`;
    const object = JSON.stringify({ apiVersion: "v1", kind: "Node", metadata: { name: "c" } });
    const created = await b.run(["sh", "-c", `${own} create -f -`], { input: object });
    expect(created.stderr).toContain('node "b" is not allowed to modify node "c"');
  });
});
