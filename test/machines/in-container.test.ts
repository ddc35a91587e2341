/**
 * `--in podman` with the real engine: one cluster under `sagong start`, and then under `sagong dev`.
 * Only `npm run verify -- in-container` runs it, because it builds two large images.
 */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, mkdtempSync, readdirSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { removeTreeSync } from "@sagong/base/real";
import { missingForImages, writeShellRoot } from "@sagong/node/testing";
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from "vitest";
import { hasMachines } from "../support/machines.ts";
import { repositoryRoot } from "../support/repository-root.ts";
import { findTool } from "../support/tools.ts";
import { retryUntil } from "../support/until.ts";
import { BASE_IMAGE, openPodmanMachine, type PodmanMachine } from "./support/podman-machine.ts";

const SAGONG = `${process.execPath} ${join(repositoryRoot(), "packages/cli/bin/sagong.mjs")}`;
const OTHER_ACCOUNT = "setpriv --reuid=54322 --regid=54322 --clear-groups";
const LIMIT_MS = 400_000;
const COMPOSE = `
services:
  web:
    image: shell:1
    command: [sh, -c, "httpd -f -v -p 80 -h /site & trap exit TERM; wait"]
    ports: ["8000:80"]
    volumes: ["./site:/site", "home:/home/web"]
volumes: { home: {} }
`;
const canRun =
  process.env["IN_CONTAINER"] === "true" &&
  missingForImages(process.env) === undefined &&
  hasMachines() &&
  findTool("podman") !== undefined;

describe.skipIf(!canRun)("--in podman", { timeout: LIMIT_MS }, () => {
  let [dir, project] = ["", ""];
  let podman: PodmanMachine;
  const type = (line: string): Promise<string> =>
    podman.machine.runOrThrow(`cd ${project} && ${line}`, { env: podman.env, timeoutMs: LIMIT_MS });

  beforeAll(async () => {
    dir = mkdtempSync(join(tmpdir(), "sagong-in-container-"));
    project = join(dir, "shop");
    mkdirSync(join(project, "site"), { recursive: true });
    writeFileSync(join(project, "site/index.html"), "from the project");
    writeFileSync(join(project, "compose.yaml"), COMPOSE);
    writeShellRoot(join(dir, "shell"));
    writeFileSync(join(dir, "shell/home/web/seed"), "from the image");
    podman = await openPodmanMachine(dir);
    await type(`${SAGONG} image build-from-folder ../shell shell:1`);
  }, LIMIT_MS);
  afterAll(async () => {
    await podman?.close();
    removeTreeSync(dir);
  }, LIMIT_MS);

  it("sagong start exposes the API to the host and the store to its user, until Ctrl-C", async () => {
    const flags = `--in podman --base-image ${BASE_IMAGE} --single --members 1 --port-offset 1000`;
    const [enter = "", ...words] = podman.machine.prefix;
    const start = spawn(
      enter,
      [...words, "sh", "-c", `cd ${project} && exec ${SAGONG} start ${flags}`],
      {
        env: { ...process.env, ...podman.env },
      },
    );
    const ended = once(start, "exit");
    onTestFinished(() => void start.kill("SIGKILL"));
    let said = "";
    for (const output of [start.stdout, start.stderr]) output.on("data", (text) => (said += text));
    await retryUntil("the start ends", LIMIT_MS, async () =>
      expect(said).toMatch(/To stop it: +Ctrl-C|sagong start: /),
    );
    expect(said).toContain("https://127.0.0.1:7442");
    expect(await type(`${SAGONG} wait --for=cluster`)).toBe("cluster condition met");
    await type(`${SAGONG} kv put greeting hello`);
    const range = `curl -s -m 10 -d '{"key":"${btoa("greeting")}"}'`;
    const readKeys = `for port in $(ss -Hltn | awk '{ sub(/.*:/, "", $4); print $4 }'); do $AS ${range} 127.0.0.1:$port/v3/kv/range; done;
      for port in $(seq 61000 61004); do $AS ${range} $(podman inspect -l -f '{{.NetworkSettings.IPAddress}}'):$port/v3/kv/range; done; true`;
    expect(await type(`AS=; ${readKeys}`)).toContain(btoa("hello"));
    const refused = await type(`AS='${OTHER_ACCOUNT}'; ${readKeys}`);
    expect(refused).not.toContain(btoa("hello"));
    expect(refused).toContain("only from the user who runs the cluster");
    expect(await type(`${OTHER_ACCOUNT} curl -sS 127.0.0.1:3379/health`)).toContain("true");
    const pki = ".sagong/pki/etcd";
    const admin = `--endpoints=https://127.0.0.1:3379 --cacert=${pki}/ca.crt --cert=${pki}/admin.crt --key=${pki}/admin.key`;
    expect(
      await type(`${SAGONG} kv ${admin} get --prefix --keys-only /registry/namespaces`),
    ).toContain("default");

    start.kill("SIGINT");
    expect(await ended).toEqual([0, null]);
    expect(await type("podman ps --all --quiet")).toBe("");
    expect(await type("ss -Hltn")).toBe("");
  });

  it("sagong dev keeps its data, and gives pods images, folders and volumes", async () => {
    const test = [
      "curl -sS localhost:8000",
      `${SAGONG} exec deployment/web -- cat /home/web/seed`,
      `${SAGONG} kv get greeting --print-value-only`,
    ].join(" && echo && ");
    expect(await type(`${SAGONG} dev --timeout 90s --test '${test}'`)).toBe(
      "from the project\nfrom the image\nhello",
    );
    expect(readdirSync(join(project, ".sagong/volumes"))).toEqual([".made-by-sagong"]);
    expect(await type("podman ps --all --quiet")).toBe("");
  });
});
