/** `sagong doctor` for a store, on Sagong and on etcd. monitoring.test.ts has TLS, disks and certificates. */
import { randomBytes } from "node:crypto";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { encodeUtf8 } from "@sagong/base";
import { realClock } from "@sagong/base/real";
import { freePorts } from "@sagong/base/testing";
import { AuthService, createEtcdClient, MonitorService } from "@sagong/kv/client";
import { afterAll, expect, it, onTestFinished } from "vitest";
import { EtcdProcess } from "../support/etcd-process.ts";
import { SAGONG } from "../support/sagong-program.ts";
import { writeSelfSignedCertificate } from "../support/self-signed.ts";
import { storeCluster } from "../support/store-process.ts";
import { findTool, type Outcome, run } from "../support/tools.ts";
import { retryUntil } from "../support/until.ts";

const WAIT_MS = 60_000;
const clock = realClock();
const etcdProgram = findTool("etcd") ?? "";
const folder = mkdtempSync(join(tmpdir(), "sagong-doctor-"));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

function doctor(
  args: readonly string[],
  env: Readonly<Record<string, string>> = {},
): Promise<Outcome> {
  return run(process.execPath, [SAGONG, "doctor", ...args], {
    cwd: folder,
    env: { npm_command: "", ...env },
  });
}

/** Runs the command at the end of the fix that contains `word`. */
async function runFix(
  stdout: string,
  word: string,
  env: Readonly<Record<string, string>> = {},
): Promise<void> {
  const line = stdout.split("\n").find((one) => one.includes(word));
  const fix = line?.match(/sagong kv --endpoints.*/)?.[0];
  const code = `sagong() { "$0" "$@"; }; ${fix ?? "false"}`;
  expect(await run("bash", ["-c", code, SAGONG], { env })).toMatchObject({ code: 0 });
}

it("finds all members from one, a late backup, and the lost quorum behind a login", async () => {
  const members = await storeCluster(folder, { count: 3, flags: { "bcrypt-cost": 4 } });
  onTestFinished(async () => void (await Promise.all(members.map((one) => one.end("SIGKILL")))));
  await Promise.all(members.map((member) => member.start()));
  const [first, ...others] = members;
  const endpoint = `http://${first?.endpoint}`;
  const client = createEtcdClient({ endpoints: [endpoint] }, { clock });
  onTestFinished(() => client.close());
  await retryUntil("all members have started", WAIT_MS, async () => {
    expect(
      (await client.memberList()).members.flatMap(({ clientUrls }) => clientUrls),
    ).toHaveLength(3);
  });
  const { reportBackup } = MonitorService.methods;
  await client.call(reportBackup, { revision: 1, ageMs: 3_600_000 });
  const auth = AuthService.methods;
  await client.call(auth.userAdd, { name: "root", password: "hunter2" });
  await client.call(auth.userGrantRole, { user: "root", role: "root" });
  await client.call(auth.authEnable, {});
  await expect(client.call(reportBackup, { revision: 1 })).rejects.toThrow("user name is empty");

  const env = {
    ETCDCTL_ENDPOINTS: endpoint,
    ETCDCTL_USER: "root:hunter2",
    ETCDCTL_COMMAND_TIMEOUT: "30s",
  };
  const late = await doctor(["-o", "json"], env);
  const status = { isCurrent: true, backup: { revision: 1 } };
  expect(late.code).toBe(1);
  expect(JSON.parse(late.stdout)).toMatchObject({
    ok: false,
    findings: expect.arrayContaining([
      expect.objectContaining({ check: "backup", level: "problem" }),
    ]),
    members: members.map(({ name }) => ({ name, alarms: [], status })),
  });
  const { stdout } = await doctor([
    `--endpoints=${endpoint}`,
    "--user=root:hunter2",
    "--command-timeout=30s",
  ]);
  expect(stdout).not.toContain("hunter2");
  await runFix(stdout, "forget-backup", { ETCDCTL_PASSWORD: "hunter2" });
  expect(await doctor([], env)).toMatchObject({
    code: 0,
    stdout: expect.stringContaining("No continuous backup"),
  });
  expect((await doctor([], { ...env, ETCDCTL_USER: "root:wrong" })).stdout).toMatch(
    /refuses this user: .*invalid user ID or password/,
  );

  for (const member of others) member.signal("SIGSTOP");
  const lost = await doctor(["--command-timeout=3s"], env);
  expect(lost.code).toBe(1);
  expect(lost.stdout).toMatch(
    /no quorum[^]*runs, but finishes no login[^]*does not answer[^]*does not answer/,
  );
});

it.skipIf(etcdProgram === "")(
  "sees etcd's certificate and alarm, and its fix ends the alarm",
  async () => {
    const { cert, key } = await writeSelfSignedCertificate(folder, "etcd", "IP:127.0.0.1");
    const endpoint = `https://127.0.0.1:${(await freePorts(1)).join("")}`;
    const etcd = new EtcdProcess();
    onTestFinished(() => etcd.stop("SIGKILL"));
    await etcd.start(etcdProgram, (plain) => [
      `--listen-client-urls=http://${plain},${endpoint}`,
      `--advertise-client-urls=${endpoint}`,
      `--cert-file=${cert}`,
      `--key-file=${key}`,
      "--quota-backend-bytes=2000000",
    ]);
    const client = createEtcdClient(
      { endpoints: [endpoint], tls: { ca: readFileSync(cert, "utf8") } },
      { clock },
    );
    onTestFinished(() => client.close());
    const put = (): Promise<unknown> =>
      client.put({ key: encodeUtf8("a"), value: randomBytes(100_000) });
    await expect(async () => {
      for (;;) await put();
    }).rejects.toThrow("database space exceeded");

    const { code, stdout } = await doctor([
      `--endpoints=${endpoint}`,
      `--cacert=${cert}`,
      "--command-timeout=30s",
    ]);
    expect(code).toBe(1);
    expect(stdout).toMatch(/default +https:\S+ +leader +0 .* NOSPACE +4\dh +etcd 3/);
    expect(stdout).toMatch(
      /problem +certificates +A certificate in --cert-file of default expires/,
    );
    await runFix(stdout, "compact");
    await put();
    expect((await doctor([`--endpoints=${endpoint}`, "--command-timeout=30s"])).stdout).toContain(
      "fails the TLS handshake",
    );
  },
);

it("refuses a flag for the machine together with one for a store", async () => {
  expect(await doctor(["--endpoints=127.0.0.1:1", "--network=host"])).toMatchObject({
    code: 2,
    stderr: expect.stringContaining("--network"),
  });
});
