/** Generates Compose projects with names and values that Kubernetes or YAML may not accept. */
import { mkdirSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { type Random, seededRandom } from "@sagong/base";

const words = (text: string): readonly string[] => text.trim().split(/\s+/);

const LONG = "long-name-".repeat(5);
const NAMES = words(`
  web Web my_api my-api a.b 1st _x x_ yes 1e3 null shared web-public web-secrets kubernetes
  ${LONG}abcd ${LONG}abcdefghijkl ${LONG}${LONG}`);
const TEXTS = [
  ...words(`
    :9001 a: ? a?b - # [ {a} a,b *a &a !a | > %a @a \`a\` ' " \\ --- ... << = ~ y No off null
    010 0X1F 0B1 -0o7 1_000 1_e3 1e3 .5 1:30 +.inf .NaN 2026-01-01 ${"1".repeat(50)}
    ü 😀 $$(A) http://u:p@h/ ${"x".repeat(300)}`),
  ..."| |a: b|? a|- a|a #b|2026-1-1 1:1:1|a\nb|\n| a\n\n|\t|\u0085|\u2028|\u001B".split("|"),
];
const VARIABLES = words(`
  A a.b a-b 1A hosts[0] x[0]_PASSWORD DB_PASSWORD .. ..TOKEN ü a/b_TOKEN __proto__ constructor y 010
  VIRTUAL_HOST VIRTUAL_PORT`);
const LABELS = ["a", "app", "a/b", "a/b/c", "A.b/c", "a..b/c", "a b", "_a", "010", LONG + LONG];
const RULES = words(`
  Host("A.example") Host("1.2.3.4") Host("a..b") Host("a")||Host("b") Host( PathPrefix("a")
  Path("/a//b") Host("a")&&(Path("/a")||PathPrefix("/b/..")) PathPrefix("/a")`);
const FILES: Readonly<Record<string, string>> = {
  "a b.conf": "a",
  "..hidden": "a",
  "folder/a+b": "a",
  "folder/sub/ü": "\0",
  "dots/..data": "a",
  "escaped.html": "<".repeat(50_000),
  "large.txt": "a".repeat(300_000),
  "near.txt": "a".repeat(200_000),
  "empty.txt": "",
};
const TARGETS = ["/a", "/a/", "/A b", "/dev/shm", "/run", "/run/secrets/a", "/_", "/ü"];

/** Writes the project of this seed into `folder`. Compose accepts most of these projects. */
export function writeOddProject(folder: string, seed: number): void {
  const choose = new Chooser(seededRandom(seed));
  const names = [...new Set(choose.several(NAMES))];
  const parts = { services: names, data: [...new Set(choose.several(NAMES))] };
  const entries = (make: () => unknown): unknown =>
    Object.fromEntries(parts.data.map((name) => [name, make()]));
  const file = (): unknown => ({ file: choose.one(Object.keys(FILES)) });
  const project = {
    name: "odd",
    services: Object.fromEntries(names.map((name) => [name, oddService(name, parts, choose)])),
    volumes: entries(() => choose.one([{}, { external: true }, { name: choose.one(NAMES) }])),
    networks: entries(() => choose.one([{}, { internal: true }])),
    secrets: entries(file),
    configs: entries(() => choose.one([file(), { content: `a${choose.one(TEXTS)}` }])),
  };
  const texts = {
    ...FILES,
    "odd.env": "a.b=1\nhosts[0]=2\nx[0]_PASSWORD=3\nDB_PASSWORD=4\n",
    "compose.yaml": JSON.stringify(project, undefined, 2),
  };
  for (const [name, text] of Object.entries(texts)) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), text);
  }
}

interface Parts {
  readonly services: readonly string[];
  /** Names of the volumes, networks, secrets and configs. */
  readonly data: readonly string[];
}

function oddService(name: string, { services, data }: Parts, choose: Chooser): object {
  const pairs = (keys: readonly string[]): object =>
    Object.fromEntries(choose.several(keys).map((key) => [key, choose.one(TEXTS)]));
  const sources = [...data, ...Object.keys(FILES).map((file) => `./${file.split("/", 1)[0]}`)];
  const earlier = services.slice(0, services.indexOf(name));
  const conditions = ["service_started", "service_completed_successfully"];
  const settings = {
    command: choose.several(TEXTS),
    entrypoint: choose.several(TEXTS),
    working_dir: choose.one(TARGETS),
    environment: pairs(VARIABLES),
    env_file: "odd.env",
    labels: {
      ...pairs(LABELS),
      "traefik.http.routers.a.rule": choose.one(RULES),
      "traefik.http.routers.a.middlewares": choose.one(TEXTS),
      "traefik.http.services.a.loadbalancer.server.port": choose.one(["80", "0", "http"]),
    },
    annotations: pairs(LABELS),
    container_name: `${choose.one(["a", "A_b.", "1"])}${name}`,
    hostname: choose.one(["", ...NAMES]),
    domainname: choose.one(["", "A.example", "a_b"]),
    extra_hosts: [`${choose.one(NAMES)}=${choose.one(["10.0.0.1", "::1", "host-gateway"])}`],
    dns: choose.several(["", "10.0.0.1", "10.0.0.2", "10.0.0.3", "::1"]),
    dns_search: choose.one(["", ".", "A.example."]),
    networks: Object.fromEntries(data.map((one) => [one, { aliases: choose.several(NAMES) }])),
    ports: choose.several(["80", "8080:80", "8080:81", "53:53/udp", "53:53", { target: 1, name }]),
    expose: choose.several(["80", "53/udp", "7000-7003"]),
    volumes: choose.several(sources).map((source) => `${source}:${choose.one(TARGETS)}`),
    tmpfs: choose.one(TARGETS),
    shm_size: choose.one(["0", "1.5g", "1000"]),
    secrets: data,
    configs: data.map((source) => ({ source, mode: choose.one(["0440", "0777"]) })),
    depends_on: Object.fromEntries(
      earlier.map((one) => [one, { condition: choose.one(conditions) }]),
    ),
    restart: choose.one(["no", "always", "on-failure:3"]),
    healthcheck: { test: ["CMD", "a", ...choose.several(TEXTS)], interval: "1ms", retries: 0 },
    user: choose.one(["0", "1:2", "a", "a:b", "2147483647"]),
    group_add: choose.several(["1", "a", "2147483647"]),
    ...oddKernelSettings(choose),
  };
  return { image: "a", ...choose.part(settings) };
}

function oddKernelSettings(choose: Chooser): object {
  const constraint = `node.labels.${choose.one(LABELS)}==${choose.one(TEXTS)}`;
  return {
    init: true,
    pid: choose.one(["host", "container:a"]),
    ipc: choose.one(["host", "shareable"]),
    privileged: true,
    security_opt: choose.several(["no-new-privileges", "seccomp:unconfined", "label=disable"]),
    cap_add: choose.several(["ALL", "CAP_SYS_ADMIN", "net_admin"]),
    sysctls: choose.several(["kernel.shm_rmid_forced=1", "net.core.somaxconn=1", "A b=1"]),
    runtime: choose.one(["runc", "nvidia", "A_b"]),
    platform: choose.one(["linux/x86_64", "linux", "arm64", "linux/arm/v6", "wasi/wasm"]),
    stop_signal: choose.one(["SIGINT", "quit", "9", "SIGRTMIN+3"]),
    mem_limit: choose.one(["0", "1g", "10m"]),
    cpus: choose.one(["0", "0.0001", "1.5"]),
    deploy: choose.part({
      mode: choose.one(["global", "replicated", "replicated-job"]),
      resources: { reservations: { cpus: "2", memory: "100m" } },
      update_config: { parallelism: choose.one([0, 2]), order: "start-first" },
      placement: { constraints: [constraint] },
    }),
  };
}

class Chooser {
  readonly #random: Random;

  constructor(random: Random) {
    this.#random = random;
  }

  one<T>(values: readonly T[]): T {
    return values[this.#random.nextUint32() % values.length] as T; // The index is in range.
  }

  /** One to four values, which may repeat. */
  several<T>(values: readonly T[]): readonly T[] {
    return Array.from({ length: this.one([1, 2, 3, 4]) }, () => this.one(values));
  }

  /** About a third of the fields. */
  part(fields: object): object {
    return Object.fromEntries(Object.entries(fields).filter(() => this.one([true, false, false])));
  }
}
