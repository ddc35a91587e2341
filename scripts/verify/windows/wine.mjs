// @ts-check
/**
 * A temporary Windows 10 of Wine, with Node in `C:\node`. It has no drive for the root of Linux, so
 * its programs find no /proc and no shell.
 */
import { execFileSync, spawnSync } from "node:child_process";
import {
  closeSync,
  existsSync,
  mkdtempSync,
  openSync,
  readFileSync,
  realpathSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { root } from "../../lib/prepare.mjs";

/** The native modules' builds for Windows, which npm leaves out on Linux. */
export const WINDOWS_MODULES = "C:\\modules";

const NODE = `${root}.tools/node-windows`;
const STEP_LIMIT_MS = 20 * 60_000;

/** Wine's own working folder must be on a drive, so Node changes to the wanted one. */
const IN_FOLDER = `
  const [cwd, ...args] = process.argv.slice(1);
  process.exitCode = child_process.spawnSync(process.execPath, args, { cwd, stdio: "inherit" }).status ?? 1;`;

export class Wine {
  /** The folder of the drive C:. */
  drive;
  #prefix;
  #env;

  constructor() {
    if (!existsSync(`${NODE}/node.exe`)) throw new Error(`Expected ${NODE}: run npm run tools`);
    this.#prefix = mkdtempSync(join(tmpdir(), "sagong-wine-"));
    this.drive = join(this.#prefix, "drive_c");
    this.#env = {
      PATH: process.env["PATH"],
      HOME: this.#prefix,
      LANG: "C.UTF-8",
      WINEPREFIX: this.#prefix,
      WINEPATH: "C:\\node",
      WINEDEBUG: "-all",
      // Otherwise Wine offers to download .NET and a browser, and writes menus.
      WINEDLLOVERRIDES: "mscoree,mshtml,winemenubuilder.exe=",
      npm_config_update_notifier: "false",
    };
    try {
      execFileSync("wine", ["winecfg", "-v", "win10"], { env: this.#env, stdio: "ignore" });
      this.#addRandomLibrary();
    } catch (error) {
      this.close();
      throw error;
    }
    rmSync(join(this.#prefix, "dosdevices/z:"));
    symlinkSync(realpathSync(NODE), join(this.drive, "node"));
    symlinkSync(`${root}.tools/windows-modules/node_modules`, join(this.drive, "modules"));
  }

  /**
   * Runs Node, prints its output, and returns its exit code. The output goes through a file, because
   * Node cannot write to a pipe of Linux.
   * @param {readonly string[]} args
   * @param {{ cwd: string, env: NodeJS.ProcessEnv }} options
   */
  runNode(args, { cwd, env }) {
    const log = join(this.drive, "output.log");
    const output = openSync(log, "w");
    const { status } = spawnSync("wine", ["C:\\node\\node.exe", "-e", IN_FOLDER, cwd, ...args], {
      cwd: this.drive,
      env: { ...this.#env, ...env },
      stdio: ["ignore", output, output],
      timeout: STEP_LIMIT_MS,
    });
    closeSync(output);
    console.log(readFileSync(log, "utf8"));
    return status;
  }

  /** Modules in Rust need this library, which Wine 8 lacks. An older function does the same job. */
  #addRandomLibrary() {
    const definition = join(this.#prefix, "library.def");
    writeFileSync(definition, "EXPORTS\nProcessPrng = advapi32.SystemFunction036\n");
    const library = join(this.drive, "windows/system32/bcryptprimitives.dll");
    execFileSync("ld", ["-m", "i386pep", "--shared", "--entry=0", "-o", library, definition]);
  }

  /** Ends the processes of this Windows only, and removes it. */
  close() {
    for (const flag of ["--kill", "--wait"]) spawnSync("wineserver", [flag], { env: this.#env });
    rmSync(this.#prefix, { recursive: true, force: true });
  }
}
