/**
 * Runs the same commands with `sagong kv` and with the real etcdctl, against a Sagong member and
 * against etcd. Both must print the same bytes and return the same exit code. The tables also
 * compare standard error. `npm run verify -- compare-etcdctl` runs more of the generated histories.
 */
import { spawnSync } from "node:child_process";
import { isDeepStrictEqual } from "node:util";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { HistoryComparer, minorReleaseOf } from "./kv-histories/compare-history.ts";
import { comparableOutput } from "./kv-histories/kept-differences.ts";
import {
  type Outcome,
  runEtcdctl,
  start,
  startEtcd,
  startMember,
  type TestStore,
} from "./kv-stores.ts";

interface ComparisonCase {
  /**
   * A command that changes data. It first runs with etcdctl, is then undone, and runs again with
   * `sagong kv`.
   */
  readonly write?: string;
  readonly undo?: string;
  /** Commands that run with both programs at the same time, so that even numbers in their output must be equal. */
  readonly reads: readonly string[];
}

/** Invalid commands, which do not contact a store. */
const REFUSED: readonly string[] = [
  "get foo --order=no",
  "get",
  "get foo -w table",
  "put foo",
  "get foo foo3 --prefix",
  "txn foo",
  "lease grant x",
  "member add",
  "member add x",
  "member add x http://127.0.0.1:1",
  "member remove zz",
  "move-leader",
  "alarm list x",
  "compaction",
  "lock",
  "elect",
  "elect boss me -l",
  "make-mirror",
  "check perf --load=huge",
  "watch",
  "user add",
  "user add :x",
  "user passwd",
  "role grant-permission reader fly /a",
  "role grant-permission reader read /a /b --prefix",
  "role grant-permission reader read /a --from-key --prefix",
  "auth disable x",
  'txn << value("foo" = "bar"|',
];

/** Words are separated by spaces. Standard input follows ` << `, with `|` for newlines. */
const TABLE: Readonly<Record<string, readonly ComparisonCase[]>> = {
  keys: [
    {
      write: "put foo bar",
      reads: [
        "get foo",
        "get foo -w json",
        "get foo -w fields",
        "get foo -w protobuf",
        "get foo --hex",
        "get foo --print-value-only",
        "get foo --rev 999999",
      ],
    },
    { write: "put foo x --prev-kv", undo: "put foo bar", reads: [] },
    {
      write: "put foo <b&c> --prev-kv -w json",
      undo: "put foo x",
      reads: ["get f --prefix -w json"],
    },
    {
      write: "put foo2 2 --prev-kv -w fields",
      undo: "del foo2",
      reads: [
        "get foo --prefix --keys-only --limit 1 -w json",
        "get foo --prefix --order descend --sort-by modify",
        "get f --from-key",
      ],
    },
    { write: "del foo2 --prev-kv", undo: "put foo2 2", reads: [] },
    { write: "put foo2 3", reads: [] },
    { write: "del foo2 --prefix -w json", undo: "put foo2 2", reads: [] },
    {
      write: 'txn << value("foo") = "<b&c>"|ver("foo") > "0"||put t "b\\tc"|get t|del t||get foo||',
      reads: [
        'txn -i << mod("foo") = "0"||get foo||get none|get foo||',
        "txn -w json << ||get foo||||",
      ],
    },
  ],
  leases: [
    {
      write: "lease grant 1000",
      reads: [
        "lease list",
        "lease list -w json",
        "lease revoke 1234",
        "lease timetolive 1234",
        "lease timetolive 1234 -w json",
        "lease keep-alive --once 1234",
      ],
    },
  ],
  members: [
    {
      reads: [
        "endpoint status",
        "endpoint status -w json",
        "endpoint status -w fields",
        "endpoint status -w table",
        "endpoint hashkv",
        "endpoint hashkv -w json",
        "member list",
        "member list -w json",
        "member list -w fields",
        "member list -w table",
      ],
    },
    {
      write: "member add new --peer-urls=http://127.0.0.1:{port} --learner",
      undo: "member remove {learner}",
      reads: ["member list -w table"],
    },
    {
      write: "member update {voter} --peer-urls=http://127.0.0.1:{port}",
      reads: ["member promote {learner}"],
    },
    // One command after the other: etcd loses a membership change that arrives during another one.
    ...[
      "member remove 1234",
      "member update 1234 --peer-urls=http://127.0.0.1:1",
      "member promote 1234",
      "move-leader 1234",
      "alarm list",
      "alarm disarm",
      "compact 999999",
      "endpoint health -w json",
      "defrag",
      "lock held true",
    ].map((write) => ({ write, reads: [] })),
  ],
  users: [
    {
      write: "user add alice:wonder",
      undo: "user delete alice",
      reads: [
        "user add alice:wonder",
        "user list",
        "user list -w json",
        "user get alice",
        "user get alice -w json",
        "user get alice -w protobuf",
        "user get nobody",
        "user grant-role alice nothing",
      ],
    },
    { write: "user add bob --no-password -w json", undo: "user delete bob", reads: [] },
    { write: "user add carol --interactive=false << pass|", undo: "user delete carol", reads: [] },
    { write: "user passwd carol --interactive=false << other|", reads: [] },
    { write: "user delete carol", undo: "user add carol:x", reads: [] },
  ],
  roles: [
    { write: "role add reader", undo: "role delete reader", reads: ["role add reader"] },
    {
      write: "role grant-permission reader read /a/ --prefix",
      undo: "role revoke-permission reader /a/ --prefix",
      reads: ["role get reader"],
    },
    { write: "role grant-permission reader readwrite /b /c -w fields", reads: [] },
    { write: "role grant-permission reader write /d", reads: [] },
    {
      write: "role grant-permission reader write /e --from-key",
      undo: "role revoke-permission reader /e --from-key",
      reads: [
        "role get reader",
        "role get reader -w fields",
        "role list",
        "role list -w json",
        "role list -w fields",
        "role get nothing",
      ],
    },
    {
      write: "role revoke-permission reader /e --from-key",
      undo: "role grant-permission reader write /e --from-key",
      reads: ["role revoke-permission reader /z"],
    },
    {
      write: "role revoke-permission reader /b /c",
      undo: "role grant-permission reader readwrite /b /c",
      reads: [],
    },
    {
      write: "user grant-role alice reader",
      undo: "user revoke-role alice reader",
      reads: ["user get alice", "user get alice --detail"],
    },
    {
      write: "user revoke-role alice reader",
      undo: "user grant-role alice reader",
      reads: ["auth enable"],
    },
    { write: "role delete reader", undo: "role add reader", reads: [] },
  ],
  rights: [
    { write: "user add root:secret", undo: "user delete root", reads: [] },
    {
      write: "auth enable",
      undo: "auth disable --user=root:secret",
      reads: [
        "get foo",
        "get foo --user=root:secret",
        "get foo --user=root --password=secret",
        "get foo --user=root:wrong",
        "get foo --user=alice:wonder",
        "user list --user=alice:wonder",
      ],
    },
    { write: "auth disable --user=root:secret", undo: "auth enable", reads: ["get foo"] },
  ],
};

const isInstalled = [
  ["etcdctl", "version"],
  ["etcd", "--version"],
].every(([program = "", word = ""]) => spawnSync(program, [word]).status === 0);
const minor = isInstalled ? await minorReleaseOf("etcdctl") : 0;
const HISTORIES = 30;
const inCi = process.env["CI"] === "true";

describe.skipIf(!isInstalled && !inCi)(
  "compared with etcdctl (skipped: needs etcd and etcdctl)",
  () => {
    const stores: TestStore[] = [];

    beforeAll(async () => {
      stores.push(...(await Promise.all([startMember(), startEtcd()])));
    }, 30_000);
    afterAll(() => Promise.all(stores.map((store) => store.close())));

    it("rejects the same arguments with the same errors", async () => {
      const typist = new CommandComparer(stores[0]?.endpoint ?? "");
      expect(await typist.differences({ reads: REFUSED })).toEqual([]);
    });

    it("stores and prints the same in generated histories", async () => {
      await using comparer = await HistoryComparer.start("etcdctl");
      const first = Number(process.env["TEST_SEED"] ?? 1) * HISTORIES;
      for (let seed = first; seed < first + HISTORIES; seed++)
        expect(await comparer.compare(seed)).toBeUndefined();
    }, 180_000);

    it.each(Object.entries(TABLE))(
      "prints the same output for %s, against either store",
      async (_, rows) => {
        const found = await Promise.all(
          stores.map(async ({ endpoint }) => {
            const typist = new CommandComparer(endpoint);
            const differences: Pair[] = [];
            for (const row of rows) differences.push(...(await typist.differences(row)));
            return differences;
          }),
        );
        expect(found.flat()).toEqual([]);
      },
    );
  },
);

type CommandOutcome = Outcome & { readonly line: string };
type Pair = readonly [ours: CommandOutcome, theirs: CommandOutcome];

class CommandComparer {
  readonly #environment: Readonly<Record<string, string>>;
  #ports = 0;

  constructor(endpoint: string) {
    this.#environment = {
      ETCDCTL_API: "3",
      ETCDCTL_ENDPOINTS: endpoint,
      // Logins take long on a busy machine.
      ETCDCTL_DIAL_TIMEOUT: "20s",
      ETCDCTL_COMMAND_TIMEOUT: "20s",
    };
  }

  /** Returns the outputs that differ, as pairs: first `sagong kv`, then etcdctl. */
  async differences({ write, undo, reads }: ComparisonCase): Promise<readonly Pair[]> {
    const pairs = write === undefined ? [] : [await this.#compareWrite(write, undo)];
    pairs.push(...(await Promise.all(reads.map((line) => this.#compareRead(line)))));
    return pairs.filter(([ours, theirs]) => !isDeepStrictEqual(ours, theirs));
  }

  async #compareWrite(line: string, undo: string | undefined): Promise<Pair> {
    const theirs = await this.#etcdctl(line);
    const undone = undo === undefined ? undefined : await this.#sagong(undo);
    if (undone && undone.code !== 0) throw new Error(`${undo} failed: ${undone.err}`);
    const ours = await this.#sagong(line);
    return [
      { line, ...withoutNumbers(line, ours) },
      { line, ...withoutNumbers(line, theirs) },
    ];
  }

  /** Repeats the command if the outputs differ, because a store sometimes writes by itself. */
  async #compareRead(line: string, attemptsLeft = 2): Promise<Pair> {
    const [ours, theirs] = await Promise.all([this.#sagong(line), this.#etcdctl(line)]);
    const pair: Pair = [
      { line, ...normalizeOutcome(line, ours) },
      { line, ...normalizeOutcome(line, theirs) },
    ];
    if (isDeepStrictEqual(...pair) || attemptsLeft === 0) return pair;
    return await this.#compareRead(line, attemptsLeft - 1);
  }

  async #sagong(line: string): Promise<Outcome> {
    const { args, input } = await this.#parse(line);
    return await start(args, { input, env: this.#environment }).outcome;
  }

  async #etcdctl(line: string): Promise<Outcome> {
    const { args, input } = await this.#parse(line);
    return await runEtcdctl("etcdctl", args, { input, env: this.#environment });
  }

  async #parse(line: string): Promise<CommandInput> {
    const [words = "", input = ""] = line.split(" << ");
    let members = "";
    if (/\{(?:learner|voter)\}/.test(words)) ({ out: members } = await this.#sagong("member list"));
    const idOf = (isLearner: boolean): string =>
      new RegExp(`^\\w+(?=.*, ${isLearner}$)`, "m").exec(members)?.[0] ?? "";
    // etcd computes a member id from the address and the time in seconds. A new member with the
    // same address in the same second would get the removed member's id.
    const port = words.includes("{port}") ? String(++this.#ports) : "";
    return {
      args: words
        .replace("{learner}", idOf(true))
        .replace("{voter}", idOf(false))
        .replace("{port}", port)
        .split(" "),
      input: input.replaceAll("|", "\n"),
    };
  }
}

interface CommandInput {
  readonly args: readonly string[];
  readonly input: string;
}

/** Removes etcdctl's log lines, and what differs between two runs or on purpose. */
function normalizeOutcome(line: string, { code, out, err }: Outcome): Outcome {
  return {
    code,
    out: comparableOutput(out, line, minor),
    err: err.replaceAll(/^\{"level":.*\n/gm, "").replaceAll(/^Run 'etcdctl .*\n/gm, ""),
  };
}

/** Also removes numbers that differ between two writes: revisions and ids of new objects. */
function withoutNumbers(line: string, outcome: Outcome): Outcome {
  const { code, out, err } = normalizeOutcome(line, outcome);
  return {
    code,
    out: out
      .replaceAll(/((?:"|_)revision":|Revision" : |"version":|Version" : )\d+/g, "$1N")
      .replaceAll(/ *\b[0-9a-f]{13,16}\b/g, " ID")
      .replace(/(?<=CLUSTER=")[^"]+/, (list) => list.split(",").toSorted().join(","))
      .replaceAll(/(?<=127\.0\.0\.1:)\d\b/g, "PORT"),
    err,
  };
}
