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
  const choose = new RandomChooser(seededRandom(seed));
  const names = [...new Set(choose.pickSeveral(NAMES))];
  const parts = { services: names, data: [...new Set(choose.pickSeveral(NAMES))] };
  const entries = (make: () => unknown): unknown =>
    Object.fromEntries(parts.data.map((name) => [name, make()]));
  const file = (): unknown => ({ file: choose.pickOne(Object.keys(FILES)) });
  const project = {
    name: "odd",
    services: Object.fromEntries(names.map((name) => [name, oddService(name, parts, choose)])),
    volumes: entries(() =>
      choose.pickOne([{}, { external: true }, { name: choose.pickOne(NAMES) }]),
    ),
    networks: entries(() => choose.pickOne([{}, { internal: true }])),
    secrets: entries(file),
    configs: entries(() => choose.pickOne([file(), { content: `a${choose.pickOne(TEXTS)}` }])),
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

interface ProjectNames {
  readonly services: readonly string[];
  /** Names of the volumes, networks, secrets and configs. */
  readonly data: readonly string[];
}

function oddService(name: string, { services, data }: ProjectNames, choose: RandomChooser): object {
  const pairs = (keys: readonly string[]): object =>
    Object.fromEntries(choose.pickSeveral(keys).map((key) => [key, choose.pickOne(TEXTS)]));
  const sources = [...data, ...Object.keys(FILES).map((file) => `./${file.split("/", 1)[0]}`)];
  const earlier = services.slice(0, services.indexOf(name));
  const conditions = ["service_started", "service_completed_successfully"];
  const settings = {
    command: choose.pickSeveral(TEXTS),
    entrypoint: choose.pickSeveral(TEXTS),
    working_dir: choose.pickOne(TARGETS),
    environment: pairs(VARIABLES),
    env_file: "odd.env",
    labels: {
      ...pairs(LABELS),
      "traefik.http.routers.a.rule": choose.pickOne(RULES),
      "traefik.http.routers.a.middlewares": choose.pickOne(TEXTS),
      "traefik.http.services.a.loadbalancer.server.port": choose.pickOne(["80", "0", "http"]),
    },
    annotations: pairs(LABELS),
    container_name: `${choose.pickOne(["a", "A_b.", "1"])}${name}`,
    hostname: choose.pickOne(["", ...NAMES]),
    domainname: choose.pickOne(["", "A.example", "a_b"]),
    extra_hosts: [
      `${choose.pickOne(NAMES)}=${choose.pickOne(["10.0.0.1", "::1", "host-gateway"])}`,
    ],
    dns: choose.pickSeveral(["", "10.0.0.1", "10.0.0.2", "10.0.0.3", "::1"]),
    dns_search: choose.pickOne(["", ".", "A.example."]),
    networks: Object.fromEntries(data.map((one) => [one, { aliases: choose.pickSeveral(NAMES) }])),
    ports: choose.pickSeveral([
      "80",
      "8080:80",
      "8080:81",
      "53:53/udp",
      "53:53",
      { target: 1, name },
    ]),
    expose: choose.pickSeveral(["80", "53/udp", "7000-7003"]),
    volumes: choose.pickSeveral(sources).map((source) => `${source}:${choose.pickOne(TARGETS)}`),
    tmpfs: choose.pickOne(TARGETS),
    shm_size: choose.pickOne(["0", "1.5g", "1000"]),
    secrets: data,
    configs: data.map((source) => ({ source, mode: choose.pickOne(["0440", "0777"]) })),
    depends_on: Object.fromEntries(
      earlier.map((one) => [one, { condition: choose.pickOne(conditions) }]),
    ),
    restart: choose.pickOne(["no", "always", "on-failure:3"]),
    healthcheck: { test: ["CMD", "a", ...choose.pickSeveral(TEXTS)], interval: "1ms", retries: 0 },
    user: choose.pickOne(["0", "1:2", "a", "a:b", "2147483647"]),
    group_add: choose.pickSeveral(["1", "a", "2147483647"]),
    ...oddKernelSettings(choose),
  };
  return { image: "a", ...choose.pickFields(settings) };
}

function oddKernelSettings(choose: RandomChooser): object {
  const constraint = `node.labels.${choose.pickOne(LABELS)}==${choose.pickOne(TEXTS)}`;
  return {
    init: true,
    pid: choose.pickOne(["host", "container:a"]),
    ipc: choose.pickOne(["host", "shareable"]),
    privileged: true,
    security_opt: choose.pickSeveral(["no-new-privileges", "seccomp:unconfined", "label=disable"]),
    cap_add: choose.pickSeveral(["ALL", "CAP_SYS_ADMIN", "net_admin"]),
    sysctls: choose.pickSeveral(["kernel.shm_rmid_forced=1", "net.core.somaxconn=1", "A b=1"]),
    runtime: choose.pickOne(["runc", "nvidia", "A_b"]),
    platform: choose.pickOne(["linux/x86_64", "linux", "arm64", "linux/arm/v6", "wasi/wasm"]),
    stop_signal: choose.pickOne(["SIGINT", "quit", "9", "SIGRTMIN+3"]),
    mem_limit: choose.pickOne(["0", "1g", "10m"]),
    cpus: choose.pickOne(["0", "0.0001", "1.5"]),
    deploy: choose.pickFields({
      mode: choose.pickOne(["global", "replicated", "replicated-job"]),
      resources: { reservations: { cpus: "2", memory: "100m" } },
      update_config: { parallelism: choose.pickOne([0, 2]), order: "start-first" },
      placement: { constraints: [constraint] },
    }),
  };
}

class RandomChooser {
  readonly #random: Random;

  constructor(random: Random) {
    this.#random = random;
  }

  pickOne<T>(values: readonly T[]): T {
    return values[this.#random.nextUint32() % values.length] as T; // The index is in range.
  }

  /** One to four values, which may repeat. */
  pickSeveral<T>(values: readonly T[]): readonly T[] {
    return Array.from({ length: this.pickOne([1, 2, 3, 4]) }, () => this.pickOne(values));
  }

  /** About a third of the fields. */
  pickFields(fields: object): object {
    return Object.fromEntries(
      Object.entries(fields).filter(() => this.pickOne([true, false, false])),
    );
  }
}
