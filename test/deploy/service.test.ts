/** Machines with `--service` and `--firewall`, under systemd 247, 252 and 257. The steps build on each other. */
import { inspectNode, writeArchive } from "@sagong/orchestrator/archive";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { findArchiveNode } from "../support/archive-node.ts";
import { repositoryRoot } from "../support/repository-root.ts";
import { retryUntil } from "../support/until.ts";
import { hasSites, openSite, type Site } from "./support/site.ts";
import type { TestServer } from "./support/test-server.ts";

const WAIT_MS = 120_000;
const SAGONG = "cd /srv && sagong";
const BUNDLE = {
  packageDir: repositoryRoot(),
  codeDir: `${repositoryRoot()}/node_modules/.cache/sagong`,
  entry: "program.js",
};
const INSTALL = `apt-get update && apt-get install --yes --no-install-recommends attr conntrack containernetworking-plugins iproute2 iptables libatomic1 nftables runc wireguard-tools
command -v wireguard-go || apt-get install --yes --no-install-recommends wireguard-go
set -e; cd /opt; sh install.sh
tar -chf layer.tar /usr/bin/perl $(ldd /usr/bin/perl | grep -o '/[^ ]*')
printf '{"os":"linux","architecture":"%s","rootfs":{"type":"layers","diff_ids":["sha256:%.64s"]}}' $(dpkg --print-architecture) "$(sha256sum layer.tar)" >config.json
echo '[{"Config":"config.json","RepoTags":["web:1"],"Layers":["layer.tar"]}]' >manifest.json
tar -c manifest.json config.json layer.tar | sagong image load`;
/** Accepts connections at port 8080, and notes its start and its orderly end. */
const PROGRAM = `sub note { open F, ">>/notes/pod"; print F "@_ "; close F }
$SIG{TERM} = sub { note "end"; exit }; note "start";
socket S, 2, 1, 0; bind S, pack "Snx12", 2, 8080; listen S, 99; accept C, S and close C while 1`;
const MANIFEST = `apiVersion: apps/v1
kind: DaemonSet
metadata: { name: web }
spec:
  selector: { matchLabels: { app: web } }
  template:
    metadata: { labels: { app: web } }
    spec:
      volumes: [{ name: notes, hostPath: { path: /opt } }]
      containers:
        - name: web
          image: web:1
          command: [/usr/bin/perl, -e, ${JSON.stringify(PROGRAM)}]
          ports: [{ containerPort: 8080, hostPort: 8080 }]
          volumeMounts: [{ name: notes, mountPath: /notes }]
---
apiVersion: v1
kind: Service
metadata: { name: web }
spec: { type: NodePort, selector: { app: web }, ports: [{ port: 8080, nodePort: 30001 }] }`;

describe.skipIf(!hasSites())("a closed machine's service", { timeout: 4 * WAIT_MS }, () => {
  let site: Site<"a" | "b" | "c" | "worker">;
  let all: readonly TestServer[];

  const admin = (words: string): Promise<string> => site.servers.a.runOrThrow(`${SAGONG} ${words}`);
  const onAll = (line: string): Promise<string[]> =>
    Promise.all(all.map((one) => one.runOrThrow(line, { timeoutMs: 2 * WAIT_MS })));
  const waitFor = (server: TestServer, line: string): Promise<unknown> =>
    retryUntil(`${server.name}: ${line}`, WAIT_MS, () => server.runOrThrow(line));
  const waitUntilReady = (server: TestServer): Promise<unknown> =>
    waitFor(server, `grep "pid.:$(systemctl show -P MainPID sagong),.*isReady" /srv/.sagong*/lock`);
  const scan = async ({ publicAddress }: TestServer): Promise<string> => {
    const found = await site.laptop.runOrThrow(`nmap -n -Pn -T5 -p1-32767 ${publicAddress}`);
    return found.match(/^\d+(?=\/tcp +open)/gm)?.join(" ") ?? "";
  };

  beforeAll(async () => {
    site = await openSite({ names: ["a", "b", "c", "worker"], versions: { b: 11, c: 13 } });
    all = Object.values(site.servers);
    const node = inspectNode(findArchiveNode());
    await writeArchive({ node, program: BUNDLE, folder: site.project, isQuick: true });
    for (const { name } of all)
      await site.laptop.runOrThrow(
        `tar -cC ${site.project} . | ssh root@${name} 'mkdir -p /opt /srv && tar -xC /opt'`,
        {
          env: site.env,
        },
      );
    await onAll(INSTALL);
  }, 900_000); // The first use builds the servers' roots.
  afterAll(() => site.close());

  it("lets machines join after their admission", async () => {
    const { a, b, c, worker } = site.servers;
    await admin("init --service --public-ports");
    await waitUntilReady(a);
    const join = await admin("token create --control-plane --print-join-command");
    expect((await b.run(`cd /srv && ${join}`)).stderr).toContain("sagong.dev/firewall-allow=");
    for (const server of [b, c, worker]) {
      await admin(`annotate nodes --all --overwrite sagong.dev/firewall-allow=${server.address}`);
      const command = server === worker ? await admin("token create --print-join-command") : join;
      await server.runOrThrow(`cd /srv && ${command} --service`);
      await waitUntilReady(server);
    }
    await admin("annotate nodes --all sagong.dev/firewall-allow-");
    await admin(`apply -f - <<'END'\n${MANIFEST}\nEND`);
    for (const server of all) await waitFor(server, "grep start /opt/pod");
  });

  it("shows strangers only ssh and the published ports", async () => {
    // A node refuses its node port until its proxy has seen a ready pod.
    for (const { publicAddress } of all)
      await retryUntil(`the node port of ${publicAddress}`, WAIT_MS, () =>
        site.laptop.runOrThrow(`timeout 2 bash -c ': </dev/tcp/${publicAddress}/30001'`),
      );
    expect(await Promise.all(all.map(scan))).toEqual([
      "22 80 443 2222 8080 30001",
      ...all.slice(1).map(() => "22 2222 8080 30001"),
    ]);
  });

  it("keeps pods during a restart", async () => {
    await onAll("systemctl restart sagong");
    for (const server of all) await waitUntilReady(server);
    const logs = await onAll("journalctl -u sagong; cat /srv/.sagong/log/*.log; true");
    expect(logs.join()).not.toContain("lost its network");
    expect(await onAll("cat /opt/pod")).toEqual(all.map(() => "start"));
  });

  it("ends pods at a shutdown, and finds its peers after all have rebooted", async () => {
    await Promise.all(all.map((server) => server.reboot()));
    for (const server of all) await waitFor(server, "grep -x 'start end start ' /opt/pod");
  });

  it("learns of a leader that joined while it was off", async () => {
    const { a, b, c } = site.servers;
    await c.runOrThrow("systemctl stop sagong");
    await waitFor(a, `${SAGONG} kv endpoint health`);
    const isLeader = (await admin("kv endpoint status")).includes("true");
    const peers = JSON.stringify({ members: [(isLeader ? b : a).address], nodes: [], pods: [] });
    await c.runOrThrow(`cd /srv/.sagong && echo '${peers}' >peers.json && rm servers.json`);
    await c.runOrThrow("sagong upgrade --service");
  });

  it("makes a removed node a stranger", async () => {
    const { a, worker } = site.servers;
    expect(await admin("node remove worker 2>&1")).not.toContain("remain valid");
    await waitFor(worker, "! systemctl is-active sagong");
    await waitFor(worker, `timeout 1 bash -c ': </dev/tcp/${a.address}/6443'; [ $? = 124 ]`);
  });

  it("leaves nothing after an uninstall in the middle of a restart", async () => {
    await onAll("systemctl restart sagong && sagong uninstall --yes");
    const traces = `nft list tables | grep sagong; ls /sys/class/net | grep '^s[ag]'; ls -A /srv
      ls /etc/systemd/system | grep sagong; grep -shE 'node|perl|wireguard|nft' /proc/[0-9]*/comm; true`;
    expect(await onAll(traces)).toEqual(all.map(() => ""));
  });
});
