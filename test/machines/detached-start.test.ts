/** `sagong start --detach`, `sagong wait --for=cluster` and `sagong stop`, as a script uses them. */
import { once } from "node:events";
import { mkdtempSync, readFileSync, writeFileSync } from "node:fs";
import { createServer } from "node:net";
import { tmpdir } from "node:os";
import { removeTreeSync } from "@sagong/base/real";
import { afterEach, beforeEach, expect, it } from "vitest";
import { listProcesses } from "../support/local-cluster.ts";
import { repositoryRoot } from "../support/repository-root.ts";
import { run } from "../support/tools.ts";

const PORT_OFFSET = 6_000;
const START = [
  "start",
  "--detach",
  "--single",
  "--members=1",
  "--network=host",
  `--port-offset=${PORT_OFFSET}`,
];

let folder: string;
const program = `${repositoryRoot()}/packages/cli/bin/sagong.mjs`;
const sagong = (...args: readonly string[]) =>
  run(process.execPath, [program, ...args], { cwd: folder, env: { KUBECONFIG: "", HOME: folder } });

beforeEach(() => {
  folder = mkdtempSync(`${tmpdir()}/sagong-detached-`);
});
afterEach(async () => {
  await sagong("stop");
  removeTreeSync(folder);
});

it("a detached cluster runs until sagong stop, and is not started twice", async () => {
  const { code, stdout, stderr } = await sagong(...START);
  expect({ code, stderr }).toMatchObject({ code: 0 });
  const [, pid] = /in the background \(process (\d+)\)/.exec(stdout) ?? [];
  expect(stdout).toContain("sagong stop\n");
  expect(await sagong("wait", "--for=cluster")).toMatchObject({
    code: 0,
    stdout: "cluster condition met\n",
  });
  expect((await sagong("get", "nodes", "-o", "name")).stdout).toBe("node/node-1\n");
  const again = await sagong(...START, "--nodes=2");
  expect(again).toMatchObject({ code: 0, stdout: expect.stringContaining(`(process ${pid})`) });
  expect(again.stdout).toContain("already runs");
  expect(again.stderr).toContain("these flags have no effect: --nodes 2 (it has 1). To use");
  expect(again.stderr).not.toContain("The cluster runs");
  const lock = `${folder}/.sagong/lock`;
  writeFileSync(lock, readFileSync(lock, "utf8").replace(/,"version":"[^"]*"/, ""));
  expect((await sagong(...START)).stderr).toContain("The cluster runs an earlier version. To use");
  expect(await sagong("stop")).toMatchObject({ code: 0 });
  const left = listProcesses().filter(({ command }) => command.includes(folder));
  expect([...left, ...listProcesses().filter((one) => one.pid === Number(pid))]).toEqual([]);
  expect((await sagong("stop")).stdout).toBe(`No cluster runs in ${folder}/.sagong.\n`);
});

it("a plain start keeps the encryption of secrets and the ban of host processes", async () => {
  const secret = Buffer.alloc(32, 7).toString("base64");
  const providers = [{ aescbc: { keys: [{ name: "one", secret }] } }];
  const resources = [{ resources: ["secrets"], providers }];
  const apiVersion = "apiserver.config.k8s.io/v1";
  const config = { apiVersion, kind: "EncryptionConfiguration", resources };
  writeFileSync(`${folder}/keys.json`, JSON.stringify(config));
  const encryption = "--apiserver-arg=encryption-provider-config=keys.json";
  expect(await sagong(...START, encryption, "--host-processes=never")).toMatchObject({ code: 0 });
  await sagong("stop");

  expect((await sagong(...START)).stderr).toContain("host-processes, encryption-provider-config");
  const create = ["create", "secret", "generic", "new", "--from-literal=key=a-clear-marker"];
  expect(await sagong(...create)).toMatchObject({ code: 0 });
  expect(readFileSync(`${folder}/.sagong/lock`, "utf8")).toContain('"--host-processes":"never"');
  expect(await sagong(...START, "--apiserver-arg=anonymous-auth=false")).toMatchObject({
    code: 1,
    stderr: expect.stringContaining("stop it first"),
  });
  await sagong("stop");
  const search = (text: string) => run("grep", ["-rqa", text, `${folder}/.sagong/store-1`]);
  expect([await search("k8s:enc:aescbc"), await search("a-clear-marker")]).toMatchObject([
    { code: 0 },
    { code: 1 },
  ]);
});

it("a detached start that fails says why, and leaves no process", async () => {
  const dns = 10_053 + PORT_OFFSET;
  const other = createServer().listen(dns, "127.0.0.1");
  await once(other, "listening");
  const failed = await sagong(...START);
  other.close();
  expect(failed).toMatchObject({
    code: 1,
    stderr: expect.stringContaining(`sagong start: Cannot start: port ${dns} (for DNS) is in use`),
  });
  expect(await sagong("wait", "--for=cluster", "--timeout=0")).toMatchObject({
    code: 1,
    stderr: expect.stringContaining(`the cluster in ${folder}/.sagong does not run`),
  });
  expect(await sagong(...START, "--restore-from", "missing.db")).toMatchObject({
    code: 1,
    stderr: expect.stringContaining("missing.db: ENOENT"),
  });
});

it("a detached start keeps the output of earlier runs", async () => {
  const logs = `${folder}/.sagong/log`;
  await sagong(...START);
  await sagong("stop");
  writeFileSync(`${logs}/start-before.log`, "first run\n");
  writeFileSync(`${logs}/start.log`, "second run\n");
  await sagong(...START);
  expect(readFileSync(`${logs}/start-before.log`, "utf8")).toBe("first run\nsecond run\n");
});

it("a backup restores a lost folder as a new cluster, whose pods can resolve services", async () => {
  await sagong(...START);
  await sagong("create", "configmap", "kept");
  expect(await sagong("backup", "save", "backup.db")).toMatchObject({ code: 0 });
  expect(await sagong("backup", "save", "backup.db")).toMatchObject({
    code: 1,
    stderr: expect.stringContaining("backup.db: it exists"),
  });
  const addressOf = async (service: string) =>
    (await sagong("get", "service", service, "-n=kube-system", "-o=jsonpath={.spec.clusterIP}"))
      .stdout;
  const dns = await addressOf("kube-dns");
  await sagong("stop");
  expect(await sagong("backup", "save", "late.db")).toMatchObject({
    code: 1,
    stderr: expect.stringContaining("the cluster is not running; start it first"),
  });
  removeTreeSync(`${folder}/.sagong`);
  const restart = [...START, `--port-offset=${PORT_OFFSET + 20}`, "--restore-from=backup.db"];
  expect(await sagong(...restart)).toMatchObject({ code: 0 });
  expect(await sagong("get", "configmap", "kept", "-o=name")).toMatchObject({ code: 0 });
  const { stdout } = await run("cat", [`${folder}/.sagong/cluster.json`]);
  const [octets] = dns.split(".128.");
  expect(stdout).toContain(`"serviceIps":"${octets}.128.0/17"`);
  await sagong("stop");
  expect(await sagong(...restart)).toMatchObject({
    code: 1,
    stderr: expect.stringContaining("it already contains a cluster; start it without"),
  });
});
