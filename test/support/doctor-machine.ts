/**
 * A test machine that may be broken on purpose. It has its own /etc, and its default route leads to
 * an interface where nothing answers, so the doctor's requests never leave the machine.
 */
import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { chmodSync, mkdirSync, mkdtempSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { removeTreeSync } from "@sagong/base/real";
import { Machine } from "./machines.ts";
import type { Outcome } from "./tools.ts";
import { SAGONG } from "./sagong-program.ts";

export interface Finding {
  readonly check: string;
  readonly level: "ok" | "warning" | "problem" | "skipped";
  readonly message: string;
  readonly fix?: string;
}

export interface Report {
  readonly code: number;
  readonly findings: readonly Finding[];
  readonly problems: readonly Finding[];
}

export const OWN_ADDRESS = "198.51.100.7";
/** An unused address in the machine's network. */
export const SILENT_ADDRESS = "198.51.100.53";

/** Answers every query with "no such name". */
const NAME_SERVER = `const socket = require("dgram").createSocket("udp4");
  socket.on("message", (query, from) => {
    query.writeUInt16BE(0x8183, 2);
    socket.send(query, from.port, from.address);
  }).bind(53, "127.0.0.1", () => console.log("up"))`;

export class DoctorMachine {
  readonly machine: Machine;
  readonly #root: string = mkdtempSync(join(tmpdir(), "sagong-doctor-"));
  /** The current folder of all commands. */
  readonly project: string = join(this.#root, "project");
  /** The first folder of the PATH. */
  readonly bin: string = join(this.#root, "bin");
  readonly #children: ChildProcess[] = [];

  private constructor(machine: Machine) {
    this.machine = machine;
    chmodSync(this.#root, 0o755);
    for (const name of ["project", "bin", "etc"]) mkdirSync(join(this.#root, name));
  }

  static async open(): Promise<DoctorMachine> {
    const self = new DoctorMachine(await Machine.open("patient"));
    await self.runOrThrow(`
      mount -t tmpfs etc ../etc && cd ../etc && mkdir upper work
      mount -t overlay overlay -o lowerdir=/etc,upperdir=upper,workdir=work /etc
      rm -f /etc/resolv.conf && echo nameserver 127.0.0.1 >/etc/resolv.conf
      ip link add eth0 up type veth peer name nowhere && ip link set nowhere up
      ip address add ${OWN_ADDRESS}/24 dev eth0 && ip route add default via 198.51.100.1`);
    await self.serve(NAME_SERVER);
    return self;
  }

  /** Command prefix that runs a program as root on this machine. */
  get prefix(): readonly string[] {
    const path = `PATH=${this.bin}:/usr/sbin:/usr/bin:/sbin:/bin`;
    return [
      ...this.machine.prefix,
      "env",
      "-i",
      `--chdir=${this.project}`,
      path,
      `HOME=${this.#root}`,
    ];
  }

  /** Runs a script. Throws with its output if it fails. */
  async runOrThrow(script: string): Promise<string> {
    const { code, stdout, stderr } = await this.#run(["sh", "-ec", script]);
    if (code !== 0) throw new Error(`${script}: exit code ${code}: ${stderr}${stdout}`);
    return stdout.trim();
  }

  sagong(...words: readonly string[]): Promise<Outcome> {
    return this.#run([process.execPath, SAGONG, ...words]);
  }

  async doctor(...flags: readonly string[]): Promise<Report> {
    return reportOf(await this.sagong("doctor", "-o", "json", ...flags));
  }

  /** Starts a script of Node.js, and waits for its first output. */
  async serve(script: string): Promise<void> {
    const { child } = this.#start(["-e", script]);
    await once(child.stdout ?? child, "data");
  }

  /** Starts `sagong` in the background. `close()` stops it. */
  startSagong(...words: readonly string[]): { said: () => string; stop: () => Promise<void> } {
    const { child, said } = this.#start([SAGONG, ...words]);
    return { said, stop: () => stop(child) };
  }

  async close(): Promise<void> {
    for (const child of this.#children.toReversed()) await stop(child);
    await this.machine.close();
    removeTreeSync(this.#root);
  }

  #run(command: readonly string[]): Promise<Outcome> {
    return this.machine.run([...this.prefix.slice(this.machine.prefix.length), ...command]);
  }

  #start(words: readonly string[]): { readonly child: ChildProcess; readonly said: () => string } {
    const [program = "", ...args] = [...this.prefix, process.execPath, ...words];
    const child = spawn(program, args, { stdio: ["ignore", "pipe", "pipe"] });
    let said = "";
    for (const stream of [child.stdout, child.stderr])
      stream.on("data", (chunk: Buffer) => (said += chunk.toString()));
    this.#children.push(child);
    return { child, said: () => said };
  }
}

/** Reads the output of `sagong doctor -o json`. */
export function reportOf({ code, stdout, stderr }: Outcome): Report {
  if (stdout === "") throw new Error(`the doctor has failed: ${stderr}`);
  const { findings } = JSON.parse(stdout) as Pick<Report, "findings">;
  return { code, findings, problems: findings.filter(({ level }) => level === "problem") };
}

async function stop(child: ChildProcess): Promise<void> {
  if (child.exitCode !== null || child.signalCode !== null) return;
  child.kill("SIGTERM");
  await once(child, "exit");
}
