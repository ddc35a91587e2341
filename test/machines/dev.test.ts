/**
 * `sagong dev` from the first start to Ctrl-C: a folder with a compose file and three services,
 * whose author edits files, breaks something, and runs the tests.
 */
import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, mkdtempSync, renameSync, writeFileSync } from "node:fs";
import { readFile } from "node:fs/promises";
import { networkInterfaces, tmpdir } from "node:os";
import { join } from "node:path";
import { removeTreeSync } from "@sagong/base/real";
import { freePorts } from "@sagong/base/testing";
import { missingForImages, writeShellRoot } from "@sagong/node/testing";
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from "vitest";
import { listProcesses } from "../support/local-cluster.ts";
import { hasMachines } from "../support/machines.ts";
import { findTool, type Outcome, run } from "../support/tools.ts";
import { retryUntil } from "../support/until.ts";
import { SAGONG } from "../support/sagong-program.ts";

const LIMIT_MS = 240_000;
const missing =
  missingForImages(process.env) ?? (findTool("buildah") === undefined ? "buildah" : undefined);
const title = missing === undefined ? "sagong dev" : `sagong dev (skipped: ${missing})`;

describe.skipIf(missing !== undefined || !hasMachines())(title, { timeout: LIMIT_MS }, () => {
  const dir = mkdtempSync(join(tmpdir(), "sagong-dev-"));
  const app = join(dir, "shop");
  const env = { HOME: dir, KUBECONFIG: "", NO_COLOR: "1" };
  let [webPort, apiPort, portOffset] = [0, 0, 6_000];
  let said = "";
  let dev: ChildProcess;

  const write = (name: string, text: string): void => writeFileSync(join(app, name), text);
  const answer = async (port: number, path = "/"): Promise<string> =>
    (await fetch(`http://localhost:${port}${path}`)).text();
  /** Runs the command to completion, with the arguments for a new cluster. */
  const finish = (...words: readonly string[]): Promise<Outcome> =>
    run(process.execPath, [SAGONG, "dev", `--port-offset=${portOffset}`, ...words], {
      cwd: app,
      env,
      timeoutMs: LIMIT_MS,
    });
  const verb = (...words: readonly string[]): Promise<Outcome> =>
    run(process.execPath, [SAGONG, "dev", ...words], { cwd: app, env, timeoutMs: LIMIT_MS });
  const startDev = async (...services: readonly string[]): Promise<void> => {
    said = "";
    dev = spawn(
      process.execPath,
      [SAGONG, "dev", "up", `--port-offset=${portOffset}`, ...services],
      {
        cwd: app,
        env: { ...process.env, ...env },
        stdio: ["ignore", "pipe", "pipe"],
      },
    );
    for (const stream of [dev.stdout, dev.stderr])
      stream?.on("data", (text) => (said += String(text)));
    await retryUntil("the app is ready", LIMIT_MS, async () => {
      if (!said.includes("The app is ready")) throw new Error(said);
    });
  };
  const pressCtrlC = async (): Promise<void> => {
    dev.kill("SIGINT");
    expect(await once(dev, "exit")).toEqual([0, null]);
  };
  const compose = (greeting: string): string => `
services:
  web:
    build: web
    ports: ["${webPort}:${webPort}"]
    develop:
      watch:
        - { action: sync, path: web/site, target: /site, ignore: [drafts/] }
        - { action: rebuild, path: web/Dockerfile }
  api:
    build: { context: api, dockerfile: api.Dockerfile }
    command: httpd -f -p ${apiPort} -h /data
    ports: ["${apiPort}:${apiPort}"]
    volumes: ["./data:/data"]
  worker:
    build: { context: api, dockerfile: api.Dockerfile }
    command: ["sh", "-c", "while :; do echo ${greeting}; sleep 1; done"]
    depends_on: [api]
  kept:
    build: { context: api, dockerfile: api.Dockerfile }
    command: ["sh", "-c", "echo run >>/runs; echo $$(cat /runs); exec sleep 600"]
    volumes: [/state, "./motd:/motd"]
    develop: { watch: [{ action: restart, path: settings }] }
    depends_on: [api]
  n:
    build: { context: api, dockerfile: api.Dockerfile }
    scale: 2
    volumes: [/state]
    command: &remember ["sh", "-c", "echo ${greeting} >>state/log; echo saw $$(cat state/log); exec sleep 600"]
  host: { image: host, volumes: [/state], command: *remember }
`;

  beforeAll(async () => {
    [webPort = 0, apiPort = 0] = await freePorts(2);
    for (const folder of ["web/site", "data"]) mkdirSync(join(app, folder), { recursive: true });
    writeShellRoot(join(app, "web/root"));
    // The context holds no file that the tests edit, because a rebuild can replace the containers.
    writeShellRoot(join(app, "api/root"));
    const base = "FROM scratch\nCOPY root /\nENV PATH=/bin\n";
    write(
      "web/Dockerfile",
      `${base}COPY site /site\nCMD ["httpd", "-f", "-p", "${webPort}", "-h", "/site"]\n`,
    );
    write("api/api.Dockerfile", base);
    write("web/site/index.html", "first");
    write("data/index.html", "data");
    write("settings", "");
    write("motd", "first");
    write("compose.yaml", compose("hello"));
    await startDev();
  }, LIMIT_MS);

  afterAll(async () => {
    if (dev.exitCode === null) {
      dev.kill("SIGINT");
      await once(dev, "exit");
    }
    await run(process.execPath, [SAGONG, "stop"], { cwd: app, env });
    for (const service of ["web", "api", "worker", "kept", "n", "broken"])
      await run(process.execPath, [SAGONG, "image", "rm", `shop-${service}`], { env });
    removeTreeSync(dir);
  }, LIMIT_MS);

  it("prints each service's address, and merges the services' logs into one stream", async () => {
    // This also holds without a default route, as in a test's own network.
    expect(said).not.toContain("--network=host");
    expect(said).toContain(`web is ready  http://localhost:${webPort}\n`);
    expect(said).toContain(`api is ready  http://localhost:${apiPort}\n`);
    expect(await answer(webPort)).toBe("first");
    expect(await answer(apiPort)).toBe("data");
    await retryUntil("the worker speaks", LIMIT_MS, async () => {
      expect(said).toContain("worker | hello\n");
    });
  });

  it("runs a command as another user", async () => {
    const words = ["dev", "exec", "--user", "12:34", "api", "sh", "-c", "id -u; id -G"];
    const outcome = await run(process.execPath, [SAGONG, ...words], { cwd: app, env });
    expect(outcome).toMatchObject({ stdout: "12\n34\n" });
  });

  it("syncs a saved file into the running container, but no ignored files", async () => {
    const site = join(app, "web/site");
    // Editors save a file by replacing it.
    write("web/site/index.html.new", "second");
    const startMs = performance.now();
    renameSync(join(site, "index.html.new"), join(site, "index.html"));
    await retryUntil("the file is there", LIMIT_MS, async () => {
      expect(await answer(webPort)).toBe("second");
    });
    console.log(`a saved file was served after ${(performance.now() - startMs).toFixed(0)} ms`);
    const dataDir = join(app, ".sagong");
    const pods = ["get", "pods", "-o", "yaml", `--kubeconfig=${join(dataDir, "kubeconfig")}`];
    await retryUntil("sagong why can name the file", LIMIT_MS, async () => {
      const { stdout } = await run(process.execPath, [SAGONG, ...pods], { cwd: app, env });
      expect(stdout).toMatch(/sagong\.dev\/updated-files: [\s\S]*Z index\.html/);
    });
    mkdirSync(join(site, "drafts"));
    write("web/site/drafts/a.txt", "no");
    mkdirSync(join(site, "news"));
    write("web/site/news/a.txt", "yes");
    await retryUntil("the new folder is there", LIMIT_MS, async () => {
      expect(await answer(webPort, "/news/a.txt")).toBe("yes");
    });
    expect((await fetch(`http://localhost:${webPort}/drafts/a.txt`)).status).toBe(404);
    removeTreeSync(join(site, "news"));
    await retryUntil("the folder is gone", LIMIT_MS, async () => {
      expect((await fetch(`http://localhost:${webPort}/news/a.txt`)).status).toBe(404);
    });
    write("data/index.html", "edited");
    expect(await answer(apiPort)).toBe("edited");
    expect(said.split("The app is ready")[1]).not.toContain("Building");
  });

  it("keeps a container's files through a restart by a watch rule", async () => {
    write("settings", "new");
    await retryUntil("the second run finds the file", LIMIT_MS, async () => {
      expect(said).toMatch(/^kept +\| run run$/m);
    });
  });

  it("deploys an edited compose file, and says why a service fails", async () => {
    write(
      "compose.yaml",
      `${compose("bye")}  broken: { build: { context: api, dockerfile: api.Dockerfile }, command: [sh, -c, "echo no database; exit 3"], depend_on: [api] }\n`,
    );
    await retryUntil("the misspelt field is reported", LIMIT_MS, async () => {
      expect(said).toContain("broken.depend_on: is unknown (did you mean depends_on?)");
    });
    await retryUntil("the worker says the new text", LIMIT_MS, async () => {
      expect(said).toContain("worker | bye\n");
    });
    await retryUntil("each replica finds its own anonymous volume", LIMIT_MS, async () => {
      expect(said.match(/\| saw hello bye$/gm)).toHaveLength(3);
    });
    await retryUntil("the reason is printed", LIMIT_MS, async () => {
      expect(said).toMatch(/^broken .*exit code 3[\s\S]*\| no database/m);
    });
    write("compose.yaml", "services: [web]\n");
    await retryUntil("the error is printed", LIMIT_MS, async () => {
      expect(said).toContain('services is ["web"], expected a map');
    });
    expect(await answer(webPort)).toBe("second");
  });

  it("stops everything that it started on Ctrl-C", async () => {
    await pressCtrlC();
    const left = listProcesses().filter(({ command }) => command.includes(dir));
    expect(left.map(({ command }) => command)).toEqual([]);
    // Without a default route the cluster had an address and an interface of its own.
    const links = Object.keys(networkInterfaces()).filter((name) => name.startsWith("sagong-"));
    expect(links).toEqual([]);
  });

  it("--reset deletes a cluster's data, and --test returns the exit code of a command", async () => {
    write("compose.yaml", compose("hello"));
    const refused = await finish("--reset", "--data-dir=data");
    expect(refused).toMatchObject({
      code: 1,
      stderr: expect.stringContaining("data: it contains no Sagong cluster"),
    });
    expect(await readFile(join(app, "data/index.html"), "utf8")).toBe("edited");
    write(".sagong/log/mark", "");
    const test = `test ! -e .sagong/log/mark && wget -qO- http://localhost:${webPort}; exit 7`;
    const tested = await finish("--reset", "--test", test);
    expect(tested).toMatchObject({ code: 7, stdout: "second" });
    expect(listProcesses().filter(({ command }) => command.includes(dir))).toEqual([]);
  });

  it("keeps a container's files through stop and up", async () => {
    onTestFinished(async () => void (await verb("down")));
    const up = () => verb("up", "-d", `--port-offset=${portOffset}`, "kept");
    expect(await up()).toMatchObject({ code: 0 });
    expect(await verb("exec", "kept", "sh", "-c", "echo mine >/note")).toMatchObject({ code: 0 });
    expect(await verb("stop", "kept")).toMatchObject({ code: 0 });
    expect(await up()).toMatchObject({ code: 0 });
    expect(await verb("exec", "kept", "cat", "/note")).toMatchObject({ stdout: "mine\n" });
  });

  it("keeps a container's files through Ctrl-C and other commands, until down", async () => {
    onTestFinished(async () => void (await verb("down")));
    await verb("down"); // An earlier test may have left stopped containers.
    await startDev("kept", "web");
    for (const [service, path] of [
      ["kept", "/note"],
      ["web", "/site/note"],
    ] as const)
      expect(await verb("exec", service, "sh", "-c", `echo mine >${path}`)).toMatchObject({
        code: 0,
      });
    write("motd", "second");
    await retryUntil("the file is synced", LIMIT_MS, async () => {
      expect(said).toContain("kept: updated motd");
    });
    await pressCtrlC();
    write("motd", "third");
    expect((await verb("ps", "-a", "kept")).stdout).toMatch(/PORTS\nkept +shop-kept +exited .*\n$/);
    await startDev("api");
    expect(await verb("ps", "--services")).toMatchObject({ stdout: "api\n" });
    expect(await verb("ps", "-a", "--services")).toMatchObject({ stdout: "api\nkept\nweb\n" });
    await pressCtrlC();
    await startDev("kept", "web");
    expect(await verb("exec", "kept", "cat", "/note")).toMatchObject({ stdout: "mine\n" });
    expect(await verb("exec", "kept", "cat", "/motd")).toMatchObject({ stdout: "third" });
    expect(await answer(webPort, "/note")).toBe("mine\n");
    await retryUntil("only the new run's log is shown", LIMIT_MS, async () => {
      expect(said.match(/^kept +\| .*/gm)).toEqual([expect.stringMatching(/\| run run$/)]);
    });
    expect(said).not.toMatch(/exit|not started/);
    await pressCtrlC();
    renameSync(app, `${app}2`);
    const moved = await run(process.execPath, [SAGONG, "dev", "-d"], { cwd: `${app}2`, env });
    renameSync(`${app}2`, app);
    expect(moved).toMatchObject({ code: 1, stderr: expect.stringContaining(`created in ${app},`) });
    expect(await finish("up", "--test", "true", "kept")).toMatchObject({ code: 0 });
    expect(await verb("run", "--rm", "kept", "true")).toMatchObject({ code: 0 });
    await startDev("--no-deps", "kept");
    await pressCtrlC();
    await startDev("kept", "web");
    expect(await verb("exec", "kept", "cat", "/note")).toMatchObject({ stdout: "mine\n" });
    expect(await answer(webPort, "/note")).toBe("mine\n");
    await pressCtrlC();
    expect(await verb("down")).toMatchObject({ code: 0 });
    expect(await verb("ps", "-a", "--services")).toMatchObject({ stdout: "" });
    expect(await finish("up", "-d", "kept")).toMatchObject({ code: 0 });
    expect(await verb("exec", "kept", "cat", "/note")).toMatchObject({ code: 1 });
  });

  it("fails if a service's registry does not answer, although this machine has its command", async () => {
    const [closedPort] = await freePorts(1);
    const image = `127.0.0.1:${closedPort}/app:1`;
    const services = { app: { image, command: ["sleep", "600"] } };
    write("compose.yaml", JSON.stringify({ services }));
    const { code, stderr } = await finish("--test", "true");
    expect(stderr).toContain(`app cannot start without its image ${image}`);
    expect(code).toBe(1);
  });
});
