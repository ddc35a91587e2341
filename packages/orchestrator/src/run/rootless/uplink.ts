/**
 * Connects a cluster's network namespace with other machines, by pasta(1) or slirp4netns(1). Both
 * turn its IPv4 packets into sockets of this user. They get no access to the machine's localhost.
 *
 * slirp4netns comes first, because Debian 12's pasta mishandles half-closed connections
 * (docs/design/control-loops.md). pasta also ends if the machine has no default route. So the programs are tried in turn
 * for as long as the cluster runs.
 */
import { spawn } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { type Clock, delay, sleep } from "@sagong/base";
import { findExecutable, toolFolders } from "@sagong/base/real";
import { examineTun } from "@sagong/node/runtime";
import { defaultAddress } from "../../layout/machine-address.ts";
import { LogFile } from "../log-file.ts";

export interface UplinkOptions {
  /** A process in the namespace. */
  readonly pid: number;
  readonly logDir: string;
}

export interface UplinkDependencies {
  readonly clock: Clock;
  readonly say: (sentence: string) => void;
}

const INTERFACE = "uplink";
/**
 * Reserved for network tests (RFC 2544). The programs' default ranges would hide the router or name
 * server in some networks.
 */
const NETWORK = "198.19.255";

/** Maps each program to its arguments. The preferred program comes first. */
const PROGRAMS: Readonly<Record<string, string>> = {
  slirp4netns: `--configure --mtu=65520 --cidr=${NETWORK}.0/24 --disable-host-loopback --disable-dns PID ${INTERFACE}`,
  pasta: `--foreground --quiet --config-net --ipv4-only --ns-ifname ${INTERFACE} --address ${NETWORK}.100 --netmask 24 --gateway ${NETWORK}.2 --no-map-gw -t none -u none -T none -U none PID`,
};

/**
 * Runs a command and kills it when standard input closes. This works even if this process is
 * killed.
 */
const WITH_PARENT = 'exec 3<&0; (read -r _ <&3; kill -KILL 0) >/dev/null 2>&1 & exec "$@"';

const RETRY_MS = 3_000;
const POLL_MS = 20;
/** Maximum time that a start waits for the route to the outside. */
const ROUTE_LIMIT_MS = 5_000;

export class Uplink {
  readonly #pid: number;
  readonly #dependencies: UplinkDependencies;
  readonly #log: LogFile;
  readonly #closing = new AbortController();
  readonly #running: Promise<void>;
  /** Whether all programs have been tried once. */
  #hasTried = false;

  constructor({ pid, logDir }: UplinkOptions, dependencies: UplinkDependencies) {
    this.#pid = pid;
    this.#dependencies = dependencies;
    this.#log = new LogFile(join(logDir, "uplink.log"), dependencies);
    this.#running = this.#keepRunning();
  }

  /**
   * Resolves when the namespace has a route, or when it is clear that none is available for now.
   */
  async settled(): Promise<void> {
    const { clock } = this.#dependencies;
    const untilMs = clock.monotonicMs() + ROUTE_LIMIT_MS;
    while (!this.#hasTried && !this.#hasRoute() && clock.monotonicMs() < untilMs)
      await delay(clock, POLL_MS);
  }

  async close(): Promise<void> {
    this.#closing.abort();
    await this.#running;
    await this.#log.close();
  }

  #hasRoute(): boolean {
    return readFileSync(`/proc/${this.#pid}/net/route`, "utf8").includes(`${INTERFACE}\t00000000`);
  }

  async #keepRunning(): Promise<void> {
    const { clock, say } = this.#dependencies;
    const { signal } = this.#closing;
    while (!signal.aborted) {
      const failures: string[] = [];
      for (const [name, words] of Object.entries(PROGRAMS)) {
        const program = findExecutable(name, toolFolders());
        // The start has reported a missing program or device.
        if (program === undefined || examineTun() !== "usable" || signal.aborted) continue;
        const args = words.replace("PID", String(this.#pid)).split(" ");
        failures.push(`${name} has ended (${await this.#run([program, ...args])})`);
      }
      // Without a default route, the machine itself reaches no other network.
      if (!this.#hasTried && !signal.aborted && failures.length > 0 && defaultAddress())
        say(`Pods cannot reach other machines: ${failures.join(", ")}; trying again`);
      this.#hasTried = true;
      await sleep(clock, RETRY_MS, signal);
    }
  }

  /** Resolves with the program's last line when it has ended. */
  async #run(command: readonly string[]): Promise<string> {
    const child = spawn("/bin/sh", ["-c", WITH_PARENT, "uplink", ...command], { detached: true });
    const end = (): void => void child.stdin.destroy();
    this.#closing.signal.addEventListener("abort", end);
    let last = "";
    child.stdout.resume();
    child.stderr.on("data", (chunk: Buffer) => {
      if (!this.#hasTried) this.#log.write(chunk); // Later attempts repeat the same words.
      const lines = chunk.toString().split("\n");
      last = lines.findLast((line) => line !== "" && !line.endsWith("to syslog")) ?? last;
    });
    child.on("error", (error) => (last = error.message));
    const how = await new Promise<string>((resolve) => {
      child.once("close", (code, signal) => resolve(signal ?? (last || `exit code ${code}`)));
    });
    this.#closing.signal.removeEventListener("abort", end);
    end();
    return how;
  }
}
