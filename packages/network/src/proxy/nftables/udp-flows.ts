/**
 * Deletes UDP flows to removed endpoints. UDP connections have no end: as long as a client keeps
 * sending, the kernel forwards its datagrams to the first endpoint, even if that endpoint is gone.
 */
import { execFile } from "node:child_process";
import { promisify } from "node:util";
import type { IpFamily } from "@sagong/api/meta";
import { errorText, hasCode, type Logger, TaskGroup } from "@sagong/base";
import { envWithToolPath } from "@sagong/base/real";
import type { ServiceRule } from "../service-rule.ts";

const execute = promisify(execFile);
/**
 * Maximum size of the flow list. It is enough for about 300,000 flows, which is the kernel's own
 * limit on most machines.
 */
const LIST_BYTES_MAX = 64 * 1024 * 1024;

/**
 * Allowed endpoints by destination, for example `10.96.0.10 53`, `* 30053` for a node port, or
 * `10.96.0.10 *` for all ports.
 */
export type LiveTargets = ReadonlyMap<string, ReadonlySet<string>>;

export interface StaleFlows {
  readonly dst: string;
  readonly port: string;
  /** The endpoint that answered or should have answered. */
  readonly endpoint: string;
}

/**
 * Returns the allowed endpoints for each destination in the `changed` rules. `rules` contains all
 * current rules.
 */
export function liveTargetsOf(
  rules: Iterable<ServiceRule>,
  changed: readonly ServiceRule[],
): LiveTargets {
  const targets = new Map<string, Set<string>>();
  for (const rule of changed)
    for (const front of udpDestinationsOf(rule)) targets.set(front, new Set());
  for (const rule of rules) {
    const { endpoints, external } = rule;
    for (const front of udpDestinationsOf(rule)) {
      const live = targets.get(front);
      if (!live) continue;
      for (const { address, port } of [...endpoints, ...external.endpoints, ...external.near])
        live.add(front.endsWith("*") ? address : `${address} ${port}`);
    }
  }
  return targets;
}

function udpDestinationsOf(rule: ServiceRule): readonly string[] {
  const others = rule.coversAllPorts ? [`${rule.clusterIp} *`] : [];
  if (rule.protocol !== "UDP") return others;
  const { clusterIp, externalIps, loadBalancerIps, port, nodePort } = rule;
  const fronts = [clusterIp, ...externalIps, ...loadBalancerIps].map((ip) => `${ip} ${port}`);
  return [...fronts, ...others, ...(nodePort === undefined ? [] : [`* ${nodePort}`])];
}

const FLOW =
  /src=\S+ dst=(?<dst>\S+) sport=\d+ dport=(?<port>\d+) .*?src=(?<endpoint>\S+) dst=\S+ sport=(?<endpointPort>\d+)/;

/**
 * Finds stale flows in the output of `conntrack -L`. Flows with the same endpoint appear only once.
 */
export function findStaleFlows(list: string, live: LiveTargets): readonly StaleFlows[] {
  const stale = new Map<string, StaleFlows>();
  for (const line of list.split("\n")) {
    const { dst = "", port = "", endpoint = "", endpointPort = "" } = FLOW.exec(line)?.groups ?? {};
    const targets = live.get(`${dst} ${port}`) ?? live.get(`* ${port}`);
    const isLive =
      targets?.has(`${endpoint} ${endpointPort}`) ?? live.get(`${dst} *`)?.has(endpoint);
    if (isLive !== false) continue;
    stale.set(`${dst} ${port} ${endpoint}`, { dst, port, endpoint });
  }
  return [...stale.values()];
}

export interface UdpFlowsOptions {
  /** The command `conntrack`, with an optional prefix that enters another network namespace. */
  readonly command: readonly string[];
  readonly families: readonly IpFamily[];
  /** Returns all current rules. */
  readonly rules: () => Iterable<ServiceRule>;
}

/**
 * Deletes stale flows in the background. Changes do not wait for the cleanup, because starting its
 * processes can take a second on a busy machine.
 */
export class UdpFlows {
  readonly #options: UdpFlowsOptions;
  readonly #logger: Logger;
  readonly #tasks: TaskGroup;
  #changed: ServiceRule[] = [];
  #isBusy = false;
  #canDeleteFlows = true;

  constructor(options: UdpFlowsOptions, logger: Logger) {
    this.#options = options;
    this.#logger = logger;
    this.#tasks = new TaskGroup((error) => this.#warn(errorText(error)));
  }

  /**
   * Deletes the flows that lost their endpoint through a change. `changed` contains the old and the
   * new versions of the rules.
   */
  scheduleCleanup(changed: readonly ServiceRule[]): void {
    if (!this.#canDeleteFlows) return;
    this.#changed.push(...changed.filter((rule) => udpDestinationsOf(rule).length > 0));
    if (this.#isBusy || this.#changed.length === 0) return;
    this.#isBusy = true;
    this.#tasks.run("forget", () => this.#deleteAllStaleFlows());
  }

  settled(): Promise<void> {
    return this.#tasks.settled();
  }

  async #deleteAllStaleFlows(): Promise<void> {
    while (this.#changed.length > 0) {
      const changed = this.#changed.splice(0);
      for (const family of this.#options.families) {
        const own = changed.filter((rule) => rule.family === family);
        if (own.length === 0 || !this.#canDeleteFlows) continue;
        await this.#deleteStaleFlows(family, own).catch((error: unknown) => {
          this.#canDeleteFlows = !hasCode(error, "ENOENT");
          this.#warn(this.#canDeleteFlows ? errorText(error) : "needs the program conntrack");
        });
      }
    }
    this.#isBusy = false;
  }

  async #deleteStaleFlows(family: IpFamily, changed: readonly ServiceRule[]): Promise<void> {
    const [program = "", ...first] = this.#options.command;
    const run = async (action: string, ...flow: readonly string[]): Promise<string> => {
      const udp = ["-f", family === "IPv4" ? "ipv4" : "ipv6", "-p", "udp"]; // Needed to get port numbers.
      const args = [...first, action, ...udp, ...flow];
      return (await execute(program, args, { maxBuffer: LIST_BYTES_MAX, env: envWithToolPath() }))
        .stdout;
    };
    const list = await run("-L");
    // Uses the current rules, because there may have been another change in the meantime.
    for (const flow of findStaleFlows(list, liveTargetsOf(this.#options.rules(), changed))) {
      const { dst, port, endpoint } = flow;
      await run("-D", "--orig-dst", dst, "--orig-port-dst", port, "--reply-src", endpoint).catch(
        (error: unknown) => {
          // conntrack fails if the flow has already ended.
          if (!errorText(error).includes("0 flow entries")) throw error;
        },
      );
    }
  }

  #warn(error: string): void {
    this.#logger.warn("UDP clients may keep using endpoints that no longer exist", { error });
  }
}
