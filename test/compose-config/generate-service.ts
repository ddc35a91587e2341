/** Generates the fields of a service as YAML, in short and long forms. Pure. */
import type { Dice } from "../fuzz/dice.ts";
import { commandLine, NAMES, randomlyQuote, template } from "./generate-values.ts";

/** `others` are the services that this one may depend on. */
type FieldMaker = (dice: Dice, others: readonly string[]) => string;

/** Lines of the form `key: value`. Each value is in YAML's flow style. */
export function serviceFields(dice: Dice, others: readonly string[]): readonly string[] {
  const keys = new Set(dice.list(0, 7, () => dice.pick(KEYS)));
  return [...keys].map((key) => {
    if (dice.oneIn(14)) return `${key}: !reset ${dice.pick(["null", "[]", "{}"])}`;
    const value = FIELDS[key]?.(dice, others) ?? "";
    // Compose ignores tags inside a value with `!override`.
    const isOverride = /^[[{"']/.test(value) && !value.includes("!") && dice.oneIn(10);
    return `${key}: ${isOverride ? "!override " : ""}${value}`;
  });
}

function randomSubset<T>(dice: Dice, items: readonly T[]): readonly T[] {
  return items.length === 0 ? [] : [...new Set(dice.list(1, 3, () => dice.pick(items)))];
}

const list = (items: readonly string[]): string => `[${items.join(", ")}]`;
const map = (members: readonly string[]): string => `{${members.join(", ")}}`;

/**
 * Generator factories: for a list with some of the items, for one of the values, and for a map with
 * some of the members.
 */
const listOf =
  (...items: readonly string[]): FieldMaker =>
  (dice) =>
    list(randomSubset(dice, items));
const oneOf =
  (...values: readonly string[]): FieldMaker =>
  (dice) =>
    dice.pick(values);
const mapOf =
  (...members: readonly string[]): FieldMaker =>
  (dice) => {
    const byKey = new Map(
      randomSubset(dice, members).map((member) => [member.split(":", 1)[0], member]),
    );
    return map([...byKey.values()]);
  };
const either =
  (...makers: readonly FieldMaker[]): FieldMaker =>
  (dice, others) =>
    dice.pick(makers)(dice, others);

/**
 * Picks some of the groups, and lists one item from each. The items of a group have the same
 * target.
 */
function mountsOf(...groups: readonly (readonly string[])[]): FieldMaker {
  return (dice) => list(randomSubset(dice, groups).map((group) => dice.pick(group)));
}

function randomPairs(dice: Dice): string {
  const names = randomSubset(dice, NAMES);
  if (dice.oneIn(2))
    return list(
      names.map((name) => randomlyQuote(dice, dice.oneIn(5) ? name : `${name}=${template(dice)}`)),
    );
  const unquoted = [
    "1",
    "-5",
    "0.5",
    "true",
    "True",
    "FALSE",
    "yes",
    "22:22",
    "null",
    "~",
    "!reset null",
  ];
  const value = (): string => {
    if (dice.oneIn(60)) return dice.pick(["1.10", "0755", "1e3", "0x1F", "1_000", "2026-01-01"]);
    return dice.oneIn(3) ? dice.pick(unquoted) : randomlyQuote(dice, template(dice));
  };
  return map(names.map((name) => `${name}: ${value()}`));
}

function command(dice: Dice): string {
  if (dice.oneIn(8)) return dice.pick(["null", "[]", '""']);
  if (dice.oneIn(2)) return randomlyQuote(dice, commandLine(dice));
  return list(dice.list(1, 3, () => randomlyQuote(dice, template(dice))));
}

function dependencies(dice: Dice, others: readonly string[]): string {
  const names = randomSubset(dice, others);
  if (dice.oneIn(2)) return list(names);
  const condition = (): string => dice.pick(["started", "healthy", "completed_successfully"]);
  const more = (): string => dice.pick(["", "", ", required: false", ", restart: true"]);
  return map(names.map((name) => `${name}: {condition: service_${condition()}${more()}}`));
}

function build(dice: Dice): string {
  if (dice.oneIn(3)) return dice.pick([".", "./app", "../up", "https://example.com/a.git#main"]);
  const members = ["context: app", "dockerfile: Other", "target: last", "tags: [t1, t2]"];
  return map(
    randomSubset(dice, [
      ...members,
      `args: ${randomPairs(dice)}`,
      "additional_contexts: {lib: ./lib}",
    ]),
  );
}

const FIELDS: Readonly<Record<string, FieldMaker>> = {
  annotations: randomPairs,
  build,
  cap_add: listOf("NET_ADMIN", "SYS_TIME", "CHOWN"),
  command,
  configs: mountsOf(
    ["conf"],
    ["{source: conf, target: /etc/c}", "{source: text, target: /etc/c, mode: 0440}"],
  ),
  depends_on: dependencies,
  deploy: mapOf(
    "replicas: 2",
    "replicas: '${N:-3}'",
    "labels: [a=1, b]",
    "labels: {a: two}",
    "resources: {limits: {cpus: '0.50', memory: 50M}}",
    "resources: {limits: {memory: 1.5g}, reservations: {cpus: 0.25}}",
    "restart_policy: {condition: on-failure, max_attempts: 3}",
  ),
  devices: mountsOf(["/dev/a", "/dev/b:/dev/a:r"], ["/dev/c:/dev/d"]),
  dns: either(oneOf("10.0.0.1", "''"), listOf("10.0.0.1", "10.0.0.2", "'${N:-}'")),
  dns_search: either(oneOf("a.example"), listOf("a.example", "b.example")),
  entrypoint: command,
  env_file: either(
    oneOf("one.env", "./two.env"),
    listOf(
      "one.env",
      "two.env",
      "{path: none.env, required: false}",
      "{path: raw.env, format: raw}",
    ),
  ),
  environment: randomPairs,
  expose: listOf("80", "'81'", "90-92", "53/udp"),
  extra_hosts: either(
    listOf("'h:10.0.0.1'", "h=10.0.0.2", "'g:::1'", "'g=[::2]'", "'gw:host-gateway'"),
    mapOf("h: 10.0.0.3", "g: ['::1', 10.0.0.4]"),
  ),
  healthcheck: mapOf(
    "test: 'curl -f x || exit 1'",
    "test: [CMD, a, '$$b']",
    "test: [NONE]",
    "interval: 90s",
    "timeout: 1m30s",
    "retries: 5",
    "disable: true",
  ),
  hostname: oneOf("one", "'${N:-two}'"),
  label_file: either(oneOf("labels.txt"), listOf("labels.txt")),
  labels: randomPairs,
  links: (dice, others) =>
    list(randomSubset(dice, others).map((name) => dice.pick([name, `'${name}:other'`]))),
  logging: mapOf(
    "driver: local",
    "driver: json-file",
    "options: {max-size: 1m}",
    "options: {max-file: '3'}",
  ),
  networks: either(
    listOf("front", "back", "default"),
    mapOf("front: null", "front: {aliases: [f1, f2]}", "front: {aliases: [f2, f3]}", "back: {}"),
  ),
  ports: listOf(
    "80",
    "'8080:80'",
    "'8080:80/tcp'",
    "'0.0.0.0:8080:80'",
    "'53:53/udp'",
    "22:22",
    "'127.0.0.1::81'",
    "'::1:6000:6000'",
    "'[::1]:6001:6001'",
    "'7000-7002:7000-7002'",
    "'9000-9005:90'",
    "'10000-10200:10000-10200/udp'",
    "'${N:-82}:82'",
    "{target: 80, published: '8080', name: web}",
    "{target: 83, published: 8083, host_ip: 127.0.0.1, mode: host}",
  ),
  post_start: listOf("{command: [a, b]}", "{command: [c], user: root}"),
  profiles: listOf("''", "dev", "test"),
  read_only: oneOf("true", "false", "True", "'${N:-true}'", "yes"),
  restart: oneOf("no", "'no'", "always", "on-failure:3", "unless-stopped"),
  secrets: mountsOf(
    ["token", "{source: key, target: /run/secrets/token}"],
    ["{source: key, target: k, uid: '7', mode: 0o400}", "{source: token, target: k, mode: 288}"],
  ),
  security_opt: listOf("'no-new-privileges:true'", "seccomp=unconfined"),
  shm_size: oneOf("64m", "1gb", "1048576"),
  sysctls: either(listOf("net.a=1", "net.b=2"), mapOf("net.a: 3", "net.c: '4'")),
  tmpfs: either(oneOf("/run"), listOf("/run", "/tmp:size=1m")),
  ulimits: mapOf("nofile: 1024", "nofile: {soft: 1, hard: 2}", "nproc: 9"),
  user: oneOf("'1000'", "1000:1000", "app"),
  volumes: mountsOf(
    ["data:/data", "data:/data/:ro", "'cache:/data:nocopy'"],
    [
      "./src:/app",
      "'../up:/app:ro,z'",
      "{type: bind, source: rel, target: /app, bind: {create_host_path: false}}",
    ],
    ["~/home:/home", "/etc/hosts:/home:ro", "/home"],
    [
      "{type: volume, source: cache, target: /cache, volume: {subpath: s}}",
      "{type: tmpfs, target: /cache, tmpfs: {size: 1m}}",
    ],
  ),
  volumes_from: (dice, others) => list(randomSubset(dice, others).map((name) => `'${name}:ro'`)),
};

/** Variables have the most rules, so their fields are chosen more often. */
const KEYS = [
  ...Object.keys(FIELDS),
  "environment",
  "environment",
  "environment",
  "env_file",
  "env_file",
];
