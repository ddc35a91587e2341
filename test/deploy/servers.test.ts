/** `sagong deploy` with real ssh, apt and systemd, on one bare server. */
import { readFileSync, writeFileSync } from "node:fs";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { hasSites, openSite, type Site } from "./support/site.ts";

const MANIFEST = "apiVersion: v1\nkind: ConfigMap\nmetadata: { name: shop }\n";

describe.skipIf(!hasSites())("sagong deploy SERVER", () => {
  let site: Site<"a">;

  beforeAll(async () => {
    site = await openSite({ names: ["a"] });
    writeFileSync(`${site.project}/shop.yaml`, MANIFEST);
  }, 900_000); // The first use builds the server's root.
  afterAll(() => site.close());

  it("changes no server if another one does not answer", async () => {
    const { code, stderr } = await site.sagong(["deploy", "--yes", "root@a", "ssh://root@a:23"]);
    expect([code, stderr]).toEqual([1, expect.stringMatching(/ssh:\/\/root@a:23: .*refused/)]);
    expect(await site.servers.a.runOrThrow("ls /var/lib")).not.toContain("sagong");
  });

  it("waits for the lock of apt's lists, and names the cause of a failure first", async () => {
    const { a } = site.servers;
    // The first apt-get holds the lock until a second one has failed at it.
    await a.runOrThrow(`set -e; cd /usr/local/bin
      printf '%s\\n' '#!/bin/sh' '/usr/bin/apt-get "$@" || { touch /run/refused; exit 100; }' >apt-get
      chmod +x apt-get && mv /usr/share/packages/runc_* /root
      systemd-run /usr/bin/apt-get update -o 'APT::Update::Pre-Invoke::=touch /run/held; until [ -e /run/refused ]; do sleep 0.1; done'
      until [ -e /run/held ]; do sleep 0.1; done`);
    const { stderr } = await site.sagong(["deploy", "--yes", "ssh://root@a:2222"]);
    await a.runOrThrow("rm /usr/local/bin/apt-get && mv /root/runc_* /usr/share/packages");
    expect(stderr).toMatch(/cannot install packages: Failed to fetch \S+runc/);
  });

  it("installs a server, and later needs one connection", async () => {
    const first = await site.sagong(["deploy", "--yes", "ssh://root@a:2222"]);
    expect(first.code === 0 ? "" : first.stderr).toBe("");
    expect(first.stdout).toContain("begin the cluster as a at 10.53.0.11");
    const service = await site.servers.a.runOrThrow(
      "journalctl; cat /etc/systemd/system/sagong.service",
    );
    expect(service).toContain('"--host-processes=never" "--public-ports"');
    expect(service).toContain('"--firewall" "--encrypt"');
    expect(service).not.toMatch(/\b[a-z\d]{6}\.[a-z\d]{16}\b/); // The form of a token.
    const kubeconfig = readFileSync(`${site.project}/.sagong-deploy/kubeconfig`, "utf8");
    expect(kubeconfig).toContain("server: https://10.54.0.11:6443");

    const before = site.sshCalls().length;
    expect(await site.sagong(["releases"])).toMatchObject({ code: 0, stderr: "" });
    const calls = site.sshCalls().slice(before);
    expect(calls.filter((call) => call.includes("ControlMaster=yes"))).toHaveLength(1);
  });

  it("reaches the closed API only through ssh, and takes no ssh option from a kubeconfig", async () => {
    const knock = await site.laptop.run([
      "timeout",
      "0.5",
      "bash",
      "-c",
      `: </dev/tcp/${site.servers.a.publicAddress}/6443`,
    ]);
    expect(knock.code).toBe(124);
    const kubeconfig = readFileSync(`${site.project}/.sagong-deploy/kubeconfig`, "utf8");
    const getNodesVia = (first: string) => {
      writeFileSync(`${site.project}/copy`, kubeconfig.replace(/^( +- )ssh:/m, `$1${first}\n$&`));
      return site.sagong(["get", "nodes", "-o", "name", "--kubeconfig", "copy"]);
    };
    expect(await getNodesVia("ssh://root@a:23")).toMatchObject({ code: 0, stdout: "node/a\n" });
    expect((await getNodesVia("-V")).stderr).toContain('ssh server "-V": expected user@host');
  });

  it("deploys an environment to the same server, and keeps the kubeconfig's namespace", async () => {
    // No copy starts, because the server reaches no registry.
    writeFileSync(
      `${site.project}/compose.yaml`,
      `services: { web: { image: "localhost:1/web", scale: 0 } }`,
    );
    writeFileSync(`${site.project}/.env.staging`, "");
    const { code, stdout } = await site.sagong(["deploy", "--yes", "--environment", "staging"]);
    expect([code, stdout]).toEqual([0, expect.stringContaining("project-staging on a")]);
    expect(readFileSync(`${site.project}/.sagong-deploy/kubeconfig`, "utf8")).toContain(
      "namespace: project\n",
    );
  });
});
