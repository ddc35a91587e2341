/**
 * Real programs in images that are made from Debian packages: nginx behind a service, PostgreSQL
 * with a volume claim, and a job that uses too much memory. The machine is a network namespace, and
 * each pod has its own address.
 */
import type { ChildProcess } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, mkdtempSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { removeTreeSync } from "@sagong/base/real";
import { missingForImages, writeShellRoot } from "@sagong/node/testing";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import {
  hasDebianPrograms,
  writeNginxFiles,
  writePostgresFiles,
} from "../support/debian-images.ts";
import { hasMachines, type Lan, type Machine, openLan } from "../support/machines.ts";
import { repositoryRoot } from "../support/repository-root.ts";
import { findTool } from "../support/tools.ts";
import { retryUntil } from "../support/until.ts";
import { SAGONG } from "../support/sagong-program.ts";
import { spawnDaemon } from "../support/spawn-daemon.ts";

const MANIFEST = join(repositoryRoot(), "test/machines/support/shop.yaml");
const WAIT_MS = 120_000;
const TEST_MS = 3 * WAIT_MS;
const kubectlPath = findTool("kubectl");
const canRun =
  hasMachines() &&
  hasDebianPrograms() &&
  missingForImages(process.env) === undefined &&
  kubectlPath !== undefined;

describe.skipIf(!canRun)("a shop built from Debian's programs", { timeout: TEST_MS }, () => {
  const dir = mkdtempSync(join(tmpdir(), "sagong-shop-"));
  const daemons: ChildProcess[] = [];
  let lan: Lan;
  let machine: Machine;

  function start(...args: readonly string[]): void {
    const [program = "", ...words] = [...machine.prefix, process.execPath, SAGONG, ...args];
    daemons.push(spawnDaemon(program, words));
  }

  const sagong = (words: string): Promise<string> =>
    machine.runOrThrow(`${process.execPath} ${SAGONG} ${words}`);
  const kubectl = (words: string): Promise<string> =>
    machine.runOrThrow(`${kubectlPath} --kubeconfig=${dir}/data/kubeconfig ${words}`);
  /** Waits longer than the usual timeout of a command. */
  const waitFor = (words: string): Promise<string> =>
    retryUntil(words, WAIT_MS, () => kubectl(`${words} --timeout=30s`));
  const sql = (statement: string): Promise<string> =>
    kubectl(
      `exec db-0 -- psql --host=db --username=postgres --tuples-only --no-align --command="${statement}"`,
    );

  async function build(name: string, base: string | undefined, config: string): Promise<void> {
    const image = `localhost:5000/${name}:1`;
    const from = base === undefined ? "" : `--from localhost:5000/${base}:1`;
    const store = `--store=${dir}/built`; // The node must pull the image from the registry.
    await sagong(`image build-from-folder ${dir}/${name} ${image} ${from} ${config} ${store}`);
    await sagong(`image push ${image} ${store}`);
  }

  beforeAll(async () => {
    lan = await openLan({ one: ["10.10.0.1/24"] });
    [machine] = lan.machines as readonly [Machine];
    await machine.runOrThrow("ip route add default via 10.10.0.2");
    // Uses a separate image store, so that no image stays on the machine that runs the test.
    mkdirSync(join(dir, "images"));
    await machine.runOrThrow(
      `mkdir -p /var/lib/sagong/images && mount --bind ${dir}/images /var/lib/sagong/images`,
    );
    start("registry", `--data-dir=${dir}/registry`, "--log-level=error");
    start(
      "start",
      "--single",
      "--members=1",
      "--network=pods",
      "--container-runtime=oci",
      `--data-dir=${dir}/data`,
    );
    writeShellRoot(`${dir}/shell`);
    writeNginxFiles(`${dir}/nginx`);
    const programs = writePostgresFiles(`${dir}/postgres`);
    await build("shell", undefined, "");
    await build("nginx", "shell", "--expose 80 --cmd 'nginx -g \"daemon off;\"'");
    await build(
      "postgres",
      "shell",
      `--user postgres --env PATH=${programs}:/bin --cmd /bin/serve`,
    );
    await waitFor("wait --for=condition=Ready node/node-1");
    await kubectl(`apply -f ${MANIFEST}`);
  }, TEST_MS);

  afterAll(async () => {
    for (const child of daemons.toReversed()) {
      if (child.exitCode !== null || child.signalCode !== null) continue;
      child.kill("SIGTERM");
      await once(child, "exit");
    }
    await lan.close();
    removeTreeSync(dir);
  }, TEST_MS);

  it("serves the page through the service", async () => {
    await waitFor("rollout status deployment/web");
    const address = await kubectl("get service web -o jsonpath={.spec.clusterIP}");
    expect(await machine.runOrThrow(`curl -sS -m5 http://${address}`)).toBe(
      "<h1>The shop is open</h1>",
    );
    expect(await kubectl("logs deployment/web")).toContain('"GET / HTTP/1.1" 200');
  });

  it("keeps a row when the database's pod is deleted and recreated", async () => {
    await waitFor("rollout status statefulset/db");
    await sql("create table orders as select 'tea' as what");
    const uid = "get pod db-0 -o jsonpath={.metadata.uid}";
    const before = await kubectl(uid);
    await kubectl("delete pod db-0 --now");
    await waitFor("wait --for=condition=Ready pod/db-0");
    expect(await kubectl(uid)).not.toBe(before);
    expect(await sql("select what from orders")).toBe("tea");
  });

  it("denies other pods access to the database", async () => {
    const ask = "exec deployment/web -- nc -w 2 db 5432";
    await expect(kubectl(ask)).rejects.toThrow("timed out");
  });

  it("reports that a job was killed for exceeding its memory limit", async () => {
    await waitFor("wait --for=condition=Failed job/greedy");
    expect(await kubectl("get pods --selector=job-name=greedy --no-headers")).toContain(
      "OOMKilled",
    );
  });
});
