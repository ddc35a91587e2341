/**
 * The world of the journey's servers. Each history is a project of its own on the same servers. Its
 * databases are PostgreSQL. Nights do not pass here, so only backups by hand are made.
 */
import { mkdirSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { writeShellRoot } from "@sagong/node/testing";
import { copyPrograms, postgresBin, writePostgresFiles } from "../../support/debian-images.ts";
import { retryUntil } from "../../support/until.ts";
import { inspect, type Journey, sagong, sagongOrThrow } from "../journey/journey.ts";
import { VAULT_HOST } from "../journey/write-project.ts";
import type { TestServer } from "../support/test-server.ts";
import { NO_DUMP } from "./promises.ts";
import {
  type Answer,
  type Backup,
  type CommandOptions,
  type Container,
  type Database,
  type ProjectParts,
  ROW,
  STAGING_KEY,
  type World,
} from "./world.ts";

const IMAGE = "local/year";
const DATA_PATH = "/data";
const VOLUMES = "/var/lib/sagong/.sagong/node/volumes";
const PATIENCE_MS = 240_000;
const POLL_MS = 1_000;
/** A cut comes this long after the plan, for each of its moments. */
const MOMENT_MS = 400;
/** A database locks its folder for as long as any of its processes lives. */
const PROGRAMS = {
  report: `echo "$SERVICE:$(cat /version 2>/dev/null):$KEY:$1" >/tmp/state
if [ "$1" = app ]; then trap exit INT; sleep 1000000 & wait; exit; fi
exec 9<"$PGDATA"
flock -n 9 || echo "$SERVICE has started beside another writer" >>"$PGDATA/overlaps"
exec serve`,
  "dump-rows": "exec pg_dump -h 127.0.0.1 --clean --if-exists postgres",
  "load-rows": "exec psql -h 127.0.0.1 -1 -v ON_ERROR_STOP=1 postgres",
};
const LIST_CONTAINERS = `for pid in $(grep -ls '^NSpid:.*[0-9]\\s1$' /proc/[0-9]*/status | cut -d/ -f3); do
  state=$(cat /proc/$pid/root/tmp/state 2>/dev/null) && echo "$pid:$state"; done; true`;

/** Builds the image of all services, and installs the servers with a project of one idle service. */
export async function prepareRealWorlds(journey: Journey): Promise<void> {
  const folder = `${journey.folder}/year`;
  const root = `${folder}/root`;
  writeShellRoot(root);
  const bin = writePostgresFiles(root);
  copyPrograms(root, [`${bin}/pg_dump`, `${bin}/pg_isready`, "/usr/bin/flock"]);
  for (const [name, script] of Object.entries(PROGRAMS))
    writeFileSync(`${root}/bin/${name}`, `#!/bin/sh\n${script}\n`, { mode: 0o755 });
  writeFileSync(
    `${folder}/Dockerfile`,
    `FROM scratch
COPY root /
ENV PATH=${bin}:/bin:/usr/bin PGDATA=${DATA_PATH}
RUN mkdir -p $PGDATA && chown 999:999 $PGDATA && chmod 1777 /tmp
USER postgres
STOPSIGNAL SIGINT
`,
  );
  await sagongOrThrow(journey, ["image", "build", "-t", IMAGE, folder]);
  writeFileSync(`${folder}/Dockerfile`, `FROM ${IMAGE}\nVOLUME ${DATA_PATH}\n`);
  await sagongOrThrow(journey, ["image", "build", "-t", `${IMAGE}-stateful`, folder]);
  const services = {
    idle: { image: IMAGE, command: ["report", "app"], environment: { KEY: STAGING_KEY } },
  };
  writeFileSync(`${journey.site.project}/compose.yaml`, JSON.stringify({ services }));
  const named = journey.servers.map(({ name }) => `root@${name}`);
  await sagongOrThrow(journey, ["deploy", "--yes", ...named]);
}

export class RealWorld implements World {
  readonly project: string;
  readonly parts: ProjectParts;
  readonly #journey: Journey;
  readonly #backups = new Map<string, Backup>();

  constructor(journey: Journey, project: string) {
    this.#journey = journey;
    this.project = project;
    this.parts = {
      image: IMAGE,
      statefulImage: `${IMAGE}-stateful`,
      baseImage: IMAGE,
      dataPath: DATA_PATH,
      healthcheck: { test: "pg_isready -h 127.0.0.1", interval: "3s", timeout: "20s", retries: 50 },
      repository: `sftp:deploy@${VAULT_HOST}:/home/backups`,
      credentials: ["RESTIC_PASSWORD", "SSH_PRIVATE_KEY", "SSH_KNOWN_HOSTS"],
      variables: readFileSync(`${journey.site.project}/.env`, "utf8"),
      timeout: "3m",
    };
  }

  /** Removes the project from the servers. */
  async close(): Promise<void> {
    const namespaces = [this.project, `${this.project}-staging`, `${this.project}-manifests`];
    const words = ["delete", "namespace", "--ignore-not-found", ...namespaces];
    const { code, output } = await inspect(this.#journey, words);
    if (code !== 0) throw new Error(output);
  }

  checkout(name: string): string {
    const { folder, site } = this.#journey;
    const own = `${folder}/${this.project}/${name}`;
    if (mkdirSync(own, { recursive: true }) !== undefined)
      symlinkSync(`${site.project}/.sagong-deploy`, `${own}/.sagong-deploy`);
    return own;
  }

  async sagong(
    words: readonly string[],
    { folder, cut, meanwhile }: CommandOptions,
  ): Promise<Answer> {
    const journey = { ...this.#journey, site: { ...this.#journey.site, project: folder } };
    let timer: NodeJS.Timeout | undefined;
    const own = sagong(journey, words, (line, child) => {
      if (cut && /^(?:Release \d+ of|Repair of|Restore in)/.test(line))
        timer ??= setTimeout(() => child.kill(cut.signal), cut.after * MOMENT_MS);
    });
    const [answer] = await Promise.all([own, meanwhile?.()]).finally(() => clearTimeout(timer));
    return answer;
  }

  async removeServer(name: string, flags: readonly string[]): Promise<Answer> {
    const [other] = this.#journey.servers.filter((server) => server.name !== name);
    const line = `cd /var/lib/sagong && sagong node remove ${[name, ...flags].join(" ")} 2>&1`;
    const { code = null, stdout = "" } =
      (await other?.run(line, { timeoutMs: 2 * PATIENCE_MS })) ?? {};
    if (code === 0) await this.destroyServer(name);
    return { code, output: stdout };
  }

  async destroyServer(name: string): Promise<void> {
    await this.#named(name).destroy();
    this.#journey.servers = this.#journey.servers.filter((server) => server.name !== name);
  }

  async renewServer(name: string, state: "lost" | "removed"): Promise<readonly string[]> {
    const isNoticed = async (): Promise<void> => {
      const { output } = await inspect(this.#journey, ["get", "nodes"]);
      if (!output.includes("NotReady")) throw new Error(output);
    };
    if (state === "lost") await this.eventually(isNoticed);
    await this.#named(name).switchOn();
    this.#journey.servers = [...this.#journey.servers, this.#named(name)];
    return [...(state === "lost" ? ["--replace", name] : []), `root@${name}`];
  }

  passNight(): Promise<void> {
    return Promise.resolve();
  }

  eventually<T>(check: () => Promise<T>): Promise<T> {
    return retryUntil("a check", PATIENCE_MS, check, POLL_MS).catch((error: Error) => {
      throw error.cause;
    });
  }

  async listContainers(): Promise<readonly Container[]> {
    const lists = this.#journey.servers.map(async (server) =>
      ((await server.runOrThrow(LIST_CONTAINERS)).match(/.+/g) ?? []).map((line) => {
        const [pid = "", service = "", version = "", key = "", role] = line.split(":");
        const database = role === "database" ? this.#databaseOf(server, pid) : undefined;
        return { server: server.name, service, version, key, database };
      }),
    );
    return (await Promise.all(lists)).flat();
  }

  async listOverlaps(): Promise<readonly string[]> {
    return (await this.#runOnAll(`cat ${VOLUMES}/*/overlaps 2>/dev/null; true`)).match(/.+/g) ?? [];
  }

  /** PostgreSQL's log has the text of each confirmed row, until the table's file has it. */
  async listStoredRows(): Promise<readonly string[]> {
    const line = `LC_ALL=C grep -rhaos 'row-${this.project}-[-a-z0-9]*[0-9]x' ${VOLUMES}; true`;
    return (await this.#runOnAll(line)).match(ROW) ?? [];
  }

  async listBackups(): Promise<readonly Backup[]> {
    const { folder, site } = this.#journey;
    const { laptop, env } = site;
    const { vault } = site.servers;
    const home = `/home/backups/${this.project}`;
    const [password] = /^RESTIC_PASSWORD=.*/m.exec(this.parts.variables) ?? [];
    const files = await vault.runOrThrow(`ls -tr ${home}/*/snapshots/* 2>/dev/null; true`);
    const found: Backup[] = [];
    for (const [, volume = "", id = ""] of files.matchAll(/([\w-]+)\/snapshots\/(\w{64})$/gm)) {
      const read = async (): Promise<Backup> => {
        const text = await laptop.runOrThrow(
          `cd $(mktemp -d -p ${folder}) && PATH=${env["PATH"]} ${password} restic -q -r sftp:root@vault:${home}/${volume} restore ${id} --no-lock --no-cache --target . && if [ -f *.dump ]; then gunzip <$(ls *.dump); else echo dump complete; LC_ALL=C grep -rhaos 'row-[-a-z0-9]*[0-9]x' .; true; fi`,
        );
        return {
          id,
          volume,
          rows: text.includes("dump complete") ? (text.match(ROW) ?? []) : [NO_DUMP],
        };
      };
      const backup = this.#backups.get(id) ?? (await read());
      this.#backups.set(id, backup);
      found.push(backup);
    }
    return found;
  }

  #databaseOf(server: TestServer, pid: string): Database {
    const psql = `nsenter -t ${pid} -m -n -r ${postgresBin()}/psql -h 127.0.0.1 -U postgres -Atq`;
    const query = (sql: string): Promise<string> =>
      server.runOrThrow(`${psql} -c "create table if not exists rows (name text); ${sql}"`);
    return {
      readRows: async () => (await query("select name from rows")).match(ROW) ?? [],
      addRow: async (row) => void (await query(`insert into rows values ('${row}')`)),
      deleteRows: async () => void (await query("delete from rows")),
    };
  }

  async #runOnAll(line: string): Promise<string> {
    return (await Promise.all(this.#journey.servers.map((one) => one.runOrThrow(line)))).join("\n");
  }

  #named(name: string): TestServer {
    const found = Object.values(this.#journey.site.servers).find((one) => one.name === name);
    if (!found) throw new Error(`the server ${name} does not exist`);
    return found;
  }
}
