/** One Patroni process with its PostgreSQL server, on loopback and without root. */
import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { chownSync, existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { freePorts } from "@sagong/base/testing";
import { run } from "../../support/tools.ts";
import { retryUntil } from "../../support/until.ts";

export interface PatroniSettings {
  /** Path of Patroni. */
  readonly program: string;
  /** Folder with PostgreSQL's programs. */
  readonly postgresBin: string;
  /**
   * The node creates its own folder inside this folder. All users must be able to enter this
   * folder.
   */
  readonly dir: string;
  /** The section `etcd3` of Patroni's configuration. */
  readonly etcd3: Readonly<Record<string, unknown>>;
}

/** The keys of the cluster in the store begin with this. */
export const PATRONI_PREFIX = "/service/shop/";

/** PostgreSQL refuses root, and needs a user with a name. */
const NOBODY = 65_534;
const STOP_LIMIT_MS = 30_000;
/** Patroni's shortest supported TTL. It needs `loop_wait + 2 * retry_timeout <= ttl`. */
const TIMING_SECONDS = { ttl: 20, loop_wait: 1, retry_timeout: 9 };

export class PatroniNode {
  readonly name: string;
  output = "";
  readonly #settings: PatroniSettings;
  readonly #port: number;
  readonly #home: string;
  readonly #user = process.getuid?.() === 0 ? { uid: NOBODY, gid: NOBODY } : undefined;
  #child: ChildProcess | undefined;

  private constructor(name: string, settings: PatroniSettings, [port = 0, apiPort = 0]: number[]) {
    this.name = name;
    this.#settings = settings;
    this.#port = port;
    this.#home = join(settings.dir, name);
    mkdirSync(this.#home);
    if (this.#user) chownSync(this.#home, NOBODY, NOBODY);
    // JSON is valid YAML.
    writeFileSync(join(this.#home, "patroni.yaml"), JSON.stringify(this.#configuration(apiPort)));
  }

  static async create(names: readonly string[], settings: PatroniSettings): Promise<PatroniNode[]> {
    const ports = await freePorts(2 * names.length);
    return names.map((name, at) => new PatroniNode(name, settings, ports.slice(2 * at)));
  }

  start(): void {
    this.#child = spawn(this.#settings.program, ["patroni.yaml"], {
      ...this.#user,
      cwd: this.#home,
      env: { PATH: "/usr/bin:/bin", HOME: this.#home },
      stdio: ["ignore", "pipe", "pipe"],
      detached: true,
    });
    for (const stream of [this.#child.stdout, this.#child.stderr])
      stream?.on("data", (chunk: Buffer) => (this.output += chunk.toString("utf8")));
  }

  /** Ends both programs as a crash does: Patroni releases no key, and PostgreSQL makes no checkpoint. */
  async crash(): Promise<void> {
    const child = this.#child;
    if (child?.pid !== undefined && child.exitCode === null && child.signalCode === null) {
      process.kill(-child.pid, "SIGKILL");
      await once(child, "exit");
    }
    // PostgreSQL has its own process group. It removes this file when it ends.
    const pidFile = join(this.#home, "data", "postmaster.pid");
    if (!existsSync(pidFile)) return;
    // The id is negative during initdb and crash recovery. Those processes have already ended with
    // Patroni.
    const pid = Number.parseInt(readFileSync(pidFile, "utf8"), 10);
    if (!(pid > 0)) return;
    process.kill(pid, "SIGQUIT");
    await retryUntil(`PostgreSQL of ${this.name} ends`, STOP_LIMIT_MS, async () => {
      if (existsSync(pidFile)) throw new Error(`${pidFile} exists`);
    });
  }

  /** The rows of a statement, one per line. Rejects if it fails. */
  async query(statement: string): Promise<string> {
    const { code, stdout, stderr } = await this.#psql(statement);
    if (code !== 0) throw new Error(`${this.name}: ${statement}: ${stderr}`);
    return stdout.trim();
  }

  async role(): Promise<"down" | "primary" | "replica"> {
    const { code, stdout } = await this.#psql("select pg_is_in_recovery()");
    if (code !== 0) return "down";
    return stdout.trim() === "t" ? "replica" : "primary";
  }

  #psql(statement: string): ReturnType<typeof run> {
    const address = `host=127.0.0.1 port=${this.#port} user=postgres connect_timeout=5`;
    const words = ["--no-psqlrc", "--tuples-only", "--no-align", "--command", statement, address];
    return run(join(this.#settings.postgresBin, "psql"), words);
  }

  #configuration(apiPort: number): unknown {
    const [api, database] = [apiPort, this.#port].map((port) => `127.0.0.1:${port}`);
    const parameters = { shared_buffers: "16MB", unix_socket_directories: "", fsync: "off" };
    return {
      scope: "shop",
      name: this.name,
      etcd3: this.#settings.etcd3,
      restapi: { listen: api, connect_address: api },
      watchdog: { mode: "off" },
      bootstrap: {
        dcs: { ...TIMING_SECONDS, postgresql: { use_pg_rewind: true } },
        initdb: ["no-locale", "no-sync", "data-checksums", { auth: "trust" }],
      },
      postgresql: {
        listen: database,
        connect_address: database,
        data_dir: join(this.#home, "data"),
        bin_dir: this.#settings.postgresBin,
        pgpass: join(this.#home, "pgpass"),
        authentication: {
          superuser: { username: "postgres" },
          replication: { username: "replicator" },
        },
        basebackup: ["no-sync", { checkpoint: "fast" }],
        parameters,
      },
    };
  }
}
