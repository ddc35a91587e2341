/**
 * A single member of the original etcd with its own ports and folder, as the reference for
 * comparisons.
 */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { freePorts } from "@sagong/base/testing";
import { MemberProcess } from "@sagong/orchestrator/stores";
import { retryUntil } from "./until.ts";

/** Much longer than necessary, for busy machines. */
const READY_LIMIT_MS = 60_000;

export class EtcdProcess {
  readonly #dir = mkdtempSync(join(tmpdir(), "sagong-etcd-"));
  readonly #process = new MemberProcess();
  #command: readonly string[] = [];
  endpoint = "";
  /** Environment variables for etcd, in addition to those of the current process. */
  env: Readonly<Record<string, string>> = {};

  /** Starts etcd. `program` comes from `findTool`. Resolves when it answers. */
  async start(
    program: string,
    flags: readonly string[] | ((endpoint: string) => readonly string[]) = [],
  ): Promise<void> {
    const [client, peer] = await freePorts(2);
    this.endpoint = `127.0.0.1:${client}`;
    const peerUrl = `http://127.0.0.1:${peer}`;
    this.#command = [
      program,
      `--data-dir=${join(this.#dir, "data")}`,
      `--listen-client-urls=http://${this.endpoint}`,
      `--advertise-client-urls=http://${this.endpoint}`,
      `--listen-peer-urls=${peerUrl}`,
      `--initial-advertise-peer-urls=${peerUrl}`,
      `--initial-cluster=default=${peerUrl}`,
      ...(typeof flags === "function" ? flags(this.endpoint) : flags),
    ];
    await this.#spawn();
  }

  /** Kills etcd, and starts it again with the same data and ports. */
  async restart(whileDown?: () => Promise<void>): Promise<void> {
    await this.#process.end("SIGKILL");
    try {
      await whileDown?.();
    } finally {
      await this.#spawn();
    }
  }

  async #spawn(): Promise<void> {
    this.#process.launch({ command: this.#command, env: { ...process.env, ...this.env } }, {});
    await retryUntil("etcd answers", READY_LIMIT_MS, async () => {
      const response = await fetch(`http://${this.endpoint}/health`);
      if (!response.ok) throw new Error(await response.text());
    });
  }

  /** Stops etcd. Use SIGKILL if the way in which it ends does not matter. */
  async stop(signal: "SIGKILL" | "SIGTERM" = "SIGTERM"): Promise<void> {
    await this.#process.end(signal);
    rmSync(this.#dir, { recursive: true, force: true });
  }
}
