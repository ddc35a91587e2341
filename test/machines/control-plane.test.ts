/**
 * A control plane on three machines, created with the commands of docs/operate/machines.md. Each machine is
 * a network namespace. The tests cut off and kill the first machine, bring it back at another address,
 * and remove and replace a machine.
 */
import { once } from "node:events";
import { renameSync } from "node:fs";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { ControlPlane, SAGONG, WAIT_MS } from "./support/control-plane.ts";
import { hasMachines, type Machine } from "../support/machines.ts";
import { findTool } from "../support/tools.ts";
import { retryUntil } from "../support/until.ts";

const kubectlPath = findTool("kubectl");
const TEST_MS = 600_000;
const NAMES = ["a", "b", "c"] as const;
type Name = (typeof NAMES)[number];

/** Longer than a command's own timeout, because pods get time to end. */
const TOOL = { timeoutMs: WAIT_MS };
/** Address of machine a after it has moved. */
const NEW_ADDRESS = "10.30.0.11";
const KEPT = {
  apiVersion: "v1",
  kind: "ConfigMap",
  metadata: { name: "kept" },
  data: { by: "a" },
};

/**
 * Affinity that keeps pods off machine a. Kubernetes needs forty seconds to notice that this
 * machine is gone.
 */
const ELSEWHERE = {
  nodeAffinity: {
    requiredDuringSchedulingIgnoredDuringExecution: {
      nodeSelectorTerms: [
        { matchFields: [{ key: "metadata.name", operator: "NotIn", values: ["a"] }] },
      ],
    },
  },
};
const DEPLOYMENT = {
  apiVersion: "apps/v1",
  kind: "Deployment",
  metadata: { name: "web" },
  spec: {
    replicas: 2,
    selector: { matchLabels: { app: "web" } },
    template: {
      metadata: { labels: { app: "web" } },
      spec: {
        affinity: ELSEWHERE,
        terminationGracePeriodSeconds: 0,
        containers: [{ name: "c", image: "host", command: ["sleep", "infinity"] }],
      },
    },
  },
};

describe.skipIf(!hasMachines() || kubectlPath === undefined)(
  "a control plane on several machines",
  () => {
    let plane: ControlPlane;
    const machine = (name: Name): Machine => plane.machine(name);
    const folder = (name: Name): string => plane.folder(name);
    const start = (name: Name, line: string): Promise<string> => plane.start(name, line);
    const kubectl = (name: Name, words: string, input?: string): Promise<string> =>
      plane.kubectl(name, words, input);

    /** HTTP status of the store on machine a at its new address; 000 if it refuses the connection. */
    async function curl(
      name: Name,
      { pki, port }: { readonly pki: string; readonly port: number },
    ): Promise<string> {
      const files = `--cacert ${pki}/ca.crt --cert ${pki}/member.crt --key ${pki}/member.key`;
      const words = `curl -sS -m5 -o /dev/null -w '%{http_code}' ${files} https://${NEW_ADDRESS}:${port}/none`;
      return (await machine(name).run(["sh", "-c", words])).stdout;
    }
    const waitUntilReady = (name: Name, nodes: string): Promise<string> =>
      retryUntil(`${nodes} ready`, WAIT_MS, () =>
        kubectl(name, `wait --for=condition=Ready ${nodes} --timeout=20s`),
      );

    beforeAll(async () => {
      plane = await ControlPlane.open({ a: "10.30.0.1", b: "10.30.0.2", c: "10.30.0.3" });
    }, TEST_MS);
    afterAll(() => plane.close(), TEST_MS);

    it(
      "starts on one machine, which prints the join commands",
      async () => {
        const roles = "get nodes -l node-role.kubernetes.io/control-plane -o name";
        const said = await start("a", "init --node-name a");
        expect(await kubectl("a", roles)).toBe("node/a");
        const [, join = ""] = /sagong (join .* --control-plane .*)/.exec(said) ?? [];
        await start("b", `${join} --node-name b`);
        expect(await kubectl("a", roles)).toBe("node/a\nnode/b");
        const ofThird = await start("c", `${await plane.joinArguments("b")} --node-name c`);
        expect(ofThird).toContain("Store (3 members)");
        await waitUntilReady("c", "node/a node/b node/c");
        const members = await machine("c").runOrThrow(`${SAGONG} kv member list`);
        expect(members.split("\n").map((line) => line.split(", ").slice(1, 3))).toEqual(
          expect.arrayContaining(NAMES.map((name) => ["started", name])),
        );
        const words = `. ${folder("a")}/env && ${SAGONG} kv endpoint health --cluster`;
        const health = await machine("a").runOrThrow(words);
        expect(health.match(/ is healthy/g)).toHaveLength(NAMES.length);
      },
      TEST_MS,
    );

    it(
      "is closed to strangers, encrypted and backed up without a flag",
      async () => {
        const { router } = plane.lan;
        await router.runOrThrow(
          "ip address add 192.0.2.1/32 dev br0 && ip route add 10.30.0.0/24 dev br0",
        );
        for (const [at, name] of NAMES.entries()) {
          const address = `10.30.0.${at + 1}`;
          await machine(name).runOrThrow("ip route add 192.0.2.1 dev eth0");
          // curl ends with 7 if the machine refuses the connection, and with 28 if it does not answer.
          const tryPort = async (port: number) =>
            (await router.run(["curl", "--noproxy", "*", "-m2", `http://${address}:${port}`])).code;
          expect([await tryPort(1), await tryPort(9153)]).toEqual([7, 28]);
          await retryUntil(`${name} has two peers and a backup`, WAIT_MS, async () => {
            expect((await machine(name).runOrThrow("wg show all peers")).split("\n")).toHaveLength(
              2,
            );
            await machine(name).runOrThrow(`ls ${folder(name)}/backups/*.tar`);
          });
        }
      },
      TEST_MS,
    );

    it("serves the metrics of all components to a Prometheus on another machine", async () => {
      for (const [place, text] of [
        ["http://10.30.0.1:2381/metrics", "etcd_server_has_leader 1"],
        ["http://10.30.0.1:9153/metrics", "coredns_dns_request_duration_seconds"],
        ["http://10.30.0.1:10249/metrics", "kubeproxy_sync_proxy_rules_duration_seconds"],
        // The metrics of these two components need a token.
        ["https://10.30.0.1:10257/healthz", "ok"],
        ["https://10.30.0.1:10259/healthz", "ok"],
      ])
        expect(await machine("b").runOrThrow(`curl -sSfk ${place}`)).toContain(text);
    });

    it(
      "keeps working when the first machine is partitioned and killed",
      async () => {
        await retryUntil("a write is acknowledged", WAIT_MS, () =>
          kubectl("a", "apply -f -", JSON.stringify(KEPT)),
        );
        await plane.lan.router.runOrThrow("ip link set to-a down");
        await plane.kill("a");
        await retryUntil("what was acknowledged is there", WAIT_MS, async () =>
          expect(await kubectl("b", "get configmap kept -o jsonpath={.data.by}")).toBe("a"),
        );
        await retryUntil("others take writes", WAIT_MS, () =>
          kubectl("c", "apply -f -", JSON.stringify(DEPLOYMENT)),
        );
        await retryUntil("new pods run", WAIT_MS, () =>
          kubectl("b", "wait --for=condition=Available deployment/web --timeout=20s"),
        );
        await retryUntil("new machines are not sent to the one that is gone", WAIT_MS, async () =>
          expect(await plane.joinArguments("b")).toMatch(/^join 10\.30\.0\.[23]:6443 /),
        );
      },
      TEST_MS,
    );

    it(
      "lets the first machine rejoin at another address, and catch up",
      async () => {
        await plane.lan.router.runOrThrow("ip link set to-a up");
        await machine("a").runOrThrow(
          `ip address delete 10.30.0.1/24 dev eth0 && ip address add ${NEW_ADDRESS}/24 dev eth0 && ip route add default via 10.30.0.254`,
        );
        await start("a", `init --advertise-address ${NEW_ADDRESS}`);
        const own = `--kubeconfig=${folder("a")}/pki/apiserver.kubeconfig`;
        expect(await kubectl("a", `get deployment web -o name ${own}`)).toBe("deployment.apps/web");
        await waitUntilReady("a", "node/a");
        expect(await machine("b").runOrThrow(`${SAGONG} kv member list`)).toContain(
          `started, a, https://${NEW_ADDRESS}:2380`,
        );
      },
      TEST_MS,
    );

    it(
      "a removed machine reports its removal, stops, and can join again",
      async () => {
        await retryUntil("c is removed", WAIT_MS, async () => {
          const words = `${SAGONG} node remove c --data-dir ${folder("a")}`;
          const { stdout, stderr } = await machine("a").run(["sh", "-c", words], TOOL);
          // The second message appears if the first answer was lost and the command was repeated.
          expect(stdout + stderr).toMatch(/c was removed|There is no machine c/);
        });
        const removed = plane.running.get("c");
        if (removed?.child.exitCode === null) await once(removed.child, "exit");
        expect(removed?.output).toContain("machine c was removed from the cluster");
        expect(removed?.child.exitCode).toBe(3); // systemd does not restart it then.
        const old = `${folder("c")}.old`;
        renameSync(folder("c"), old);
        await retryUntil("the API server refuses what c had", WAIT_MS, async () => {
          const asked = `${kubectlPath} --kubeconfig=${old}/kubeconfig --server=https://${NEW_ADDRESS}:6443 get nodes`;
          const { stderr } = await machine("c").run(["sh", "-c", asked]);
          expect(stderr).toContain("the certificate was revoked: its machine was removed");
        });
        for (const port of [2379, 2380]) {
          await retryUntil(`port ${port} refuses what c had`, WAIT_MS, async () => {
            expect(await curl("b", { pki: `${folder("b")}/pki/etcd`, port })).toMatch(/^40/);
            expect(await curl("c", { pki: `${old}/pki/etcd`, port })).toBe("000");
          });
        }
        await start("c", `${await plane.joinArguments("a")} --node-name c`);
        await waitUntilReady("b", "node/c");
      },
      TEST_MS,
    );

    it("does not restart --single machines in an upgrade, and says what to do", async () => {
      const words = ["sh", "-c", `${SAGONG} upgrade --data-dir ${folder("b")}`];
      const { code, stderr } = await machine("b").run(words);
      expect([code, stderr]).toEqual([
        1,
        expect.stringMatching(
          /Stopped at [abc]: it runs in one process \(--single\): stop it, and start it again/,
        ),
      ]);
    });
  },
);
