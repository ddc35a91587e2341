/**
 * Follows docs/store/monitoring.md with a real Prometheus, and causes the fault of every alert. Only
 * the times of the rules are shortened (`shortenTimes`). The tests build on each other.
 */
import { randomBytes } from "node:crypto";
import { mkdirSync, mkdtempSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { parseEnv } from "node:util";
import { encodeUtf8, reserveBytesOf } from "@sagong/base";
import { realClock, removeTreeSync } from "@sagong/base/real";
import { freePorts, markdownTable } from "@sagong/base/testing";
import { createEtcdClient, type EtcdClient, MaintenanceService } from "@sagong/kv/client";
import { MemberProcess } from "@sagong/orchestrator/stores";
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from "vitest";
import { repositoryRoot } from "../support/repository-root.ts";
import { SAGONG } from "../support/sagong-program.ts";
import { StoreProcess } from "../support/store-process.ts";
import { findTool, type Outcome, run } from "../support/tools.ts";
import { retryUntil } from "../support/until.ts";
import { execute, LoopDisk, MIB, missingForDisks } from "./disks/loop-disk.ts";

const WAIT_MS = 120_000;
const QUOTA_BYTES = 8 * MIB;
const HOSTS = ["127.0.0.1", "127.0.0.2", "127.0.0.3"];
const KEY = encodeUtf8("filler");
const prometheus = findTool("prometheus") ?? "";
const PAGE = readFileSync(`${repositoryRoot()}/docs/store/monitoring.md`, "utf8");
const [ASK_DOCTOR = "", SET_UP_PROMETHEUS = "", FORGET_BACKUP = ""] = Array.from(
  PAGE.matchAll(/^```sh\n([^]*?)^```$/gm),
  ([, code = ""]) => code.replaceAll("10.0.0.", "127.0.0."),
);
const missing = [...missingForDisks(), ...(prometheus ? [] : ["prometheus"])];
if (missing.length > 0 && process.env["CI"] === "true")
  throw new Error(`needs ${missing.join(", ")}`);
if (missing.length > 0) console.log(`skipped: needs ${missing.join(", ")}`);

/** Minutes of `for` become seconds. Windows and the backup's limit shrink to a tenth. */
function shortenTimes(rules: string): string {
  return rules
    .replaceAll(/(for: \d+)m/g, "$1s")
    .replaceAll(/\[(\d+)m\]/g, (_, minutes: string) => `[${6 * Number(minutes)}s]`)
    .replace(/(store_backup_timestamp_seconds\) > \d+)0/, "$1");
}

describe.skipIf(missing.length > 0)("docs/store/monitoring.md", () => {
  const server = new MemberProcess();
  const fired = new Set<string>();
  let folder = "";
  let url = "";
  let disk: LoopDisk;
  let members: readonly [StoreProcess, StoreProcess, StoreProcess];
  let clients: readonly [EtcdClient, EtcdClient, EtcdClient];

  const shell = (code: string): Promise<Outcome> =>
    run("bash", ["-ec", `. sagong-store/admin/env 2>/dev/null\n${code}`], {
      cwd: folder,
      timeoutMs: WAIT_MS,
      env: {
        PATH: `${folder}/bin:${process.env["PATH"]}`,
        ETCDCTL_COMMAND_TIMEOUT: "10s",
        npm_command: "",
      },
    });

  async function type(code: string): Promise<void> {
    expect(await shell(code)).toMatchObject({ code: 0 });
  }

  async function query<T>(path: string): Promise<T> {
    const response = await fetch(`${url}/api/v1/${path}`);
    return ((await response.json()) as { readonly data: T }).data; // Prometheus' envelope.
  }

  async function valuesOf(expression: string): Promise<readonly number[]> {
    const { result } = await query<Result>(`query?query=${encodeURIComponent(expression)}`);
    return result.map(({ value }) => Number(value[1]));
  }

  async function readFiring(): Promise<readonly string[]> {
    const { alerts } = await query<Alerts>("alerts");
    expect(JSON.stringify(alerts)).not.toMatch(/error expanding template|<no value>/);
    const firing = alerts.filter(({ state }) => state === "firing");
    return firing.map(({ labels }) => labels.alertname.replace("SagongStore", ""));
  }

  /** The alerts must be silent before the fault, and fire after it. `keepUp` runs between two looks. */
  async function expectAlerts(
    names: readonly string[],
    cause: () => unknown,
    keepUp?: () => Promise<unknown>,
  ): Promise<void> {
    await waitForSilence(names);
    await cause();
    await retryUntil(`${names.join(", ")} fire`, WAIT_MS, async () => {
      await keepUp?.();
      expect(await readFiring()).toEqual(expect.arrayContaining([...names]));
    });
    for (const name of names) fired.add(name);
  }

  function waitForSilence(names: readonly string[]): Promise<void> {
    return retryUntil(`${names.join(", ")} end`, WAIT_MS, async () => {
      expect((await readFiring()).filter((name) => names.includes(name))).toEqual([]);
    });
  }

  function expectDoctor(code: number, text: RegExp): Promise<string> {
    return retryUntil("the doctor sees it", WAIT_MS, async () => {
      const outcome = await shell(ASK_DOCTOR);
      expect(outcome).toEqual({ code, stdout: expect.stringMatching(text), stderr: "" });
      return outcome.stdout;
    });
  }

  beforeAll(async () => {
    folder = mkdtempSync(join(tmpdir(), "sagong-monitoring-"));
    mkdirSync(`${folder}/bin`);
    symlinkSync(SAGONG, `${folder}/bin/sagong`);
    disk = new LoopDisk(folder);
    await disk.create("ext4", 400 * MIB);
    const setup = await run(SAGONG, ["store", "setup", ...HOSTS], { cwd: folder });
    if (setup.code !== 0) throw new Error(setup.stderr);
    const [first = "", second = "", third = ""] = HOSTS;
    members = [
      memberOf(folder, first, folder),
      memberOf(folder, second, folder),
      memberOf(folder, third, disk.path),
    ];
    await Promise.all(members.map((member) => member.start()));
    const read = (file: string): string =>
      readFileSync(`${folder}/sagong-store/admin/${file}`, "utf8");
    const tls = { ca: read("ca.crt"), cert: read("root.crt"), key: read("root.key") };
    const connect = (host: string): EtcdClient =>
      createEtcdClient({ endpoints: [`https://${host}:2379`], tls }, { clock: realClock() });
    clients = [connect(first), connect(second), connect(third)];
    await expectDoctor(0, /3 of 3 voters/);

    await type(SET_UP_PROMETHEUS.replace("30s", "1s, evaluation_interval: 1s"));
    const rules = `${folder}/sagong.rules.yml`;
    writeFileSync(rules, shortenTimes(readFileSync(rules, "utf8")));
    const [port] = await freePorts(1);
    url = `http://127.0.0.1:${port}`;
    server.launch(
      { command: [prometheus] },
      {
        "config.file": `${folder}/prometheus.yml`,
        "storage.tsdb.path": `${folder}/prometheus`,
        "web.listen-address": `127.0.0.1:${port}`,
      },
    );
    await retryUntil("all members are scraped", WAIT_MS, async () => {
      if ((await valuesOf("up == 1")).length < HOSTS.length) throw new Error(server.output);
    });
  });

  afterAll(async () => {
    await Promise.all((clients ?? []).map((client) => client.close()));
    await Promise.all([server, ...(members ?? [])].map((one) => one.end("SIGKILL")));
    await disk.unmount();
    removeTreeSync(folder);
  });

  it("shows a healthy store as printed, and a client's mistakes are no failed writes", async () => {
    const stdout = await expectDoctor(0, /3 of 3 voters/);
    const shown = /^```text\n([^]*?)^```$/m.exec(PAGE)?.[1] ?? "";
    const shape = (text: string): readonly string[] =>
      text.replaceAll(/Sagong .*|leader|follower|[\d.]+( ?[kMG]?B)?/g, "…").split(/\s+/);
    expect(shape(stdout)).toEqual(shape(shown));
    const failed = await valuesOf("etcd_server_proposals_failed_total");
    for (let i = 0; i < 10; i++)
      await expect(clients[0].leaseRevoke(1n)).rejects.toThrow("not found");
    await clients[0].put({ key: KEY });
    await expect.poll(() => valuesOf("etcd_debugging_mvcc_current_revision")).toEqual([2, 2, 2]);
    expect(await valuesOf("etcd_server_proposals_failed_total")).toEqual(failed);
    // The machine's own disk may be slow.
    expect((await readFiring()).filter((name) => name !== "DiskSlow")).toEqual([]);
  });

  it("warns of a peer certificate that expires tomorrow, until it is renewed", async () => {
    const peer = `${folder}/sagong-store/members/127.0.0.2/peer`;
    const ca = `${folder}/sagong-store/authorities/peers/ca`;
    await expectAlerts(["CertificateExpires"], async () => {
      const signer = ["-CA", `${ca}.crt`, "-CAkey", `${ca}.key`, "-days", "1"];
      const subject = ["-subj", "/CN=peer", "-addext", "subjectAltName=IP:127.0.0.2"];
      const files = ["-key", `${peer}.key`, "-out", `${peer}.crt`];
      await execute("openssl", "req", "-x509", ...signer, ...subject, ...files);
    });
    await expectDoctor(1, /problem .* --peer-cert-file of 127.0.0.2 expires in 2\dh\n.* --renew/);
    await type("sagong store setup --renew");
    await waitForSilence(["CertificateExpires"]);
  });

  it("finds a dead backup late after all members have restarted, but not that of an idle store", async () => {
    const backup = new MemberProcess();
    onTestFinished(async () => void (await backup.end("SIGKILL")));
    const command = [
      "bash",
      "-c",
      '. "$0/sagong-store/admin/env"; exec "$1" kv backup "$0/backup"',
      folder,
      SAGONG,
    ];
    backup.launch({ command }, {});
    await retryUntil("the backup has reported for longer than the limit", WAIT_MS, async () => {
      const metric = "sagong_store_backup_timestamp_seconds";
      const [span] = await valuesOf(`max(${metric} - min_over_time(${metric}[5m]))`);
      if (!span) throw new Error(backup.output);
      expect(span).toBeGreaterThan(35);
    });
    expect(
      await valuesOf('count_over_time(ALERTS{alertname="SagongStoreBackupLate"}[5m])'),
    ).toEqual([]);
    // A scrape may time out on a busy machine, and then has no values.
    expect(await valuesOf("max_over_time(etcd_debugging_mvcc_current_revision[5m])")).toEqual([
      2, 2, 2,
    ]);
    await expectDoctor(0, /ok +backup .*revision 2/);
    await expectAlerts(["Down", "MemberDown"], () =>
      Promise.all([backup, ...members].map((one) => one.end("SIGKILL"))),
    );
    await expectDoctor(1, /No member tells its state/);
    await expectAlerts(["BackupLate"], () => Promise.all(members.map((member) => member.start())));
    await type(FORGET_BACKUP);
    await waitForSilence(["Down", "MemberDown", "BackupLate"]);
  });

  it("notices a leader that changes often", async () => {
    await expectAlerts(["LeaderChanges"], async () => {
      for (let i = 0; i < 4; i++) {
        await retryUntil("the leader hands over", WAIT_MS, async () => {
          const states = await Promise.all(clients.map((client) => client.status()));
          const at = states.findIndex(({ header, leader }) => header?.memberId === leader);
          const targetId = states[at === 0 ? 1 : 0]?.header?.memberId ?? 0n;
          expect(
            await clients[at]?.call(MaintenanceService.methods.moveLeader, { targetId }),
          ).toBeDefined();
        });
      }
    });
  });

  it("notices a store that nears its quota, and the doctor's fix helps", async () => {
    await expectAlerts(["NearlyFull"], async () => {
      for (let bytes = 0; bytes < 0.85 * QUOTA_BYTES; bytes += 100_000)
        await clients[0].put({ key: KEY, value: randomBytes(100_000) });
    });
    const stdout = await expectDoctor(0, /warning +quota +127.0.0.1 uses [89]\d%/);
    await type(/sagong kv compact \d+/.exec(stdout)?.[0] ?? "false");
    await waitForSilence(["NearlyFull"]);
  });

  it("notices a disk that stalls, and one that is slow", async () => {
    const write = (): Promise<unknown> => clients[0].put({ key: KEY });
    await disk.whileFrozen(async () => {
      await expectAlerts(["DiskStalled"], () => {}, write);
      await expectDoctor(1, /problem +disk +The disk of 127.0.0.3 has not finished a write/);
    });
    await waitForSilence(["DiskStalled"]);
    await expectAlerts(
      ["DiskSlow"],
      () => {},
      () => disk.whileFrozen(() => write().then(() => sleep(800))),
    );
  });

  it("notices a disk that fills", async () => {
    const reserve = reserveBytesOf(disk.room);
    await expectAlerts(["DiskNearlyFull"], () => disk.occupy("other", reserve + 25 * MIB));
    await expectDoctor(0, /warning +disk +The disk of 127.0.0.3 has/);
    await expectAlerts(["DiskFull"], () => disk.fill(reserve / 2));
    await expectDoctor(1, /127.0.0.3 has the alarm NOSPACE.* Its disk is full/);
    disk.free();
    await execute("rm", join(disk.path, "other"));
    await waitForSilence(["DiskNearlyFull", "DiskFull"]);
  });

  it("notices leases that fill the heap", async () => {
    await expectAlerts(["HeapNearlyFull"], async () => {
      const [limitBytes = 0] = await valuesOf("min(sagong_store_heap_limit_bytes)");
      // A lease counts as 400 bytes.
      for (let bytes = 0; bytes < 0.82 * limitBytes; bytes += 400 * 500)
        await Promise.all(Array.from({ length: 500 }, () => clients[0].leaseGrant({ ttl: 3_600 })));
    });
  });

  it("notices a frozen member, and then the loss of the majority", async () => {
    await expectAlerts(["MemberDown", "MemberLost"], () => members[2].signal("SIGSTOP"));
    await expectDoctor(1, /The loss of one stops it\nproblem +members +127.0.0.3 does not answer/);
    await expectAlerts(["HasNoLeader", "WritesFail"], async () => {
      await members[1].end("SIGKILL");
      const writes = Array.from({ length: 6 }, () =>
        clients[0].put({ key: KEY }, { timeoutMs: 30_000 }),
      );
      for (const { status } of await Promise.allSettled(writes)) expect(status).toBe("rejected");
    });
    await expectDoctor(1, /The store has no quorum/);
  });

  it("has fired every alert of the store, and the page lists them with their delays", () => {
    const rules = readFileSync(`${folder}/sagong.rules.yml`, "utf8");
    const all = Array.from(rules.matchAll(/alert: SagongStore(\w+)[^]*?for: (\d+)/g));
    expect(fired).toEqual(new Set(all.map(([, name]) => name)));
    const listed = markdownTable(PAGE, "Alerts").map(
      ({ cells }) => `${cells["`SagongStore…`"]} ${cells["after"]}`,
    );
    expect(new Set(listed)).toEqual(
      new Set(all.map(([, name, minutes]) => `\`${name}\` ${minutes} min`)),
    );
  });
});

interface Alerts {
  readonly alerts: readonly {
    readonly state: string;
    readonly labels: { readonly alertname: string };
  }[];
}
interface Result {
  readonly result: readonly { readonly value: readonly [number, string] }[];
}

/** A member with the settings of its folder, changed so that three fit on one machine. */
function memberOf(folder: string, host: string, dataParent: string): StoreProcess {
  const own = `${folder}/sagong-store/members/${host}`;
  const text = readFileSync(`${own}/store.env`, "utf8")
    .replaceAll("/etc/sagong-store", own)
    .replace("/var/lib/sagong-store", `${dataParent}/${host}`)
    .replaceAll("0.0.0.0", host)
    .replace("127.0.0.1:2381", `${host}:2381`);
  const variables = Object.entries(parseEnv(text)).map((entry) => entry.join("="));
  // All connections between members come from 127.0.0.1.
  const flags = { "quota-backend-bytes": QUOTA_BYTES, "peer-skip-client-san-verification": true };
  const prefix = [
    "env",
    "NODE_OPTIONS=--max-old-space-size=96 --max-semi-space-size=2",
    ...variables,
  ];
  return new StoreProcess(host, `${host}:2379`, flags, { prefix });
}
