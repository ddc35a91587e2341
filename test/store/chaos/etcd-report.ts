/** Collects the members' logs, and writes a run as a report that etcd's `tests/robustness` reads. */
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import {
  CommittedLog,
  encodeEtcdWal,
  type History,
  toEtcdOperations,
  toEtcdWatch,
} from "@sagong/robustness";
import type { ChaosCluster } from "./cluster.ts";

const WAL_PATH = "server-all/member/wal/0000000000000000-0000000000000000.wal";

export class EtcdReport {
  readonly #folder: string;
  readonly #log = new CommittedLog();

  /** Throws if the folder cannot be created. */
  constructor(folder: string) {
    mkdirSync(folder, { recursive: true });
    this.#folder = folder;
  }

  /** Call it before each fault, which may cost a member its log, and after the last write. */
  async collectLogs(
    cluster: ChaosCluster,
    { isLast }: { readonly isLast: boolean },
  ): Promise<void> {
    for (const member of cluster.members) {
      const status = isLast ? await cluster.statusOf(member) : undefined;
      this.#log.add(readSegments(join(member.dataDir, "member/log")), status?.commitIndex);
    }
  }

  /** Collects until the returned function is called, because a long fault outlasts the members' logs. */
  keepCollecting(cluster: ChaosCluster): () => void {
    const timer = setInterval(() => void this.collectLogs(cluster, { isLast: false }), 1_000);
    return () => clearInterval(timer);
  }

  write({ operations, watches }: History): void {
    const files = {
      "client-1/operations.json": toJsonLines(toEtcdOperations(operations)),
      "client-1/watch.json": toJsonLines(watches.map(toEtcdWatch)),
      [WAL_PATH]: encodeEtcdWal(this.#log.requests()),
    };
    for (const [name, content] of Object.entries(files)) {
      const path = join(this.#folder, name);
      mkdirSync(dirname(path), { recursive: true });
      writeFileSync(path, content);
    }
  }
}

function readSegments(dir: string): Uint8Array[] {
  try {
    const names = readdirSync(dir).filter((name) => name.endsWith(".wal"));
    return names.toSorted().map((name) => readFileSync(join(dir, name)));
  } catch (error) {
    // The member has just removed a segment. `write` fails if no other reading has its entries.
    if (error instanceof Error && "code" in error && error.code === "ENOENT") return [];
    throw error;
  }
}

function toJsonLines(values: readonly object[]): string {
  return values.map((value) => `${JSON.stringify(value)}\n`).join("");
}
