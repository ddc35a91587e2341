/** A test machine with a user, a folder for projects, and the files of the shared image. */
import { cpSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { checkNoMounts } from "@sagong/base/real";
import { writeShellRoot } from "@sagong/node/testing";
import { Machine } from "../support/machines.ts";
import { OrdinaryUser } from "../support/ordinary-user.ts";
import { SAGONG } from "../support/sagong-program.ts";
import { type Outcome, run } from "../support/tools.ts";
import { SUITE_FOLDER } from "./project-file.ts";

export const LIMIT_MS = 280_000;

/** The image `shell:1`. /data belongs to the user `web`. */
const DOCKERFILE = "FROM scratch\nCOPY root /\nCOPY --chown=101:102 data /data\n";

/**
 * Without root, `host-gateway` needs an address besides localhost. This interface is connected to
 * nothing.
 */
const ADD_ADDRESS = `ip link add eth0 type veth peer name cable && ip address add 10.77.0.2/24 dev eth0 &&
  ip link set eth0 up && ip link set cable up`;

/** Gives buildah and Podman a store of their own. */
const storage = (home: string): string =>
  `[storage]\ndriver = "overlay"\ngraphroot = "${home}/store"\nrunroot = "${home}/run/store"\n`;

export class TestComputer {
  /** The user's home, which has all files of the test. */
  readonly home: string;
  readonly imageRoot: string;
  readonly #machine: Machine;
  readonly #user: OrdinaryUser | undefined;

  private constructor(machine: Machine, user: OrdinaryUser | undefined) {
    this.#machine = machine;
    this.#user = user;
    this.home = user?.home ?? mkdtempSync(join(tmpdir(), "sagong-compose-"));
    this.imageRoot = join(this.home, "image/root");
  }

  static async open({ isRoot }: { readonly isRoot: boolean }): Promise<TestComputer> {
    const machine = await Machine.open("laptop", { hasOwnProcesses: true });
    await machine.runOrThrow(ADD_ADDRESS);
    const computer = new TestComputer(
      machine,
      isRoot ? undefined : await OrdinaryUser.add(machine),
    );
    writeShellRoot(computer.imageRoot);
    cpSync(join(SUITE_FOLDER, "image"), join(computer.imageRoot, "bin"), { recursive: true });
    const files = ["data/note", "root/www/index.html", "root/srv/index.html"].map(
      (path) => [path, "from the image\n"] as const,
    );
    await computer.write("image", new Map([...files, ["Dockerfile", DOCKERFILE]]));
    await computer.write(".config/containers", new Map([["storage.conf", storage(computer.home)]]));
    return computer;
  }

  /** Path of the `sagong` program, which the user may read. */
  get sagong(): string {
    return this.#user?.program ?? SAGONG;
  }

  /** Writes files of the user into a folder of the home. Returns the folder's path. */
  async write(name: string, files: ReadonlyMap<string, string>): Promise<string> {
    const folder = join(this.home, name);
    for (const [path, text] of files) {
      mkdirSync(dirname(join(folder, path)), { recursive: true });
      writeFileSync(join(folder, path), text);
    }
    const top = join(this.home, name.replace(/\/.*/, ""));
    if (this.#user) await run("chown", ["-hR", `${this.#user.id}:${this.#user.id}`, top]);
    return folder;
  }

  /** Runs a shell script as the user. Does not throw for a non-zero exit code. */
  run(script: string, cwd: string = this.home): Promise<Outcome> {
    const env = {
      HOME: this.home,
      IMAGE_ROOT: this.imageRoot,
      CONTAINERS_STORAGE_CONF: join(this.home, ".config/containers/storage.conf"),
      KUBECONFIG: "",
      NO_COLOR: "1",
    };
    const options = { env, timeoutMs: LIMIT_MS };
    const command = ["env", `--chdir=${cwd}`, "sh", "-c", script];
    return (this.#user ?? this.#machine).run(command, options);
  }

  /** Like `run()`, but throws with the output if the script fails. */
  async runOrThrow(script: string): Promise<void> {
    const { code, stdout, stderr } = await this.run(`set -e\n${script}`);
    if (code !== 0) throw new Error(`${script}: exit code ${code}: ${stderr}${stdout}`);
  }

  /** Ends all processes of the machine, and deletes the files. */
  async close(): Promise<void> {
    await this.#machine.close();
    if (this.#user) this.#user.remove();
    else {
      checkNoMounts(this.home);
      rmSync(this.home, { recursive: true, maxRetries: 5 });
    }
  }
}
