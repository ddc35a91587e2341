/** Several Compose projects on two servers, with real pods. */
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { writeShellRoot } from "@sagong/node/testing";
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from "vitest";
import { spawnDaemon } from "../support/spawn-daemon.ts";
import { WEBHOOK, WEBHOOK_URL } from "./journey/witnesses.ts";
import { hasSites, openSite, type Site } from "./support/site.ts";

const SERVE = { build: "../image", init: true, command: "httpd -f -p 3000 -h /www" };
const on = (server: string) => ({
  ...SERVE,
  deploy: { replicas: 1, placement: { constraints: [`node.hostname == ${server}`] } },
});
const DUMP = { dump: "wget -qO- http://web:3000/", restore: "cat >/data/page" };
const PROJECTS = {
  shop: {
    "x-backup": { repository: "/home/backups", environment: { RESTIC_PASSWORD: "secret" } },
    volumes: { data: {} },
    services: {
      web: { ...on("b"), ports: ["80:3000"] },
      db: { ...on("a"), expose: [3000], volumes: ["data:/data"], "x-backup": DUMP },
      git: { ...on("a"), ports: ["3333:3000"], "x-publish": [3333] },
      host: { ...on("b"), network_mode: "host", command: "sleep 3600" },
    },
  },
  blog: { "x-isolated": false, services: { near: on("a"), far: on("b") } },
};

describe.skipIf(!hasSites())("projects on the same servers", () => {
  let site: Site<"a" | "b">;

  const sagong = (project: keyof typeof PROJECTS, ...words: readonly string[]) =>
    site.sagong(words, { cwd: `${site.project}/${project}` });

  /** Resolves with the page, or else with the error. */
  async function visit(
    project: keyof typeof PROJECTS,
    service: string,
    address: string,
    verb = "exec",
  ) {
    const wget = ["wget", "-qO-", `http://${address}/`];
    const command = ["sh", "-c", `timeout 5 ${wget.join(" ")} || echo "exit $?"`];
    const { stdout, stderr } = await sagong(project, "deploy", verb, service, ...command);
    return stdout.trim() || stderr;
  }

  beforeAll(async () => {
    site = await openSite({ names: ["a", "b"] });
    const image = `${site.project}/image`;
    writeShellRoot(`${image}/root`);
    mkdirSync(`${image}/root/www`, { recursive: true });
    writeFileSync(`${image}/root/www/index.html`, "hello");
    writeFileSync(`${image}/Dockerfile`, "FROM scratch\nCOPY root /\n");
    for (const name of ["shop", "blog"] as const) {
      mkdirSync(`${site.project}/${name}`);
      writeFileSync(`${site.project}/${name}/compose.yaml`, JSON.stringify(PROJECTS[name]));
      const { code, stdout, stderr } = await sagong(
        name,
        "deploy",
        "--yes",
        "--no-restore",
        "root@a",
        "root@b",
      );
      if (code !== 0) throw new Error(`${name}: ${stdout}${stderr}`);
    }
  }, 900_000); // The first use builds the servers' root.
  afterAll(() => site.close());

  it.each(["near", "far"])("keeps the other project's service %s away", async (service) => {
    expect(await visit("blog", service, "db.shop:3000")).toBe("exit 143"); // Ended by the timeout.
    expect(await visit("blog", service, `${site.servers.a.address}:3333`)).toBe("hello");
    expect(await visit("blog", service, site.servers.a.address)).toBe("hello");
  });

  it("connects the project's own services, and reaches an open project", async () => {
    expect(await visit("shop", "web", "db:3000")).toBe("hello");
    expect(await visit("shop", "web", "db:3000", "run")).toBe("hello");
    expect(await visit("shop", "host", "db.shop:3000")).toBe("hello");
    expect(await visit("shop", "web", "near.blog:3000")).toBe("hello");
  });

  it("serves visitors at each server, and finds no problem", async () => {
    const { a, b } = site.servers;
    for (const address of [a.publicAddress, b.publicAddress, `${a.publicAddress}:3333`])
      expect(await site.laptop.runOrThrow(`curl -sS --noproxy '*' -m 5 ${address}`)).toBe("hello");
    const { code, stdout } = await sagong("shop", "deploy", "why");
    expect(stdout).not.toContain("networkpolicy");
    expect(code).toBe(0);
  });

  it("saves a dump that reads from a service on the other server", async () => {
    await site.servers.a.runOrThrow("mkdir /home/backups");
    const allow = ["annotate", "nodes", "--all", "sagong.dev/backup-folders=/home/backups"];
    await sagong("shop", ...allow, "--kubeconfig=.sagong-deploy/kubeconfig");
    const { code, stdout, stderr } = await sagong("shop", "backup", "now");
    expect(code === 0 ? "" : stdout + stderr).toBe("");
  });

  it("tells of a release that crashes after 20 s", async () => {
    const file = `${site.project}/notifications`;
    writeFileSync(file, "");
    const [program, ...words] = [...site.laptop.prefix, process.execPath, "-e", WEBHOOK, file];
    const webhook = spawnDaemon(program, words);
    onTestFinished(() => void webhook.kill());
    const { blog } = PROJECTS;
    const near = { ...on("a"), command: "sh -c 'sleep 20; echo fatal: no luck; exit 3'" };
    const next = {
      ...blog,
      services: { ...blog.services, near },
      "x-notify": { webhook: WEBHOOK_URL },
    };
    writeFileSync(`${site.project}/blog/compose.yaml`, JSON.stringify(next));
    expect((await sagong("blog", "deploy", "--yes")).stdout).toContain("Release 2 is live");

    await expect
      .poll(() => readFileSync(file, "utf8"), { timeout: 120_000 })
      .toMatch(/"service-crashed".*"near".*exit code 3/);
    const [ps, why] = await Promise.all([
      sagong("blog", "deploy", "ps"),
      sagong("blog", "deploy", "why"),
    ]);
    expect(ps.stdout).toMatch(/near .*restart.*exit code 3/);
    expect(why.stdout).toMatch(/exit code 3[^]*fatal: no luck/);
    expect(readFileSync(file, "utf8").match(/service-crashed/g)).toHaveLength(1);
  });
});
