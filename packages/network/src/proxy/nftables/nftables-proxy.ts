/**
 * Service proxy in the kernel: nftables forwards the first packet of a connection to an endpoint,
 * and all later packets follow. This process only changes the table. Connections also work while
 * the process is not running.
 *
 * N1 A change is one transaction for both address families. No packet ever sees a partial change.
 * N2 Existing connections keep their endpoints, even while the table is rebuilt, because the kernel stores
 *    them separately.
 * N3 Work that must start a process runs beside small changes. On a busy machine a new process takes a
 *    second, and until then a removed endpoint would still get connections.
 */
import type { IpFamily } from "@sagong/api/meta";
import { errorText, type Logger, TaskGroup, Mutex } from "@sagong/base";
import { Nftables, NftablesError } from "../../nftables/nftables.ts";
import { DIALECTS } from "./ruleset/dialect.ts";
import { type TableOptions, tableText } from "./ruleset/table.ts";
import { TableState } from "./ruleset/table-state.ts";
import type { NodeNetwork, RuleChange, ServiceProxy } from "../service-proxy.ts";
import type { ServiceRule } from "../service-rule.ts";
import { raiseCloseWaitTimeout } from "./close-wait-timeout.ts";
import { findLoopbackProblems } from "./loopback-faults.ts";
import { affinityRestoreCommands } from "./keep-session-affinity.ts";
import { UdpFlows } from "./udp-flows.ts";

export interface NftablesProxyOptions extends Pick<TableOptions, "listsEndpoints"> {
  /** Name of the table. Each proxy on a machine needs its own. */
  readonly tableName: string;
  readonly nodePortAddresses: TableOptions["nodePortAddresses"];
  readonly clusterRanges: readonly string[];
  readonly masqueradeAll: boolean;
  /** Whether to remove the rules on exit. Otherwise they continue to work without this process. */
  readonly cleanupOnExit: boolean;
  /** Command prefix for `nft` and `conntrack` that enters another network namespace. */
  readonly entrance?: readonly string[];
}

const FAMILIES: readonly IpFamily[] = ["IPv4", "IPv6"];

/** Resolves with the reason if the kernel refuses the proxy's rules, for example without `numgen`. */
export function findNftablesProblem(): Promise<string | undefined> {
  const table = tableText({
    name: "sagong-trial",
    family: "IPv4",
    nodePortAddresses: "all",
    listsEndpoints: true,
  });
  const text = `${table}add rule ip sagong-trial find numgen random mod 2 == 0 return\n`;
  return new Nftables({ command: ["nft", "--check"] }).run(text).then(() => undefined, errorText);
}

export class NftablesProxy implements ServiceProxy {
  readonly name = "nftables";
  readonly #options: NftablesProxyOptions;
  readonly #families: readonly IpFamily[];
  readonly #logger: Logger;
  readonly #nftables: Nftables;
  readonly #flows: UdpFlows;
  readonly #background: TaskGroup;
  readonly #rules = new Map<string, ServiceRule>();
  /** Old and new versions of rules whose changes the kernel has not accepted yet. */
  readonly #changed: ServiceRule[] = [];
  /** State of the kernel's tables. Undefined if it is unknown and the tables must be rebuilt. */
  #tables: ReadonlyMap<IpFamily, TableState> | undefined;
  #node: NodeNetwork = { addresses: [], podRanges: [] };
  #hasApplied = false;
  readonly #mutex = new Mutex();

  private constructor(
    options: NftablesProxyOptions,
    families: readonly IpFamily[],
    logger: Logger,
  ) {
    const { entrance = [] } = options;
    this.#options = options;
    this.#families = families;
    this.#logger = logger;
    this.#nftables = new Nftables({ command: [...entrance, "nft"] });
    const command = [...entrance, "conntrack"];
    this.#flows = new UdpFlows({ command, families, rules: () => this.#rules.values() }, logger);
    this.#background = new TaskGroup((error) =>
      logger.warn("cannot keep an nft process ready", { error: errorText(error) }),
    );
  }

  /**
   * Checks whether the proxy can work, without changing anything. Rejects with `NftablesError` if
   * permissions or kernel features are missing.
   */
  static async open(options: NftablesProxyOptions, logger: Logger): Promise<NftablesProxy> {
    const nftables = new Nftables({ command: [...(options.entrance ?? []), "nft", "--check"] });
    const families: IpFamily[] = [];
    const faults: unknown[] = [];
    for (const family of FAMILIES) {
      const text = tableText({ ...options, name: options.tableName, family });
      await nftables.run(text).then(
        () => families.push(family),
        (error: unknown) => faults.push(error),
      );
    }
    if (families.length === 0 && !options.listsEndpoints)
      return NftablesProxy.open({ ...options, listsEndpoints: true }, logger);
    if (families.length === 0) throw faults[0];
    for (const error of faults) {
      logger.warn("an IP family is not served", { error: errorText(error) });
    }
    return new NftablesProxy(options, families, logger);
  }

  apply(change: RuleChange): Promise<ReadonlyMap<string, string>> {
    return this.#mutex.run(() => this.#apply(change));
  }

  /**
   * Restores the tables if another program has removed them, for example with `nft flush ruleset`.
   * Also deletes unused chains and sets.
   */
  restore(): Promise<void> {
    return this.#mutex.run(async () => {
      if (!this.#hasApplied) return;
      if (this.#tables && (await this.#tablesExist()))
        return this.#deleteUnusedChains(this.#tables);
      this.#logger.warn("the nftables table was deleted: creating it again", {
        table: this.#options.tableName,
      });
      await this.#rebuild();
    });
  }

  close(): Promise<void> {
    return this.#mutex.run(async () => {
      await Promise.all([this.#flows.settled(), this.#background.settled()]);
      await this.#nftables.close();
      if (this.#options.cleanupOnExit) await removeTables(this.#nftables, this.#options.tableName);
    });
  }

  /**
   * Checks whether the tables exist by sending a no-op change. Listing the tables would need an
   * additional process.
   */
  async #tablesExist(): Promise<boolean> {
    const chains = this.#families.map((family) => `add chain ${this.#tableOf(family)} refuse\n`);
    try {
      await this.#nftables.runInSession(chains.join(""));
      return true;
    } catch (error) {
      if (error instanceof NftablesError && error.fault === "refused") return false;
      throw error;
    }
  }

  async #apply({ set, removed, node }: RuleChange): Promise<ReadonlyMap<string, string>> {
    const gone = removed.flatMap((key) => this.#rules.get(key) ?? []);
    const before = [...set.keys()].flatMap((key) => this.#rules.get(key) ?? []);
    for (const key of removed) this.#rules.delete(key);
    for (const [key, rule] of set) this.#rules.set(key, rule);
    this.#changed.push(...gone, ...before, ...set.values());
    this.#node = node;
    this.#hasApplied = true;
    const refused = this.#tables
      ? await this.#changeTables(this.#tables, { set, removed, node })
      : await this.#rebuild();
    this.#flows.scheduleCleanup(this.#changed.splice(0));
    return new Map([...(await findLoopbackProblems(set, this.#options.entrance)), ...refused]);
  }

  async #changeTables(
    tables: ReadonlyMap<IpFamily, TableState>,
    change: RuleChange,
  ): Promise<ReadonlyMap<string, string>> {
    const { script, refused } = this.#scriptOf(tables, change);
    if (script === "") return refused;
    try {
      await this.#nftables.runInSession(script);
      return refused;
    } catch (error) {
      // Either another program has changed the table, or this is a bug of ours. A complete rebuild
      // solves both.
      this.#logger.warn("the nftables table differs from what is expected: creating it again", {
        error: errorText(error),
      });
      return this.#rebuild();
    }
  }

  /** Rebuilds everything in one transaction. This also replaces the tables of a previous proxy. */
  async #rebuild(): Promise<ReadonlyMap<string, string>> {
    this.#tables = undefined;
    const { tableName: name } = this.#options;
    const tables = new Map(
      this.#families.map((family) => [family, new TableState({ ...this.#options, name, family })]),
    );
    const empty = this.#families.map((family) => tableText({ ...this.#options, name, family }));
    const change = { set: this.#rules, removed: [], node: this.#node };
    const { script, refused } = this.#scriptOf(tables, change);
    await this.#nftables.run(
      [...empty, script, await this.#affinityRestoreScript(tables)].join(""),
    );
    this.#tables = tables;
    this.#background.run("prepare", () => this.#nftables.prepare());
    // The setting exists only after the table has made the kernel load conntrack.
    this.#background.run("timeout", () =>
      raiseCloseWaitTimeout(this.#options.entrance).catch((error: unknown) =>
        this.#logger.warn("half-closed connections may be cut after a minute", {
          error: errorText(error),
        }),
      ),
    );
    return refused;
  }

  async #affinityRestoreScript(tables: ReadonlyMap<IpFamily, TableState>): Promise<string> {
    let script = "";
    for (const [family, table] of tables) {
      const sets = table.affinitySetNames();
      if (sets.size === 0) continue;
      const listing = await this.#nftables.run(`list sets ${DIALECTS[family].ip}\n`);
      script += affinityRestoreCommands(listing, this.#tableOf(family), sets);
    }
    return script;
  }

  #scriptOf(
    tables: ReadonlyMap<IpFamily, TableState>,
    { set, removed, node }: RuleChange,
  ): { readonly script: string; readonly refused: ReadonlyMap<string, string> } {
    const refused = new Map<string, string>();
    let script = "";
    for (const [family, table] of tables) {
      const own = new Map([...set].filter(([, rule]) => rule.family === family));
      const change = table.applyChange({ set: own, removed });
      script += change.script + table.updateNodeAddresses(node);
      for (const [key, fault] of change.refused) refused.set(key, fault);
    }
    for (const [key, { family }] of set) {
      if (!tables.has(family))
        refused.set(key, `the kernel of this machine does not support nftables for ${family}`);
    }
    return { script, refused };
  }

  /**
   * Deletes unused chains and sets. If the kernel still uses some of them, the next call tries
   * again.
   */
  async #deleteUnusedChains(tables: ReadonlyMap<IpFamily, TableState>): Promise<void> {
    for (const table of tables.values()) {
      const { script, done } = table.planCleanup();
      if (script === "") continue;
      await this.#nftables.runInSession(script).then(done, (error: unknown) => {
        if (!(error instanceof NftablesError)) throw error;
        this.#logger.debug("chains are still held", { error: error.message });
      });
    }
  }

  #tableOf(family: IpFamily): string {
    return `${DIALECTS[family].ip} ${this.#options.tableName}`;
  }
}

/** Removes the tables that a proxy has left behind. */
export async function removeTables(nftables: Nftables, name: string): Promise<void> {
  for (const family of FAMILIES) {
    const table = `${DIALECTS[family].ip} ${name}`;
    // The table is added first, because deleting a missing table is an error.
    await nftables.run(`add table ${table}\ndelete table ${table}\n`);
  }
}
