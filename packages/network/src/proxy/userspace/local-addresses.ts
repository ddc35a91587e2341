/**
 * Adds service addresses to this machine, because Linux processes can only listen on local
 * addresses. The addresses belong to a dummy interface, like kube-proxy's kube-ipvs0. They
 * disappear together with the interface, and a killed proxy leaves only one interface behind. The
 * system does not list the interface as running, so node ports do not use its addresses.
 */
import { parseIp, parseRange, rangeHolds } from "@sagong/api/meta";
import { errorText, type Logger } from "@sagong/base";
import { runTool } from "../../nftables/run-tool.ts";
import type { ServiceRule } from "../service-rule.ts";

export interface LocalAddressesOptions {
  /** Only addresses in these ranges may be added. Other addresses may belong to another machine. */
  readonly ranges: readonly string[];
  /** Name of the interface. The kernel allows up to 15 characters. */
  readonly interfaceName: string;
}

const NAME_LENGTH = 15;

export class LocalAddresses {
  readonly #ranges;
  readonly #name: string;
  readonly #logger: Logger;
  /** Addresses of the interface. Undefined before the first call. */
  #known: ReadonlySet<string> | undefined;

  constructor({ ranges, interfaceName }: LocalAddressesOptions, logger: Logger) {
    this.#ranges = ranges.flatMap((text) => parseRange(text) ?? []);
    this.#name = interfaceName.slice(0, NAME_LENGTH);
    this.#logger = logger;
  }

  /**
   * Makes the interface hold exactly the addresses in `rules`. If the system refuses an address,
   * the later attempt to listen on that address reports the problem.
   */
  async syncAddresses(rules: Iterable<ServiceRule>): Promise<void> {
    if (this.#ranges.length === 0) return;
    const wanted = new Set<string>();
    for (const { clusterIp, loadBalancerIps, externalIps } of rules) {
      for (const address of [clusterIp, ...loadBalancerIps, ...externalIps]) {
        if (this.#isInRanges(address)) wanted.add(address);
      }
    }
    const known = this.#known ?? new Set();
    const lines = [
      ...(this.#known
        ? []
        : [`link delete ${this.#name}`, `link add ${this.#name} up type bridge`]),
      ...[...known].filter((one) => !wanted.has(one)).map((one) => this.#line("delete", one)),
      ...[...wanted].filter((one) => !known.has(one)).map((one) => this.#line("replace", one)),
    ];
    this.#known = wanted;
    if (lines.length > 0) await this.#run(lines);
  }

  async close(): Promise<void> {
    if (this.#known) await this.#run([`link delete ${this.#name}`]);
    this.#known = undefined;
  }

  #isInRanges(text: string): boolean {
    const address = parseIp(text);
    return address !== undefined && this.#ranges.some((range) => rangeHolds(range, address));
  }

  #line(action: "replace" | "delete", address: string): string {
    const prefix = address.includes(":") ? 128 : 32;
    const flag = action === "replace" && prefix === 128 ? " nodad" : "";
    return `address ${action} ${address}/${prefix} dev ${this.#name}${flag}`;
  }

  async #run(lines: readonly string[]): Promise<void> {
    // With -force the command continues after an error. The first line fails, for example, if no
    // interface was left behind.
    await runTool("ip", ["-force", "-batch", "-"], `${lines.join("\n")}\n`).catch(
      (error: unknown) => this.#logger.debug("addresses were refused", { error: errorText(error) }),
    );
  }
}
