/**
 * Types the guides "Operating the store" and "Security of the store" on a laptop, for servers with
 * systemd and sshd. No command is retried. The steps build on each other.
 */
import { inspectNode, writeArchive } from "@sagong/orchestrator/archive";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { PageShell, readPage, stepsOf } from "../machines/support/page-shell.ts";
import { findArchiveNode } from "../support/archive-node.ts";
import { hasBuckets, startBucket } from "../support/buckets.ts";
import { repositoryRoot } from "../support/repository-root.ts";
import { findTool } from "../support/tools.ts";
import { retryUntil } from "../support/until.ts";
import { LAPTOP_ADDRESS, PUBLIC_SUBNET } from "./support/cloud-network.ts";
import { hasSites, openSite, type Site } from "./support/site.ts";
import type { TestServer } from "./support/test-server.ts";

const WAIT_MS = 60_000;
const BUNDLE = {
  packageDir: repositoryRoot(),
  codeDir: `${repositoryRoot()}/node_modules/.cache/sagong`,
  entry: "program.js",
};
const INSTALL = "apt-get update && apt-get install --yes libatomic1 && sh /opt/install.sh";
const PROGRAM = `import { connectStore } from "${repositoryRoot()}/packages/kv/src/public-client/index.ts";
await using store = connectStore();
await store.put("shop/size", "large");
console.log(await store.get("shop/size"));`;

/** Replaces the guides' addresses with the servers'. */
const withServers = (text: string): string => text.replaceAll("10.0.0.", `${PUBLIC_SUBNET}.1`);

describe.skipIf(!hasSites() || !findTool("etcdctl"))(
  "a store on servers",
  { timeout: 5 * WAIT_MS },
  () => {
    let site: Site<"a" | "b" | "c" | "d">;
    let shell: PageShell;

    /** Returns the number of commands. */
    const typeSection = async (
      page: string,
      heading: string,
      edit = (text: string) => text,
    ): Promise<number> => {
      const section = readPage(`store/${page}#${heading}`);
      const steps = stepsOf(withServers(edit(section)));
      expect(steps).not.toEqual([]);
      for (const step of steps) expect(await shell.runStep(step)).toBe(step.shown);
      return steps.flatMap(({ code }) => code.trim().split("\n")).length;
    };
    const type = async (line: string): Promise<string> =>
      (await shell.run(withServers(line))).screen;
    const install = (host: string, words = `root@${host}`): Promise<string> =>
      type(`sh sagong-store/members/${host}/install.sh ${words}`);
    const readLocally = (host: string): Promise<string> =>
      type(
        `ETCDCTL_ENDPOINTS=https://${host}:2379 etcdctl get greeting --consistency=s --print-value-only`,
      );
    /** Prints the serial number of the member's certificate if the client may read its metrics. */
    const scrape = (folder: string, name: string): Promise<string> =>
      type(
        `curl -fsS -o metrics -w '%{certs}' --cacert ${folder}/ca.crt --cert ${folder}/${name}.crt --key ${folder}/${name}.key https://10.0.0.1:2379/metrics | grep -m1 '^Serial Number'`,
      );
    const readPids = (...servers: readonly TestServer[]): Promise<string[]> =>
      Promise.all(servers.map((one) => one.runOrThrow("systemctl show -P MainPID sagong-store")));

    beforeAll(async () => {
      site = await openSite({ names: ["a", "b", "c", "d"] });
      shell = new PageShell({ prefix: site.laptop.prefix, env: site.env });
      const node = inspectNode(findArchiveNode());
      await writeArchive({ node, program: BUNDLE, folder: site.project, isQuick: true });
      for (const server of Object.values(site.servers)) {
        await site.laptop.runOrThrow(
          `tar -cC ${site.project} . | ssh root@${server.name} 'mkdir -p /opt && tar -xC /opt'`,
          { env: site.env },
        );
        await server.runOrThrow(INSTALL, { timeoutMs: 2 * WAIT_MS });
      }
    }, 900_000); // The first use builds the servers' root.
    afterAll(async () => {
      await shell.run("sagong stop");
      await shell.close();
      await site.close();
    }, 2 * WAIT_MS);

    it("runs three members on the laptop, and keeps their data", async () => {
      await typeSection("operating", "Three members on this machine");
      expect(await type("sagong start --nodes 1")).toContain("cannot use --nodes");
      expect(await type("sagong start --detach")).toContain("runs in the background");
      expect(await type("sagong start --detach --store-only")).toMatch(
        /^The cluster in .* already runs/,
      );
      expect(await type("ls .sagong/log | grep -v ^start")).toBe(
        "store-1.log\nstore-2.log\nstore-3.log\n",
      );
      expect(await type("etcdctl snapshot save local.db")).toContain("Snapshot saved");
      await type("sagong kv put greeting later; sagong stop");
      expect(await type("sagong kv snapshot restore local.db --data-dir .sagong")).toContain(
        "store-3",
      );
      await type("rm -r .sagong/store-2; sagong start --detach --refill-members");
      expect(await type("sagong kv get greeting --endpoints 127.0.0.1:2479")).toBe(
        "greeting\nhello\n",
      );
      await type("sagong stop");
    });

    it("is secured after at most six commands", async () => {
      expect(await typeSection("operating", "Three servers")).toBeLessThanOrEqual(6);
      for (const port of [2379, 2380])
        expect(await type(`curl -sSk https://10.0.0.1:${port}/version`)).toMatch(
          /^curl: \(5[56]\)/,
        );
      expect(await type("curl -sS http://10.0.0.1:2381/metrics")).toContain("curl: (7)");
      expect(await scrape("sagong-store/members/10.0.0.1", "server")).toContain("curl: (");
      expect(
        await site.servers.a.runOrThrow(
          "stat -c %U:%a /var/lib/sagong-store; ls -A /tmp | grep -c ^tmp || true",
        ),
      ).toBe("sagong-store:700\n0");
    });

    it("refuses the folder of another member", async () => {
      expect(await install("10.0.0.1", "root@10.0.0.2")).toContain("this server has the member");
    });

    it("gives a client only its keys", async () => {
      await typeSection("security", "Add a client");
      await typeSection("security", "Who may do what");
      await type("cp -r sagong-store/clients/shop copy");
      const inCopy = `bash -c '. copy/env; echo $ETCDCTL_KEY; node --input-type=module' <<'END'\n${PROGRAM}\nEND`;
      expect(await type(inCopy)).toMatch(/\/copy\/shop.key\nlarge\n$/);
      expect(await scrape("sagong-store/clients/prometheus", "prometheus")).toMatch(/^Serial/);
      expect(await type("grep ^etcd_server_has_leader metrics")).toContain(" 1");
      expect(
        await type("(. sagong-store/clients/prometheus/env; sagong kv get shop/size)"),
      ).toContain("permission denied");
    });

    it("renews the certificates without a restart", async () => {
      const { a, b, c } = site.servers;
      const pids = await readPids(a, b, c);
      const before = await scrape("copy", "shop");
      await typeSection("operating", "Renew the certificates");
      const after = await scrape("copy", "shop");
      expect(after).toMatch(/^Serial/);
      expect(after).not.toBe(before);
      expect(await readPids(a, b, c)).toEqual(pids);
    });

    it("applies a changed setting", async () => {
      await typeSection("operating", "Change a setting, or upgrade");
      await scrape("copy", "shop");
      expect(await type("grep ^etcd_server_quota_backend_bytes metrics")).toContain("8589934592");
    });

    it("refills a lost disk, but only when asked", async () => {
      await site.servers.b.runOrThrow("systemctl stop sagong-store && rm -r /var/lib/sagong-store");
      expect(await install("10.0.0.2", "deploy@10.0.0.2")).toContain("add --refill");
      await typeSection("operating", "A disk is lost");
      expect(await readLocally("10.0.0.2")).toBe("hello\n");
    });

    it("refuses all certificates of a revoked client", async () => {
      await typeSection("security", "A key was stolen");
      expect(await scrape("copy", "shop")).toContain("curl: (");
      expect(await type("sagong store setup --client shop")).toContain("Rights of shop: no keys");
      expect(await scrape("sagong-store/clients/shop", "shop")).toMatch(/^Serial/);
    });

    it.skipIf(!hasBuckets())("restores all lost disks from the bucket", async () => {
      const place = { prefix: site.laptop.prefix, host: LAPTOP_ADDRESS };
      await using bucket = await startBucket("minio", `${site.project}/minio`, place);
      const withBucket = (text: string): string =>
        text
          .replaceAll("```bash", "```sh")
          .replaceAll(/^(AWS_\w+)=.*/gm, (_, name: string) => `${name}=${bucket.env[name]}`);
      await type(`export AWS_SESSION_TOKEN= AWS_ENDPOINT_URL_S3=`);
      await typeSection("backups", "Back up to a bucket", withBucket);
      await type("etcdctl put saved yes");
      const { a, b, c } = site.servers;
      await a.runOrThrow("systemctl disable --now sagong-backup");
      for (const server of [a, b, c])
        await server.runOrThrow("systemctl stop sagong-store && rm -r /var/lib/sagong-store");
      for (const server of [a, b, c])
        expect(await server.runOrThrow("systemctl start sagong-store || echo no")).toBe("no");
      expect(await install("10.0.0.1")).toContain("has lost its data");
      await typeSection("backups", "All disks are lost", withBucket);
      expect(await type("etcdctl get saved --print-value-only")).toBe("yes\n");
    });

    it("replaces a server, and survives a power failure", async () => {
      const { a, b, c, d } = site.servers;
      // For five seconds after a start, the store refuses to remove a member that seems to be up.
      await Promise.all(
        [a, b].map((server) => server.runOrThrow("systemctl restart sagong-store")),
      );
      await c.destroy();
      await typeSection("operating", "Replace a server");
      await Promise.all([a, b, d].map((server) => server.switchOff()));
      for (const server of [b, d]) await server.switchOn();
      await retryUntil("the new member votes", WAIT_MS, async () => {
        expect(await type(". sagong-store/admin/env; etcdctl put voted yes")).toBe("OK\n");
      });
      expect(await readLocally("10.0.0.4")).toBe("hello\n");
      await a.switchOn();
    });

    it("restores a backup with its users", async () => {
      const save = "ETCDCTL_ENDPOINTS=https://10.0.0.4:2379 etcdctl snapshot save backup.db";
      expect(await type(`${save} && etcdctl put greeting later`)).toMatch(/OK\n$/);
      await typeSection("backups", "On servers", (text) => text.replace("```bash", "```sh"));
      await retryUntil("the restored members serve", WAIT_MS, async () => {
        expect(await type("etcdctl get greeting --print-value-only")).toBe("hello\n");
      });
      expect(await type("sagong kv auth status")).toContain("Status: true");
    });

    it("gives a client no rights while users are off", async () => {
      const get = "(. sagong-store/clients/prometheus/env; sagong kv get greeting)";
      await type("sagong kv auth disable");
      expect(await type(get)).toContain("permission denied");
      expect(await type("sagong kv get greeting --print-value-only")).toBe("hello\n");
      await type("sagong store setup --client prometheus");
    });

    it("keeps its data under new authorities", async () => {
      const { a, b, d } = site.servers;
      await type("mv sagong-store stolen; sagong store setup 10.0.0.1 10.0.0.2 10.0.0.4");
      expect(await install("10.0.0.1")).toContain("move /etc/sagong-store aside");
      for (const server of [a, b, d])
        await server.runOrThrow("systemctl stop sagong-store && mv /etc/sagong-store /etc/old");
      for (const host of ["10.0.0.1", "10.0.0.2"]) await install(host);
      expect(await install("10.0.0.4")).toContain("is ready");
      expect(await type("etcdctl get greeting --print-value-only")).toBe("hello\n");
    });
  },
);
