/** `sagong deploy` with real ssh, apt and systemd, on one bare server. */
import { readFileSync, writeFileSync } from "node:fs";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { hasSites, openSite, type Site } from "./support/site.js";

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

  it("installs a server, and later needs one connection", async () => {
    const first = await site.sagong(["deploy", "--yes", "ssh://root@a:2222"]);
    expect(first.code === 0 ? "" : first.stderr).toBe("");
    expect(first.stdout).toContain("begin the cluster as a at 10.53.0.11");
    const service = await site.servers.a.runOrThrow(
      "journalctl; cat /etc/systemd/system/sagong.service",
    );
    expect(service).toContain('"--host-processes=never" "--public-ports"');
    expect(service).not.toMatch(/\b[a-z\d]{6}\.[a-z\d]{16}\b/); // The form of a token.
    const kubeconfig = readFileSync(`${site.project}/.sagong-deploy/kubeconfig`, "utf8");
    expect(kubeconfig).toContain("server: https://10.54.0.11:6443");

    const before = site.sshCalls().length;
    expect(await site.sagong(["releases"])).toMatchObject({ code: 0, stderr: "" });
    const calls = site.sshCalls().slice(before);
    expect(calls.filter((call) => call.includes("ControlMaster=yes"))).toHaveLength(1);
  });
});
