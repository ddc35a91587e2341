/**
 * Runs the same etcdctl commands against a Sagong member and against the original etcd. The output
 * and exit code must be equal. The commands that are not covered either need no store (completion,
 * help, version), measure it (check perf, check datascale), or need two stores (make-mirror).
 *
 * The reference is the installed etcd, and also the etcd at the path in SAGONG_ETCD, which can have
 * another version. Its etcdctl and etcdutl must be in the same folder.
 */
import { spawn } from "node:child_process";
import { existsSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { freePorts } from "@sagong/base/testing";
import { describe, expect, it } from "vitest";
import { EtcdProcess } from "../support/etcd-process.ts";
import { storeCluster } from "../support/store-process.ts";
import { findTool } from "../support/tools.ts";

const LIMIT_MS = 60_000;
const FLAGS = { "bcrypt-cost": 4 };

// Values that differ between servers, in addition to ids and addresses.
const HASHES = /\b(?:0|\d{5,}|[0-9a-f]{6,8})\b/g;
const NUMBERS_AND_SIZES = /\d[\d.]*(?: [kM]?B)?/g;
const HASHES_AND_SIZES = /\b[\da-f.]+\b(?: [kM]?B)?/g;
/** Remaining time of a lease. */
const LEFT = /remaining\(\d+s\)|"(?:ttl|TTL)" ?: ?\d+/g;
/** Keys that contain the id of a lease. In JSON they are base64. */
const QUEUE_KEYS = /"key":"[^"]+"/g;
/** etcd forgets that a member is a learner when its addresses change. */
const LEARNER = /,"isLearner":true|"IsLearner" : \w+/g;
/**
 * Memory addresses. etcdctl 3.5 crashes on this command with the output format `fields`, whichever
 * server it talks to.
 */
const ADDRESSES = /0x[0-9a-f]+/g;
const TIMES = /\d[\d.]*(?:[mµn]|Âµ)?s\b/g;

interface Row {
  /** Arguments. Standard input follows after ` << `, with `|` for line ends. */
  readonly line: string;
  /** Parts of the output that may differ. */
  readonly own?: RegExp;
  /** Whether etcdctl supports a table for the command. */
  readonly hasTable?: true;
  /** The command runs until it is interrupted. The test interrupts it after this output. */
  readonly endsAt?: RegExp;
  /** The first minor release of etcd 3 with this behaviour. */
  readonly since?: number;
}

const ROOT = "--user=root:secret";

/**
 * Commands in the order of their execution. `{+2}` is the second revision of the program. `{lease}`
 * and `{learner}` are the ids of the only lease and learner. Nobody listens at `{port}`.
 */
const ROWS: readonly Row[] = [
  { line: "put foo bar" },
  { line: "put foo <b&c> --prev-kv" },
  { line: "put foo2 2" },
  { line: "put foo --ignore-value" },
  { line: "put none --ignore-value" },
  { line: "get foo" },
  { line: "get foo --rev={+1}" },
  { line: "get foo --rev=999999" },
  { line: "get f --prefix --order=DESCEND --sort-by=MODIFY --limit=1" },
  { line: "get a --from-key --keys-only" },
  { line: 'txn << value("foo") = "<b&c>"|ver("foo") > "0"||put t 1|get t|del t||get foo||' },
  { line: 'txn << mod("foo") = "0"||get foo||get none|get foo||' },
  { line: "watch f --prefix --prev-kv --rev={+2}", endsAt: /foo2|Zm9vMg==/ },
  { line: "del f --prefix --prev-kv" },
  { line: "del none" },
  { line: "compaction {+3} --physical" },
  { line: "compaction {+3}" },
  { line: "compaction 999999" },
  { line: "get foo --rev={+1}" },
  { line: "watch foo --rev={+1}" },
  { line: "lease grant 1000" },
  { line: "lease list" },
  { line: "put leased 1 --lease={lease}" },
  { line: "put leased 1 --lease=1234" },
  { line: "lease timetolive {lease} --keys", own: LEFT },
  { line: "lease timetolive 1234" },
  { line: "lease keep-alive --once {lease}" },
  { line: "lease keep-alive 1234" },
  { line: "lease revoke {lease}" },
  { line: "lease revoke 1234" },
  { line: "get leased" },
  { line: "lock held true" },
  { line: "elect boss me", own: QUEUE_KEYS, endsAt: /\bme\b|bWU=/ },
  { line: "endpoint health", own: TIMES, hasTable: true },
  { line: "endpoint status", own: NUMBERS_AND_SIZES, hasTable: true },
  { line: "endpoint hashkv", own: HASHES, hasTable: true },
  { line: "alarm list", since: 5 },
  { line: "alarm disarm", own: ADDRESSES },
  { line: "defrag", own: TIMES },
  { line: "move-leader 1234" },
  { line: "member list", hasTable: true },
  { line: "member add new --peer-urls=http://127.0.0.1:{port} --learner" },
  { line: "member list", hasTable: true },
  { line: "member update {learner} --peer-urls=http://localhost:{port}", own: LEARNER },
  { line: "member promote {learner}" },
  { line: "member remove {learner}" },
  { line: "member remove 1234" },
  { line: "user add root:secret" },
  { line: "user add root:secret" },
  { line: "user add alice --no-password" },
  { line: "user passwd root --interactive=false << secret|" },
  { line: "role add reader" },
  { line: "role grant-permission reader read /a/ --prefix" },
  { line: "role grant-permission reader readwrite /b /c" },
  { line: "role get reader" },
  { line: "role revoke-permission reader /b /c" },
  { line: "role revoke-permission reader /z" },
  { line: "role list" },
  { line: "user grant-role alice reader" },
  { line: "user grant-role alice nothing" },
  { line: "user get alice" },
  { line: "user get alice --detail" },
  { line: "user list" },
  { line: "auth enable" },
  { line: "role add root" },
  { line: "user grant-role root root" },
  { line: "auth enable" },
  { line: "auth status", since: 5 },
  { line: "get foo" },
  { line: `get foo ${ROOT}` },
  { line: "get foo --user=root:wrong" },
  { line: `auth disable ${ROOT}` },
  { line: "user revoke-role alice reader" },
  { line: "user delete alice" },
  { line: "user delete root" },
  { line: "role delete reader" },
  { line: "role delete root" },
  { line: "snapshot save {file}" },
  { line: "snapshot status {file}", own: HASHES_AND_SIZES, hasTable: true },
  { line: "snapshot restore {file} --data-dir={file}.restored", own: TIMES },
  { line: "snapshot restore {file} --data-dir={file}.restored", own: TIMES },
];

const FORMATS = ["simple", "json", "fields", "table"] as const;
type Format = (typeof FORMATS)[number];

const newer = process.env["SAGONG_ETCD"];
const installed = findTool("etcd");
const programs = [
  // The client does the formatting, so for the installed etcd one format with all fields is enough.
  ...(installed === undefined || !findTool("etcdctl")
    ? []
    : [{ etcd: installed, formats: ["json"] as const }]),
  ...(newer === undefined ? [] : [{ etcd: newer, formats: FORMATS }]),
];

describe.skipIf(programs.length === 0)("etcdctl (skipped: needs etcd and etcdctl)", () => {
  it.each(programs)(
    "prints the same output for our store as for $etcd",
    async ({ etcd, formats }) => {
      const dir = mkdtempSync(join(tmpdir(), "sagong-etcdctl-"));
      const original = new EtcdProcess();
      const [member] = await storeCluster(dir, { count: 1, flags: FLAGS });
      if (!member) throw new Error("no member");
      try {
        const flags = Object.entries(FLAGS).map(([name, value]) => `--${name}=${value}`);
        await Promise.all([member.start(), original.start(etcd, flags)]);
        const version = await fetch(`http://${original.endpoint}/version`);
        const minor = Number(/"etcdserver":"3\.(\d+)/.exec(await version.text())?.[1]);
        const typists = [member.endpoint, original.endpoint].map(
          (endpoint, i) => new CommandRunner(etcd, endpoint, join(dir, `snapshot-${i}`)),
        );
        const differences: unknown[] = [];
        for (const format of formats) {
          await Promise.all(typists.map((typist) => typist.begin()));
          for (const row of ROWS) {
            if ((row.since ?? 0) > minor || (format === "table" && !row.hasTable)) continue;
            const [ours, theirs] = await Promise.all(
              typists.map((typist) => typist.type(row, format)),
            );
            if (ours !== theirs) differences.push({ line: row.line, format, ours, theirs });
          }
        }
        expect(differences).toEqual([]);
      } finally {
        await Promise.all([member.end("SIGTERM"), original.stop()]);
        rmSync(dir, { recursive: true, force: true });
      }
    },
    600_000,
  );
});

/** Runs commands against one store. */
class CommandRunner {
  readonly #etcdctl: string;
  readonly #etcdutl: string;
  readonly #endpoint: string;
  readonly #file: string;
  #revision = 0;
  #port = 0;

  constructor(etcd: string, endpoint: string, file: string) {
    const [etcdctl, etcdutl] = ["etcdctl", "etcdutl"].map((name) => join(dirname(etcd), name));
    this.#etcdctl = etcdctl ?? "";
    // Since 3.5, commands that need no server are in a separate tool.
    this.#etcdutl = etcdutl !== undefined && existsSync(etcdutl) ? etcdutl : this.#etcdctl;
    this.#endpoint = endpoint;
    this.#file = file;
  }

  /** Sets the current revision as the base for revisions in commands. */
  async begin(): Promise<void> {
    rmSync(this.#file, { force: true });
    rmSync(`${this.#file}.restored`, { recursive: true, force: true });
    [this.#port = 0] = await freePorts(1);
    // An interrupted election may leave its lease.
    const leases = await this.#run("lease list");
    for (const [id] of leases.matchAll(/^[0-9a-f]{13,16}$/gm))
      await this.#run(`lease revoke ${id}`);
    const answer = await this.#run("get none -w json");
    this.#revision = Number(/"revision":(\d+)/.exec(answer)?.[1]);
  }

  /** Output and exit code of a command, without the values that are specific to the server. */
  async type({ line, own, endsAt }: Row, format: Format): Promise<string> {
    const [words = "", input] = line.split(" << ");
    const full = `${await this.#withIds(words)} -w ${format}${input === undefined ? "" : ` << ${input}`}`;
    const printed = (await this.#run(full, endsAt))
      .replaceAll(this.#file, "FILE")
      .replaceAll(/(?:http:\/\/)?(?:127\.0\.0\.1|localhost):\d+/g, "ADDRESS")
      .replaceAll(/("(?:\w*ID|\w*_id|id|leader|Leader|lease|Lease)" ?: ?)\d{5,}/g, "$1ID")
      .replaceAll(/("(?:raft_term|RaftTerm)" ?: ?)\d+/g, "$1TERM")
      .replaceAll(/\b[0-9a-f]{13,16}\b/g, "ID")
      .replaceAll(/"(?:default|m1)"|\b(?:default|m1)\b/g, "NAME");
    const text = own ? printed.replaceAll(own, "") : printed;
    // The width of columns depends on their content.
    const shown = format === "table" ? text.replaceAll(/ +/g, " ").replaceAll(/[-─]+/g, "-") : text;
    // Members are sorted by their ids, which differ.
    return line.startsWith("member")
      ? shown
          .split(/[\s,"[\]{}]+/)
          .toSorted()
          .join(" ")
      : shown;
  }

  async #withIds(words: string): Promise<string> {
    const lease = words.includes("{lease}") ? await this.#run("lease list") : "";
    const members = words.includes("{learner}") ? await this.#run("member list") : "";
    return words
      .replace("{lease}", /^[0-9a-f]{13,16}$/m.exec(lease)?.[0] ?? "no-lease")
      .replace("{learner}", /^\w+(?=, unstarted)/m.exec(members)?.[0] ?? "no-learner")
      .replace("{port}", String(this.#port))
      .replaceAll("{file}", this.#file)
      .replace(/\{\+(\d+)\}/, (_, ahead: string) => String(this.#revision + Number(ahead)));
  }

  #run(line: string, endsAt?: RegExp): Promise<string> {
    const [words = "", input = ""] = line.split(" << ");
    const isOffline = /^snapshot (?:status|restore)/.test(words);
    const env = { ...process.env, ETCDCTL_API: "3", ETCDCTL_ENDPOINTS: this.#endpoint };
    const child = spawn(isOffline ? this.#etcdutl : this.#etcdctl, words.split(" "), {
      env: { ...env, ETCDCTL_DIAL_TIMEOUT: "30s", ETCDCTL_COMMAND_TIMEOUT: "30s" },
      timeout: LIMIT_MS,
    });
    let [out, err] = ["", ""];
    child.stdout.on("data", (chunk: Buffer) => {
      out += chunk.toString();
      if (endsAt !== undefined && endsAt.test(out)) child.kill("SIGINT");
    });
    child.stderr.on("data", (chunk: Buffer) => (err += chunk.toString()));
    // A command that does not read its input may end before it gets any.
    child.stdin.on("error", () => undefined);
    child.stdin.end(input.replaceAll("|", "\n"));
    return new Promise((resolve, reject) => {
      child.once("error", reject);
      child.once("close", (code, signal) => {
        // Removes log lines.
        const said = err.replaceAll(/^(?:\{"level"|\d{4}-\d\d-\d\d).*\n/gm, "");
        resolve(`${out}${said}${code ?? signal}`);
      });
    });
  }
}
