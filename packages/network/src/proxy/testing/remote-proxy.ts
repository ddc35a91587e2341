/**
 * Runs a `ServiceProxy` in a separate process, because a proxy must be in the network namespace
 * that it serves. The test uses this class. In the other process, a small program calls
 * `serveProxy`. `emitProgram` returns that program's path, and arguments may follow the path.
 */
import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { createInterface } from "node:readline";
import type { NetworkNamespace } from "@sagong/base/testing";
import type { NodeNetwork, RuleChange, ServiceProxy } from "../service-proxy.ts";
import type { ServiceRule } from "../service-rule.ts";

interface Change {
  readonly set: readonly (readonly [string, ServiceRule])[];
  readonly removed: readonly string[];
  readonly node: NodeNetwork;
}

interface Reply {
  readonly refused?: readonly (readonly [string, string])[];
  readonly error?: string;
}

/** Serves the proxy until the input ends, and then closes it. */
export async function serveProxy(proxy: ServiceProxy): Promise<void> {
  for await (const line of createInterface({ input: process.stdin })) {
    const { set, removed, node } = JSON.parse(line) as Change; // `apply` writes this type.
    const reply: Reply = await proxy.apply({ set: new Map(set), removed, node }).then(
      (refused) => ({ refused: [...refused] }),
      (error: unknown) => ({ error: String(error) }),
    );
    process.stdout.write(`${JSON.stringify(reply)}\n`);
  }
  await proxy.close();
}

export class RemoteProxy implements ServiceProxy {
  readonly name: string;
  readonly #process: ChildProcess;
  readonly #replies: AsyncIterator<string>;

  constructor(name: string, network: NetworkNamespace, program: readonly string[]) {
    this.name = name;
    const [enter = "", ...args] = [...network.entrance, process.execPath, ...program];
    const child = spawn(enter, args, { stdio: ["pipe", "pipe", "inherit"] });
    this.#process = child;
    this.#replies = createInterface({ input: child.stdout })[Symbol.asyncIterator]();
  }

  /** Sends a change. Only one call at a time. */
  async apply({ set, removed, node }: RuleChange): Promise<ReadonlyMap<string, string>> {
    const change: Change = { set: [...set], removed, node };
    this.#process.stdin?.write(`${JSON.stringify(change)}\n`);
    const { done, value } = await this.#replies.next();
    if (done === true) throw new Error(`The process of ${this.name} has ended`);
    const { refused, error } = JSON.parse(value) as Reply; // `serveProxy` writes this type.
    if (refused) return new Map(refused);
    throw new Error(`${this.name}: ${error}`);
  }

  async close(): Promise<void> {
    if (this.#process.exitCode !== null || this.#process.signalCode !== null) return;
    const ended = once(this.#process, "exit");
    this.#process.stdin?.end();
    await ended;
  }
}
