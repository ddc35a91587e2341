/** Several Compose projects on two servers, with real pods. */
import { mkdirSync, writeFileSync } from "node:fs";
import { writeShellRoot } from "@sagong/node/testing";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { hasSites, openSite, type Site } from "./support/site.js";

const SERVE = { build: "../image", init: true, command: "httpd -f -p 3000 -h /www" };
const on = (server: string) => ({
  ...SERVE,
  deploy: { replicas: 1, placement: { constraints: [`node.hostname == ${server}`] } },
});
const PROJECTS = {
  shop: {
    services: {
      web: { ...on("b"), ports: ["80:3000"] },
      db: { ...on("a"), expose: [3000] },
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
      const { code, stdout, stderr } = await sagong(name, "deploy", "--yes", "root@a", "root@b");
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
});
