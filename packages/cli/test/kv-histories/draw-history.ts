/**
 * Draws a history of etcdctl's commands from a seed, with the spellings of flags that etcdctl
 * accepts. A command has at most one mistake in its arguments, because two programs may check them
 * in different orders. Pure.
 */
import { randomBelow, type Random, seededRandom } from "@sagong/base";

export interface History {
  /** Keys and values that are put first, as byte strings. Every third gets the first of `LEASES`. */
  readonly pairs: readonly (readonly [string, string])[];
  /** With "open" and "enforced", the user alice and the role reader exist. */
  readonly users: "none" | "open" | "enforced";
  readonly steps: readonly Step[];
}

export interface Step {
  /** The command's name, such as `lease grant`. */
  readonly name: string;
  readonly format: string;
  /** `{endpoint}` stands for the store, and `{+2}` for the history's second revision. */
  readonly args: readonly string[];
  readonly env: Readonly<Record<string, string>>;
  /** Standard input, as a byte string. */
  readonly input: string;
  readonly holdsInput: boolean;
}

/** These leases exist at the start. The second id is too large for a JavaScript number. */
export const LEASES = ["1a", "7fffffffffffff01"] as const;
export const PASSWORDS = ["secret", "a:b", "pà,ß", "--hex"] as const;
/** The history's last write before its commands. It ends each watch, which includes it. */
export const LAST_KEY = "a/b";

// In UTF-8, "à" and "Å" end with bytes that are white space in Latin-1.
const TEXTS = [
  "a",
  "a/",
  "a/b",
  "b",
  "à",
  "Åb",
  "a b",
  "a,b=c",
  "-k",
  '<"&\\>',
  "\x1b\n\x7f",
  "😀\u2028",
];
const BYTES = [
  ...TEXTS.map(byteString),
  "\0",
  "a\xff",
  "\xff\xff",
  "\xa0\x85",
  "\xef\xbb\xbfa\r\n",
];
const FORMATS = ["simple", "simple", "simple", "json", "json", "fields", "fields", "protobuf"];
const USERS = ["alice", "alice", "bob", "zoë <&>"];
const ROLES = ["reader", "reader", "writer", "rôle 1"];
/** The command of a watch. It fails, and so ends the watch. */
const REPORT = ["sh", "-c", "env | grep ^ETCD_WATCH_ | sort; exit 1"];

/** A flag's name and value. */
type Flag = readonly [string, string | boolean];

interface Draft {
  readonly name: string;
  readonly operands?: readonly string[];
  readonly flags?: readonly Flag[];
  readonly input?: string;
  /** The command that a watch runs. */
  readonly program?: readonly string[];
}

/** `minor` is the release of etcdctl, such as 7. The history uses only what that release has. */
export function drawHistory(seed: number, minor: number): History {
  const draw = new Draw(seededRandom(seed), minor);
  const users = draw.pick(["none", "none", "none", "open", "enforced"] as const);
  const pairs = draw.list(3, 10, () => [draw.pick(BYTES), draw.pick([...BYTES, ""])] as const);
  const drafts = users === "none" ? KEY_COMMANDS : [...KEY_COMMANDS, ...USER_COMMANDS];
  const steps = draw.list(3, 6, () => spell(draw, draw.pick(drafts)(draw), users));
  // A watch comes before the commands that could delete or compact its events.
  const watches = draw.oneIn(4) ? [spell(draw, watch(draw), users)] : [];
  return { pairs: [...pairs, [LAST_KEY, "last"]], users, steps: [...watches, ...steps] };
}

class Draw {
  readonly minor: number;
  readonly #random: Random;

  constructor(random: Random, minor: number) {
    this.#random = random;
    this.minor = minor;
  }

  oneIn(count: number): boolean {
    return randomBelow(this.#random, count) === 0;
  }

  pick<T>(choices: readonly T[]): T {
    return choices[randomBelow(this.#random, choices.length)] as T;
  }

  list<T>(least: number, most: number, make: () => T): T[] {
    return Array.from({ length: least + randomBelow(this.#random, most - least + 1) }, make);
  }

  /** With a chance of one in `count`, the flag with one of the values. It may be given twice. */
  flag(
    count: number,
    name: string,
    values: readonly (string | boolean)[] = [true, true, false],
  ): Flag[] {
    return this.oneIn(count)
      ? this.list(1, this.oneIn(4) ? 2 : 1, () => [name, this.pick(values)])
      : [];
  }
}

const KEY_COMMANDS = [
  put,
  put,
  get,
  get,
  get,
  del,
  txn,
  txn,
  lease,
  lease,
  compaction,
  cluster,
  cluster,
  mistake,
];
const USER_COMMANDS = Array.from({ length: 8 }, () => [user, role]).flat();
const REVISIONS = ["0", "-1", "{+1}", "{+2}", "{+4}", "{+7}", "{+99}"];

function put(draw: Draw, words: readonly string[] = TEXTS): Draft {
  const key = draw.pick(words);
  const flags = [
    ...draw.flag(2, "prev-kv"),
    ...draw.flag(4, "lease", [...LEASES, "0", "1A", "99"]),
    ...draw.flag(8, "ignore-lease"),
  ];
  if (draw.oneIn(8))
    return { name: "put", operands: [key], flags: [...flags, ["ignore-value", true]] };
  if (words === TEXTS && draw.oneIn(3))
    return {
      name: "put",
      operands: [key],
      flags,
      input: draw.list(0, 3, () => draw.pick(BYTES)).join(""),
    };
  return { name: "put", operands: [key, draw.pick([...words, ""])], flags };
}

function range(draw: Draw, words: readonly string[]): Required<Pick<Draft, "operands" | "flags">> {
  const key = draw.pick([...words, "", "", "a"]);
  const kind = draw.pick(["key", "end", "prefix", "prefix", "from-key"]);
  if (kind === "end") return { operands: [key, draw.pick([...words, ""])], flags: [] };
  return { operands: [key], flags: kind === "key" ? [] : [[kind, true]] };
}

function get(draw: Draw, words: readonly string[] = TEXTS): Draft {
  const { operands, flags } = range(draw, words);
  const bounds = ["min-create-rev", "max-create-rev", "min-mod-rev", "max-mod-rev"];
  return {
    name: "get",
    operands,
    flags: [
      ...flags,
      ...draw.flag(3, "limit", ["0", "1", "2", "+3", "-1", "0x2", "010", "0b1_1"]),
      ...draw.flag(4, "rev", REVISIONS),
      ...draw.flag(4, "order", ["ASCEND", "descend", ""]),
      ...draw.flag(4, "sort-by", ["create", "KEY", "Modify", "value", "version"]),
      ...draw.flag(8, "consistency", ["l", "s"]),
      ...draw.flag(
        3,
        draw.pick(["keys-only", "print-value-only", "count-only"].slice(0, draw.minor < 5 ? 2 : 3)),
      ),
      ...(draw.minor < 6 ? [] : bounds.flatMap((name) => draw.flag(6, name, REVISIONS))),
      ...(draw.minor < 7 ? [] : draw.flag(4, "stream")),
    ],
  };
}

function del(draw: Draw, words: readonly string[] = TEXTS): Draft {
  const { operands, flags } = range(draw, words);
  // Without the flag, etcdctl waits for two seconds.
  const confirmation: Flag[] = operands.length > 1 && draw.minor >= 6 ? [["range", true]] : [];
  return { name: "del", operands, flags: [...flags, ...confirmation, ...draw.flag(2, "prev-kv")] };
}

function txn(draw: Draw): Draft {
  const compare = (): string => {
    const target = draw.pick(["ver", "version", "c", "create", "m", "mod", "val", "value"]);
    const value = draw.pick(target.startsWith("val") ? BYTES : ["0", "1", "{+2}", "{+5}"]);
    return `${target}(${goQuote(draw.pick(BYTES))}) ${draw.pick(["=", "!=", "<", ">"])} ${goQuote(value)}`;
  };
  const request = (): string => {
    const { name, operands = [], flags = [] } = draw.pick([put, get, del])(draw, BYTES);
    const words = arrange(draw, operands, flags).map((word) => {
      // etcdctl would drop Unicode's white space at the end of a line.
      if (
        /^[!#-&(-~\x80-\xff]+$/.test(word) &&
        !word.endsWith(byteString("\u2028")) &&
        !draw.oneIn(3)
      )
        return word;
      // etcdctl 3.4 damages words in single quotes.
      return /^[ -&(-~]*$/.test(word) && draw.minor > 6 && draw.oneIn(2)
        ? `'${word}'`
        : goQuote(word);
    });
    return [name, ...words].join(draw.pick([" ", " ", " \t "]));
  };
  const lines = [compare, request, request].flatMap((line) => [...draw.list(0, 2, line), ""]);
  if (draw.oneIn(12)) lines.pop();
  const end = draw.pick(["\n", "\n", "\r\n", " \n"]);
  return {
    name: "txn",
    flags: draw.flag(5, "interactive"),
    input: lines.map((line) => line + end).join(""),
  };
}

function watch(draw: Draw): Draft {
  const [operands, prefix] = draw.pick<[string[], boolean]>([
    [[LAST_KEY], false],
    [["a", "c"], false],
    [["a"], true],
    [[""], true],
  ]);
  // The revision 1 is compacted.
  const rev = draw.pick(["{+1}", "{+2}", "{+3}", "1"]);
  const flags: Flag[] = [["prefix", prefix], ["rev", rev], ...draw.flag(2, "prev-kv")];
  if (rev === "1" || !draw.oneIn(4)) return { name: "watch", operands, flags, program: REPORT };
  const words = [...arrange(draw, operands, flags), "--", ...REPORT].map(goQuote);
  return { name: "watch", flags: [["interactive", true]], input: `watch ${words.join(" ")}\n` };
}

function lease(draw: Draw): Draft {
  const operands = [draw.pick([...LEASES, LEASES[0], "001A", "99", "-5"])];
  return draw.pick<Draft>([
    { name: "lease grant", operands: [draw.pick(["600", "+0600", "9000000001"])] },
    { name: "lease list" },
    { name: "lease revoke", operands },
    { name: "lease timetolive", operands, flags: draw.flag(1, "keys") },
    { name: "lease keep-alive", operands, flags: [["once", true]] },
    { name: "lease keep-alive", operands: ["99"] },
  ]);
}

function compaction(draw: Draw): Draft {
  return { name: "compaction", operands: [draw.pick(REVISIONS)], flags: draw.flag(2, "physical") };
}

function cluster(draw: Draw): Draft {
  const flags = draw.flag(3, "cluster");
  return draw.pick<Draft>([
    { name: "endpoint status", flags },
    { name: "endpoint health", flags },
    { name: "endpoint hashkv", flags: [...flags, ...draw.flag(2, "rev", ["0", "{+2}", "{+99}"])] },
    { name: "member list", flags: draw.minor < 6 ? [] : draw.flag(3, "consistency", ["l", "s"]) },
    { name: draw.pick(["member list", "alarm list", ...(draw.minor < 5 ? [] : ["auth status"])]) },
  ]);
}

function user(draw: Draw): Draft {
  const name = draw.pick(USERS);
  const password = draw.pick(PASSWORDS);
  const typed = {
    flags: [["interactive", false]],
    input: byteString(password) + draw.pick(["", "\n", "\r\n", " more\n"]),
  } as const;
  return draw.pick<Draft>([
    { name: "user add", operands: [`${name}:${password}`] },
    { name: "user add", operands: [name], flags: [["new-user-password", password]] },
    { name: "user add", operands: [name], flags: [["no-password", true]] },
    { name: draw.pick(["user add", "user passwd"]), operands: [name], ...typed },
    {
      name: draw.pick(["user grant-role", "user revoke-role"]),
      operands: [name, draw.pick(ROLES)],
    },
    { name: "user get", operands: [name], flags: draw.flag(2, "detail") },
    draw.oneIn(2) ? { name: "user delete", operands: [name] } : { name: "user list" },
  ]);
}

function role(draw: Draw): Draft {
  const name = draw.pick(ROLES);
  const { operands, flags } = range(draw, TEXTS);
  const type = draw.pick(["read", "write", "readwrite", "READ"]);
  const grant = { name: "role grant-permission", operands: [name, type, ...operands], flags };
  return draw.pick<Draft>([
    grant,
    grant,
    { name: "role revoke-permission", operands: [name, ...operands], flags },
    { name: "role get", operands: [draw.pick([name, name, "root"])] },
    { name: draw.pick(["role add", "role add", "role delete"]), operands: [name] },
    { name: "role list" },
  ]);
}

function mistake(draw: Draw): Draft {
  const [name = "", ...rest] = draw.pick(MISTAKES).split("|");
  const flags = rest
    .filter((word) => word.includes("="))
    .map((word) => word.split("=") as [string, string]);
  return { name, operands: rest.filter((word) => !word.includes("=")), flags };
}

const MISTAKES = [
  "get|a|limit=1.5",
  "get|a|rev=",
  "get|a|rev=08",
  "get|a|sort-by=size",
  "get|a|consistency=x",
  "get|a|nothing=1",
  "del|a|b|c",
  "put|a|b|lease=0x1a",
  "put|a|b|lease=8000000000000000",
  "put||b",
  "compaction|1e3",
  "lease grant|1m",
  "lease revoke|1a|1b",
  "lease timetolive",
  "watch",
  "role grant-permission|reader|all|a",
  "user get",
];

/** Adds global flags, and chooses the spelling and the place of each flag. */
function spell(draw: Draw, draft: Draft, users: History["users"]): Step {
  const { name, operands = [], flags = [], input = "", program } = draft;
  const format = draw.oneIn(/^(?:endpoint|member)/.test(name) ? 4 : 40)
    ? "table"
    : draw.pick(FORMATS);
  const globals: Flag[][] = [
    endpointFlags(draw, name),
    [...draw.flag(8, "write-out", FORMATS), ["write-out", format]],
    draw.minor < 6 && format !== "simple" ? [] : draw.flag(5, "hex"),
    ...(users === "none" ? [] : loginFlags(draw, name)),
  ];
  const env: Record<string, string> = {};
  const before: Flag[] = [];
  const after = [...flags];
  for (const group of globals) {
    const [only, other] = group;
    if (only && !other && draw.oneIn(4))
      env[`ETCDCTL_${only[0].toUpperCase().replace("-", "_")}`] = String(only[1]);
    else (draw.oneIn(3) ? before : after).push(...group);
  }
  const words = [
    ...arrange(draw, [], before),
    ...name.split(" "),
    ...arrange(draw, operands, after),
  ];
  const args = program ? [...words, "--", ...program] : words;
  return { name, format, args, env, input, holdsInput: name === "watch" };
}

function endpointFlags(draw: Draw, name: string): Flag[] {
  const lists = ["{endpoint}", "http://{endpoint}", "{endpoint},http://{endpoint}"];
  // etcdctl's commands for each endpoint wait in vain for an empty one, or one with a space.
  const sloppy = name.startsWith("endpoint") ? [] : ["{endpoint},", "{endpoint}, {endpoint}"];
  return draw.list(1, draw.oneIn(3) ? 2 : 1, () => ["endpoints", draw.pick([...lists, ...sloppy])]);
}

function loginFlags(draw: Draw, name: string): Flag[][] {
  // Only root may see each watched key. Others would wait for an event.
  const login =
    name === "watch" ? "root" : draw.pick(["root", "root", "root", "root", "alice", ""]);
  const password = draw.oneIn(10) ? draw.pick(PASSWORDS) : PASSWORDS[0];
  if (login === "") return [];
  return draw.oneIn(2)
    ? [[["user", `${login}:${password}`]]]
    : [[["user", login]], [["password", password]]];
}

/** Puts the operands somewhere between the flags. Flags keep their order. */
function arrange(draw: Draw, operands: readonly string[], flags: readonly Flag[]): string[] {
  const spelled = flags.map(([name, value]) => {
    if (value === false) return [`--${name}=${draw.pick(["false", "0", "F"])}`];
    if (value === true) return [`--${name}${draw.pick(["", "", "", "=true", "=1"])}`];
    const short = name === "write-out" ? [["-w", value], [`-w${value}`], [`-w=${value}`]] : [];
    return draw.pick([[`--${name}=${value}`], [`--${name}`, value], ...short]);
  });
  if (operands.some((word) => word.startsWith("-"))) return [...spelled.flat(), "--", ...operands];
  return spelled
    .toSpliced(draw.pick([0, ...spelled.keys(), spelled.length]), 0, [...operands])
    .flat();
}

function goQuote(bytes: string): string {
  const escape = (byte: string): string => `\\x${Buffer.from(byte, "latin1").toHex()}`;
  return `"${bytes.replaceAll(/[^ !#-[\]-~]/g, escape)}"`;
}

function byteString(text: string): string {
  return Buffer.from(text).toString("latin1");
}
