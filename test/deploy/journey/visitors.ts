/** The load on the shop: pages on new connections, and reads and writes on kept connections. */
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { createInterface } from "node:readline";
import { fileURLToPath } from "node:url";
import { DOMAIN, type Journey, seconds } from "./journey.ts";

export interface Visit {
  /** Start, by the wall clock. */
  readonly atMs: number;
  readonly ms: number;
  readonly address: string;
  readonly request: string;
  readonly failure?: string;
  /** The number of a confirmed order. */
  readonly order?: string | undefined;
}

const PROGRAM = fileURLToPath(new URL("visitors-main.ts", import.meta.url));
const SHOWN_FAILURES_MAX = 8;

/** Visits all servers during `work`, which sees the visits so far. */
export async function withVisitors<T>(
  { site, servers, rootFile, trace, orders }: Journey,
  work: (visits: readonly Visit[]) => Promise<T>,
): Promise<{ readonly result: T; readonly visits: readonly Visit[] }> {
  const [program, ...words] = [...site.laptop.prefix, process.execPath, PROGRAM];
  const args = [...words, DOMAIN, rootFile, ...servers.map(({ publicAddress }) => publicAddress)];
  const child = spawn(program, args, { stdio: ["pipe", "pipe", "inherit"] });
  const closed = once(child, "close");
  const visits: Visit[] = [];
  const lines = createInterface({ input: child.stdout }).on("line", (line) => {
    const visit = JSON.parse(line) as Visit; // The program prints this form.
    visits.push(visit);
    if (visit.order !== undefined) orders.push(visit.order);
    if (visit.failure) trace(describeVisit(visit));
  });
  try {
    await Promise.race([once(lines, "line"), closed]);
    const result = await work(visits);
    assert.equal(child.exitCode, null, "the visitors ended early");
    return { result, visits };
  } finally {
    child.stdin.end();
    await closed;
  }
}

/** Throws if a request has failed. Returns the figures of the load. */
export function expectNoFailure(visits: readonly Visit[]): string {
  const failed = visits.filter(({ failure }) => failure);
  const text = describeVisits(visits);
  const shown = failed.slice(0, SHOWN_FAILURES_MAX).map(describeVisit);
  assert.ok(failed.length === 0, [text, ...shown].join("\n"));
  return `${text}, the slowest took ${seconds(Math.max(...visits.map(({ ms }) => ms)))}`;
}

export function describeVisits(visits: readonly Visit[]): string {
  return `${visits.filter(({ failure }) => failure).length} of ${visits.length} requests failed`;
}

function describeVisit({ atMs, ms, address, request, failure }: Visit): string {
  return `${new Date(atMs).toISOString()} ${request} at ${address}, after ${ms} ms: ${failure}`;
}
