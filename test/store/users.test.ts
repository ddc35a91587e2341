/**
 * Users, roles and permissions with etcdctl, on a Sagong member and on the original etcd. Both must
 * answer every command alike. If a later etcd is stricter than 3.4, Sagong follows the later one,
 * and the test says so.
 */
import { spawn } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { EtcdProcess } from "../support/etcd-process.ts";
import { storeCluster, type StoreProcess } from "../support/store-process.ts";
import { findTool } from "../support/tools.ts";

const program = findTool("etcd");
const etcdctl = findTool("etcdctl") ?? "";
/** The lowest bcrypt cost. With the default, most of the time goes into hashing passwords. */
const BCRYPT_COST = 4;
const ROOT = "--user=root:secret";
const ALICE = "--user=alice:wonder";

describe.skipIf(program === undefined || etcdctl === "")("users (skipped: needs etcd)", () => {
  const dir = mkdtempSync(join(tmpdir(), "sagong-users-"));
  const original = new EtcdProcess();
  let member: StoreProcess | undefined;

  beforeAll(async () => {
    [member] = await storeCluster(dir, { count: 1, flags: { "bcrypt-cost": BCRYPT_COST } });
    await Promise.all([
      member?.start(),
      original.start(program ?? "", [`--bcrypt-cost=${BCRYPT_COST}`]),
    ]);
  });

  afterAll(async () => {
    await Promise.all([member?.end("SIGTERM"), original.stop()]);
    rmSync(dir, { recursive: true, force: true });
  });

  /** Runs a command on both servers. Returns the output and exit code, which must be equal. */
  async function runOnBoth(command: string): Promise<string> {
    const [ours, theirs] = await Promise.all([
      run(member?.endpoint ?? "", command),
      run(original.endpoint, command),
    ]);
    expect({ command, ours }).toEqual({ command, ours: theirs });
    return ours;
  }

  it("are created and granted roles", async () => {
    // Permissions have no effect before authentication is enabled.
    expect(await runOnBoth("auth enable")).toContain("root user does not exist");
    for (const command of [
      "user add root:secret",
      "user add root:secret",
      "user grant-role root root",
      "user add alice:wonder",
      "user add bob --no-password",
      "user add gone:gone",
      "user delete gone",
      "user delete gone",
      "user get gone",
      "role add reader",
      "role add reader",
      "role add writer",
      "role grant-permission reader read /a/ /a0",
      "role grant-permission reader read /a0 /a1",
      "role grant-permission writer readwrite /w/ --prefix",
      "role grant-permission writer write /secret",
      "role grant-permission nobody read /x",
      "role revoke-permission reader /not /there",
      "role get reader",
      "role get writer",
      "role get nobody",
      "user grant-role alice reader",
      "user grant-role alice writer",
      "user grant-role alice nobody",
      "user revoke-role bob reader",
      "user get alice --detail",
      "user list",
      "role list",
      "put /secret hidden",
      "put /a/1 one",
      "put /b/1 two",
      "auth enable",
    ]) {
      await runOnBoth(command);
    }
  });

  it("have the permissions of their roles", async () => {
    expect(await runOnBoth("get /a/1")).toContain("user name is empty");
    expect(await runOnBoth("put /a/1 x")).toContain("user name is empty");
    expect(await runOnBoth(`get /a/1 ${ALICE}`)).toContain("one");
    expect(await runOnBoth("get /a/1 --user=alice:wrong")).toContain("invalid user ID or password");
    // etcd reveals here that the user exists, with the message "password was given for no password
    // user".
    const bob = await run(member?.endpoint ?? "", "get /a/1 --user=bob:any");
    expect(bob).toContain("authentication failed, invalid user ID or password");
    for (const [command, isAllowed] of [
      ["get /a/ /a1", true],
      ["get /a/ /a2", false],
      ["get /a/ --from-key", false],
      ["get /b/1", false],
      ["put /a/1 x", false],
      ["put /w/1 x", true],
      ["put /w/1 y --prev-kv", true],
      ["put /secret x", true],
      ["put /secret x --prev-kv", false],
      ["get /secret", false],
      ["del /secret --prev-kv", false],
      ["del /secret", true],
      ["del /w/ --prefix", true],
      ["del /w/ --from-key", false],
      ["user list", false],
      ["user get alice", true],
      ["user get root", false],
      ["role get reader", true],
      ["role get root", false],
      ["user add eve:eve", false],
      ["auth disable", false],
    ] as const) {
      const answer = await runOnBoth(`${command} ${ALICE}`);
      expect({ command, isAllowed: !answer.includes("permission denied") }).toEqual({
        command,
        isAllowed,
      });
    }
    // Since CVE-2026-33413, not every user may compact the history.
    expect(await run(member?.endpoint ?? "", `compact 1 ${ALICE}`)).toContain("permission denied");
  });

  it("can be changed only by root, with immediate effect", async () => {
    for (const command of [
      "user delete root",
      "user revoke-role root root",
      "role get root",
      "user get root",
    ]) {
      await runOnBoth(`${command} ${ROOT}`);
    }
    await runOnBoth(`user passwd alice --interactive=false ${ROOT} < other`);
    expect(await runOnBoth(`get /a/1 ${ALICE}`)).toContain("authentication failed");
    expect(await runOnBoth("get /a/1 --user=alice:other")).toContain("one");
    await runOnBoth(`role delete reader ${ROOT}`);
    await runOnBoth(`user get alice ${ROOT}`);
    expect(await runOnBoth("get /a/1 --user=alice:other")).toContain("permission denied");
    await runOnBoth(`role revoke-permission writer /w/ --prefix ${ROOT}`);
    expect(await runOnBoth("put /w/1 x --user=alice:other")).toContain("permission denied");
  });

  it("survive a restart", async () => {
    await member?.end("SIGTERM");
    await member?.start();
    expect(await runOnBoth("get /a/1")).toContain("user name is empty");
    expect(await runOnBoth(`get /a/1 ${ROOT}`)).toContain("one");
    await runOnBoth(`auth disable ${ROOT}`);
    expect(await runOnBoth("get /a/1")).toContain("one");
  });
});

/** Runs etcdctl. The text after ` < ` is its standard input. */
async function run(endpoint: string, command: string): Promise<string> {
  const [words = "", typed] = command.split(" < ");
  // etcdctl's own timeouts are 2 and 5 s, and a login uses a core for some time.
  const limits = ["--dial-timeout=60s", "--command-timeout=60s"];
  const child = spawn(etcdctl, [`--endpoints=${endpoint}`, ...limits, ...words.split(" ")], {
    env: { ...process.env, ETCDCTL_API: "3" },
    stdio: [typed === undefined ? "ignore" : "pipe", "pipe", "pipe"],
  });
  let output = "";
  for (const stream of [child.stdout, child.stderr]) {
    stream?.on("data", (chunk: Buffer) => (output += chunk.toString()));
  }
  child.stdin?.end(`${typed}\n`);
  const code = await new Promise<number | null>((resolve) => child.once("close", resolve));
  // The client's own log lines contain times.
  const said = output.split("\n").filter((line) => !line.startsWith("{"));
  return [...said, `exit ${code}`].join("\n");
}
