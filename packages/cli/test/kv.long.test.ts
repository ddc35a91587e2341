/** `sagong kv` with a store member in this process. `kv-beside-etcdctl` compares its output with etcdctl. */
import { once } from "node:events";
import { createServer } from "node:net";
import { concatBytes, encodeUtf8 } from "@sagong/base";
import { freePort } from "@sagong/base/testing";
import { afterAll, beforeAll, beforeEach, describe, expect, it, onTestFinished } from "vitest";
import { kvCommand } from "../src/kv/kv-command.ts";
import {
  type Outcome,
  type RunningCommand,
  type RunOptions,
  start as startAt,
  startMember,
  type TestStore,
} from "./kv-stores.ts";

let store: TestStore;
let endpoint: string;

beforeAll(async () => {
  store = await startMember();
  ({ endpoint } = store);
}, 20_000);

afterAll(() => store.close());

/** Writes the keys that the tests of reading commands need. */
async function putKeys(): Promise<void> {
  await sagong(["del", "", "--from-key"]);
  await sagong(["txn"], { input: '\nput a 1\nput foo bar\nput foo2 "<b&c>"\n\n\n' });
}

function start(args: readonly string[], options: RunOptions = {}): RunningCommand {
  return startAt(args, { ...options, env: { ETCDCTL_ENDPOINTS: endpoint, ...options.env } });
}

function sagong(args: readonly string[], options?: RunOptions): Promise<Outcome> {
  return start(args, options).outcome;
}

describe("sagong kv", () => {
  beforeEach(putKeys);

  it("put reads its value from standard input, including binary data", async () => {
    const value = new Uint8Array([0xff, 0x00, 0x0a, 0x20]);
    expect(await sagong(["put", "bin"], { input: value })).toMatchObject({ code: 0, out: "OK\n" });
    const { out } = await sagong(["get", "bin", "--print-value-only"]);
    expect(Buffer.from(out, "latin1")).toEqual(Buffer.from(concatBytes([value, encodeUtf8("\n")])));
    const forgotten = await sagong(["put", "bin"]);
    expect(forgotten).toEqual({
      code: 128,
      out: "",
      err: "Error: put command needs 1 argument and input from stdin or 2 arguments\n",
    });
  });

  it("get can count keys, unlike etcdctl 3.4", async () => {
    expect((await sagong(["get", "", "--from-key", "--count-only"])).out).toBe("3\n");
  });

  it.each([
    ["snapshot save /nowhere/x.db", "ENOENT"],
    ["snapshot status /nowhere/x.db", "x.db"],
    ["get a --cert package.json --key package.json", "its own key"],
    ["get a -w jsno", '"jsno", expected one of'],
    ["get a --command-timeout 5", "with its unit"],
  ])("names the mistake in %s, in one line", async (line, cause) => {
    const { code, err } = await sagong(line.split(" "));
    expect(code).not.toBe(0);
    expect(err.split("\n")).toEqual([expect.stringContaining(cause), ""]);
  });

  it("rejects table output before it writes anything", async () => {
    expect(await sagong(["put", "a", "2", "-w", "table"])).toEqual({
      code: 4,
      out: "",
      err: "Error: table not supported as output format\n",
    });
    expect((await sagong(["get", "a"])).out).toBe("a\n1\n");
  });

  it("txn can compare leases, unlike etcdctl 3.4", async () => {
    const granted = await sagong(["lease", "grant", "100"]);
    const [, id = ""] = /^lease ([0-9a-f]{16}) granted with TTL\(100s\)\n$/.exec(granted.out) ?? [];
    await sagong(["put", "leased", "1", "--lease", id]);
    const input = `lease("leased") = "${id}"\n\nget leased\n\nget a\n\n`;
    expect((await sagong(["txn"], { input })).out).toBe("SUCCESS\n\nleased\n1\n");
    expect((await sagong(["lease", "timetolive", id, "--keys"])).out).toMatch(
      /granted with TTL\(100s\), remaining\(\d+s\), attached keys\(\[leased\]\)\n$/,
    );
    expect((await sagong(["lease", "list"])).out).toBe(`found 1 leases\n${id}\n`);
    expect((await sagong(["lease", "revoke", id])).out).toBe(`lease ${id} revoked\n`);
    expect((await sagong(["get", "leased"])).out).toBe("");
  });

  it("lease keep-alive renews until it is stopped, or the lease is gone", async () => {
    const { out } = await sagong(["lease", "grant", "100"]);
    const id = out.split(" ")[1] ?? "";
    const running = start(["lease", "keep-alive", id]);
    await running.wrote("keepalived with TTL(100)\n");
    running.stop();
    expect(await running.outcome).toMatchObject({ code: 0, err: "" });
    await sagong(["lease", "revoke", id]);
    expect((await sagong(["lease", "keep-alive", id])).out).toBe(
      `lease ${id} expired or revoked.\n`,
    );
    expect(await sagong(["lease", "keep-alive", "--once", id])).toEqual({
      code: 2,
      out: "",
      err: "Error: etcdserver: requested lease not found\n",
    });
  });

  it("watch prints events, and runs a command for each, until it is stopped", async () => {
    const { out } = await sagong(["put", "w", "0", "-w", "json"]);
    const revision = Number(/"revision":(\d+)/.exec(out)?.[1]);
    const script = 'echo "$ETCD_WATCH_EVENT_TYPE $ETCD_WATCH_KEY=$ETCD_WATCH_VALUE"';
    const flags = ["--rev", String(revision + 1), "--prev-kv"];
    const running = start(["watch", "w", ...flags, "--", "sh", "-c", script]);
    await sagong(["put", "w", "1"]);
    await sagong(["del", "w"]);
    await running.wrote('"DELETE" "w"=""\n');
    running.stop();
    expect(await running.outcome).toEqual({
      code: 0,
      out: 'PUT\nw\n0\nw\n1\n"PUT" "w"="1"\nDELETE\nw\n1\nw\n\n"DELETE" "w"=""\n',
      err: "",
    });
  });

  it("watch exits with an error if its command fails or the revision is compacted", async () => {
    expect(await sagong(["watch", "a", "--rev", "2", "--", "false"])).toMatchObject({
      code: 1,
      err: 'command ["false"] error (exit status 1)\n',
    });
    const { out } = await sagong(["get", "a", "-w", "json"]);
    await sagong(["compaction", /"revision":(\d+)/.exec(out)?.[1] ?? ""]);
    expect(await sagong(["watch", "a", "--rev", "2"])).toEqual({
      code: 5,
      out: "",
      err:
        "watch was canceled (etcdserver: mvcc: required revision has been compacted)\n" +
        "Error: watch is canceled by the server\n",
    });
  });

  it("watch -i reads watch and progress requests line by line", async () => {
    let send: (line: string | undefined) => void = () => {};
    const lines: Promise<string | undefined>[] = [];
    const next = (): void => {
      lines.push(new Promise((resolve) => (send = resolve)));
    };
    next();
    async function* typedInput(): AsyncGenerator<Uint8Array> {
      for (;;) {
        const line = await lines.at(-1);
        if (line === undefined) return;
        next();
        yield encodeUtf8(line);
      }
    }
    let out = "";
    let err = "";
    const outcome = kvCommand(["watch", "-i"], {
      out: (text) => (out += text),
      err: (text) => (err += text),
      env: { ETCDCTL_ENDPOINTS: endpoint },
      stdin: typedInput(),
      program: [""],
      isTerminal: false,
      columns: undefined,
      signal: new AbortController().signal,
    });
    send('what\nwatch "a b" --rev 1\nwatch foo --prefix\nprogress\n');
    await expect.poll(() => out.match(/progress notify: \d+\n/g)?.length ?? 0).toBeGreaterThan(0);
    await sagong(["put", "foo3", "x"]);
    await expect.poll(() => out).toContain("PUT\nfoo3\nx\n");
    send(undefined);
    expect(await outcome).toBe(3);
    expect(err).toContain("Invalid command what (only support watch)\n");
    expect(err).toMatch(/Error: Error reading watch request line: EOF\n$/);
  });

  it("ends without a stack trace if it is interrupted between two attempts", async () => {
    const port = await freePort();
    const server = createServer((socket) => socket.destroy()).listen(port, "127.0.0.1");
    const limits = ["--dial-timeout=1m", "--command-timeout=1m"];
    const get = start(["get", "a", ...limits], { env: { ETCDCTL_ENDPOINTS: `127.0.0.1:${port}` } });
    await once(server, "connection");
    await once(server, "connection");
    get.stop();
    expect(await get.outcome).toMatchObject({ code: 5, err: "Error: context canceled\n" });
    server.close();
  });

  it("names the endpoints and the cause if the time runs out", async () => {
    const port = await freePort();
    const silent = createServer((socket) => socket.resume()).listen(port, "127.0.0.1");
    onTestFinished(() => void silent.close());
    const gone = `127.0.0.1:${await freePort()}`;
    const flags = ["--endpoints", gone, `--endpoints=127.0.0.1:${port},`, "--command-timeout=1s"];
    expect(await sagong(["get", "a", ...flags])).toEqual({
      code: 1,
      out: "",
      err: `Error: context deadline exceeded: no answer from http://${gone} (cannot connect: connect ECONNREFUSED ${gone}), http://127.0.0.1:${port}\n`,
    });
  });

  it("adds up repeated --endpoints, which replace those of the environment", async () => {
    const lists = ["--endpoints", `${endpoint},`, "--endpoints", ` http://${endpoint}`];
    const { out } = await sagong(["endpoint", "hashkv", ...lists]);
    expect(out.match(/^[^,\n]+/gm)).toEqual([endpoint, `http://${endpoint}`]);
  });

  it("txn keeps the byte 0xa0, which is no white space in UTF-8", async () => {
    await sagong(["txn"], { input: "\nput voilà déjà\n\n\n" });
    const { out } = await sagong(["get", "voilà"]);
    expect(Buffer.from(out, "latin1").toString()).toBe("voilà\ndéjà\n");
  });

  it.each([
    ["user add ann --interactive=false", "the password"],
    ["user add ann", "the typed text"],
    ["watch -i", "the command of a watch"],
  ])("%s refuses input that is not UTF-8", async (line, subject) => {
    const input = Buffer.from("watch a -- echo caf\xe9\n", "latin1");
    const terminal = { setRaw: () => {}, onSize: () => {} };
    const err = expect.stringContaining(`${subject} has bytes of another encoding, expected UTF-8`);
    expect(await sagong(line.split(" "), { input, terminal })).toMatchObject({ code: 3, err });
  });

  it("sends the token of --auth-jwt-token, and reports an invalid one at once", async () => {
    const root = "--user=root:secret";
    await sagong(["user", "add", "root:secret"]);
    await sagong(["auth", "enable"]);
    onTestFinished(async () => void (await sagong(["auth", "disable", root])));
    const body = JSON.stringify({ name: "root", password: "secret" });
    const login = await fetch(`http://${endpoint}/v3/auth/authenticate`, { method: "POST", body });
    const { token } = (await login.json()) as { token: string };
    expect(await sagong(["get", "a", "--auth-jwt-token", token])).toMatchObject({ out: "a\n1\n" });
    const refused = await sagong(["get", "a", "--stream", "--auth-jwt-token=x"]);
    expect(refused).toEqual({ code: 1, out: "", err: "Error: etcdserver: invalid auth token\n" });
  });

  it("endpoint commands query each endpoint separately, and name the endpoints that fail", async () => {
    const gone = `127.0.0.1:${await freePort()}`;
    const env = { ETCDCTL_ENDPOINTS: `${gone},${endpoint}` };
    const flags = ["--command-timeout", "2s"];
    const status = await sagong(["status", ...flags], { env });
    expect(status).toMatchObject({ code: 1, out: expect.stringContaining(`${endpoint}, `) });
    expect(status.err).toMatch(`Failed to get the status of endpoint ${gone} (`);
    const health = await sagong(["endpoint", "health", ...flags], { env });
    expect(health.code).toBe(1);
    expect(health.out).toMatch(`${endpoint} is healthy: successfully committed proposal: took = `);
    expect(health.err).toMatch(/^\S+ is unhealthy: .+\nError: unhealthy cluster\n$/);
    const all = await sagong(["endpoint", "hashkv", "--cluster", ...flags], { env });
    expect(all.out).toMatch(new RegExp(`^http://${endpoint}, \\d+, \\d+\n$`));
  });

  it("lock runs a command while it holds the lock, and returns its exit code", async () => {
    const holder = start(["lock", "deploy"]);
    await holder.wrote("deploy/");
    const script = 'echo "$ETCD_LOCK_KEY" && exit 3';
    const waiting = start(["lock", "deploy", "--", "sh", "-c", script]);
    const queued = ["get", "deploy/", "--prefix", "--keys-only"];
    await expect.poll(async () => (await sagong(queued)).out.split("\n\n")).toHaveLength(3);
    holder.stop();
    expect(await holder.outcome).toMatchObject({ code: 0, err: "" });
    const { code, out, err } = await waiting.outcome;
    expect({ code, err }).toEqual({ code: 3, err: "Error: exit status 3\n" });
    expect(out).toMatch(/^deploy\/[0-9a-f]+\n$/);
    expect((await sagong(["get", "deploy/", "--prefix"])).out).toBe("");
  });

  it("elect holds leadership until it is stopped, and notifies observers", async () => {
    const first = start(["elect", "boss", "one"]);
    await first.wrote("\none\n");
    const listener = start(["elect", "boss", "--listen"]);
    await listener.wrote("\none\n");
    const second = start(["elect", "boss", "two"]);
    first.stop();
    await second.wrote("\ntwo\n");
    await listener.wrote("\ntwo\n");
    for (const running of [second, listener]) running.stop();
    const outcomes = await Promise.all([first, second, listener].map(({ outcome }) => outcome));
    expect(outcomes.map(({ code, err }) => ({ code, err }))).toEqual(
      Array.from({ length: 3 }, () => ({ code: 0, err: "" })),
    );
  });

  it("make-mirror copies keys to another prefix, and then mirrors every change", async () => {
    await sagong(["put", "from/1", "a"]);
    const flags = ["--prefix", "from/", "--dest-prefix", "to/"];
    const running = start(["make-mirror", ...flags, endpoint]);
    const readCopiedKeys = async (): Promise<string> =>
      (await sagong(["get", "to/", "--prefix"])).out;
    await expect.poll(readCopiedKeys).toBe("to/1\na\n");
    await sagong(["txn"], { input: "\nput from/2 b\ndel from/1\n\n\n" });
    await expect.poll(readCopiedKeys).toBe("to/2\nb\n");
    running.stop();
    expect(await running.outcome).toEqual({ code: 0, out: "", err: "" });
  });

  it("reads passwords without echo, and asks twice for a new password", async () => {
    const terminal = { setRaw: () => {}, onSize: () => {} };
    const add = await sagong(["user", "add", "zoe"], { input: "secret\rsecrex\x7ft\r", terminal });
    expect(add).toMatchObject({ code: 0, out: "User zoe created\n" });
    expect(add.err).not.toContain("secret");
    const slip = await sagong(["user", "add", "zoe"], { input: "one\rtwo\r", terminal });
    expect(slip).toMatchObject({ code: 128 });
    expect(slip.err).toContain("Error: given passwords are different\n");
    expect(await sagong(["user", "delete", "zoe"])).toMatchObject({ out: "User zoe deleted\n" });
  });

  it("check refuses to write if keys already exist", async () => {
    const refused = await sagong(["check", "perf", "--prefix", "fo"]);
    expect(refused).toMatchObject({ code: 3, out: "" });
    expect(refused.err).toContain('prefix "fo" has keys');
    expect((await sagong(["get", "foo"])).out).toBe("foo\nbar\n");
  });
});

describe("sagong kv command line", () => {
  it.each([
    [["bogus"], 1, 'unknown command "bogus" for "sagong kv"'],
    [["lease", "bogus"], 1, 'unknown command "bogus" for "sagong kv lease"'],
    [["get", "a", "b", "c"], 128, "get command needs one argument as key"],
    [["--user", "root", "get", "a"], 128, "failed to ask password: standard input is no terminal"],
    [["--endpoints", "unix://x", "get", "a"], 128, '--endpoints has "unix://x", expected host'],
    [["--cert", "x", "get", "a"], 128, '--cert is "x" and --key is "", expected both or neither'],
    [["--cacert", "/none", "get", "a"], 1, "cannot read --cacert: ENOENT"],
    [["--max-recv-bytes=-1", "get", "a"], 128, "--max-recv-bytes is -1, expected 0 or more"],
    [["--endpoints=,", "get", "a"], 2, '--endpoints is ",", expected at least one'],
    [["--cacert=", "get", "a"], 128, "empty string is passed to --cacert option"],
    [["watch", "a", "--"], 128, "found separator --, but no commands"],
    [["snapshot", "save", "/dev/null/a.db"], 5, "ENOTDIR"],
    [["make-mirror", "a:b:1"], 128, '<endpoint> has "a:b:1", expected host:port'],
  ])("rejects %j with a one-sentence error", async (args, code, sentence) => {
    const outcome = await sagong(args);
    expect(outcome).toMatchObject({ code, out: "" });
    expect(outcome.err).toMatch(/^Error: [^\n]+\n$/);
    expect(outcome.err).toContain(sentence);
  });

  it("help shows the same as --help", async () => {
    const { code, out, err } = await sagong(["help", "lock"]);
    expect({ code, err }).toEqual({ code: 0, err: "" });
    expect(out).toBe((await sagong(["lock", "--help"])).out);
  });

  it.each([
    [[]],
    [["get"]],
    [["put"]],
    [["del"]],
    [["txn"]],
    [["watch"]],
    [["compaction"]],
    [["lease"]],
    [["lease", "grant"]],
    [["lease", "keep-alive"]],
    [["status"]],
    [["endpoint", "health"]],
    [["member", "list"]],
    [["alarm"]],
    [["lock"]],
    [["user", "add"]],
    [["role", "grant-permission"]],
    [["make-mirror"]],
    [["check", "perf"]],
  ])("%j --help shows flags and examples", async (command) => {
    const { code, out } = await sagong([...command, "--help"]);
    expect(code).toBe(0);
    expect(out).toContain(["Usage: sagong kv", ...command].join(" "));
    expect(out).toMatch(/^Examples?:\n {2}sagong kv /m);
  });
});
