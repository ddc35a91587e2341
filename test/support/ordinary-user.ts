/**
 * An ordinary user on a test machine that looks like a usual distribution: the user has an entry in
 * /etc/passwd, subordinate ids, a home and a PATH without /usr/sbin, and may open /dev/net/tun. All of
 * this is mounted in the test machine's own namespace, so the real machine's files stay unchanged.
 */
import { chmodSync, chownSync, mkdirSync, mkdtempSync, readFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { removeTreeSync } from "@sagong/base/real";
import type { SagongProgram } from "./local-cluster.ts";
import type { Machine } from "./machines.ts";
import { type ReadableCheckout, readableCheckout } from "./readable-checkout.ts";
import { type Outcome, run, type RunOptions } from "./tools.ts";

export interface UserOptions {
  /** Whether /etc/subuid and /etc/subgid have a range for the user. Default: true. */
  readonly hasSubordinateIds?: boolean;
  /** Whether the machine has /dev/net/tun. Default: true. */
  readonly hasTun?: boolean;
  /** Folders to put in front of the usual PATH. */
  readonly path?: readonly string[];
}

const NAME = "ada";
const ID = 54_321;
const SUBORDINATE_IDS = `${NAME}:200000:65536\n`;
/** Debian's PATH for users other than root. */
const PATH = ["/usr/local/bin", "/usr/bin", "/bin"];
const AS_USER = ["setpriv", `--reuid=${ID}`, `--regid=${ID}`, "--clear-groups"] as const;

export class OrdinaryUser {
  readonly name: string = NAME;
  /** User id and group id. */
  readonly id: number = ID;
  readonly home: string;
  readonly #machine: Machine;
  readonly #checkout: ReadableCheckout;
  readonly #path: readonly string[];

  private constructor(machine: Machine, checkout: ReadableCheckout, path: readonly string[]) {
    this.#machine = machine;
    this.#checkout = checkout;
    this.#path = [...new Set([...path, dirname(process.execPath), ...PATH])];
    this.home = join(mkdtempSync(join(tmpdir(), "sagong-user-")), NAME);
    chmodSync(dirname(this.home), 0o755);
    mkdirSync(this.home, { mode: 0o700 });
    chownSync(this.home, ID, ID);
  }

  /** Adds the user to a machine. Call `remove()` after the machine's programs have ended. */
  static async add(machine: Machine, options: UserOptions = {}): Promise<OrdinaryUser> {
    const { hasSubordinateIds = true, hasTun = true, path = [] } = options;
    const user = new OrdinaryUser(machine, await readableCheckout(AS_USER), path);
    const append = (file: string, line: string): Promise<void> =>
      user.replaceFile(file, `${readFileSync(file, "utf8")}${line}\n`);
    await append("/etc/passwd", `${NAME}:x:${ID}:${ID}::${user.home}:/bin/sh`);
    await append("/etc/group", `${NAME}:x:${ID}:`);
    for (const file of ["/etc/subuid", "/etc/subgid"])
      await user.replaceFile(file, hasSubordinateIds ? SUBORDINATE_IDS : "");
    await machine.runOrThrow("mount -t tmpfs -o mode=755 devices /dev/net");
    if (hasTun) await machine.runOrThrow("mknod --mode=666 /dev/net/tun c 10 200");
    return user;
  }

  /**
   * Command prefix that runs a program as this user, in `cwd`. It uses exec, so that signals reach
   * the program.
   */
  prefix(cwd: string = this.home): readonly [string, ...string[]] {
    const [enter = "", ...words] = this.#machine.prefix;
    const variables = [`HOME=${this.home}`, `USER=${NAME}`, `PATH=${this.#path.join(":")}`];
    return [enter, ...words, ...AS_USER, "env", `--chdir=${cwd}`, ...variables];
  }

  /** Path of the `sagong` program, which this user may read. */
  get program(): string {
    return this.#checkout.program;
  }

  /** The command `sagong` of this user, for example for a `LocalCluster`. */
  get sagong(): SagongProgram {
    const command = [...this.prefix(), process.execPath, this.program] as const;
    return { command, cwd: this.home, env: {}, isGroup: false };
  }

  /**
   * Runs a command to completion. Does not throw for a non-zero exit code. Default folder: the
   * home.
   */
  run(command: readonly string[], options: RunOptions = {}): Promise<Outcome> {
    const [program, ...args] = [...this.prefix(options.cwd), ...command];
    return run(program, args, options);
  }

  /** Runs a command line. Throws with its output if it fails. */
  async runOrThrow(line: string, options?: RunOptions): Promise<string> {
    const { code, stdout, stderr } = await this.run(["sh", "-c", line], options);
    if (code === 0) return stdout.trim();
    throw new Error(`${NAME}: ${line}: exit code ${code}: ${stderr}${stdout}`);
  }

  /**
   * Replaces a file's content on the test machine only. The replacement is not executable, so ""
   * hides a program.
   */
  async replaceFile(path: string, text: string): Promise<void> {
    const copy = `$(mktemp --tmpdir=${dirname(this.home)})`;
    const line = `copy=${copy} && cat >"$copy" && chmod 644 "$copy" && mount --bind "$copy" ${path}`;
    await this.#machine.runOrThrow(line, { input: text });
  }

  remove(): void {
    this.#checkout.remove();
    removeTreeSync(dirname(this.home));
  }
}
