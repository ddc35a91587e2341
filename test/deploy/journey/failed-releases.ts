/** Releases that fail. Each must name the cause, and leave the old release serving. */
import assert from "node:assert/strict";
import { rmSync, writeFileSync } from "node:fs";
import { retryUntil } from "../../support/until.ts";
import type { TestServer } from "../support/test-server.ts";
import {
  appendToFile,
  changeOneLine,
  type CommandResult,
  findDatabaseServer,
  inspect,
  type Journey,
  liveVersions,
  sagong,
  sagongOrThrow,
  seconds,
  type Step,
} from "./journey.ts";
import { expectNoFailure, withVisitors } from "./visitors.ts";

interface Fault {
  readonly cause: RegExp;
  /** Runs the release with the fault. Removes the fault afterwards. */
  readonly release: () => Promise<CommandResult>;
  /** Whether the cluster can know the cause. */
  readonly showsInWhy?: boolean;
}

const DEPLOY = ["deploy", "--yes"];
const FULL_DISK = /disk is full/;
/** PostgreSQL itself cannot write to a disk without any space. */
const DATABASE_ROOM_BYTES = 24 * 1024 ** 2;
const RECOVERY_MS = 60_000;
/** Long enough for each node to notice its full disk, and to evict pods. */
const FULL_DISK_MS = 30_000;

export const brokenImage: Step = (journey) =>
  expectFailure(journey, {
    cause: /Cannot find package 'forgotten'/,
    showsInWhy: true,
    release: () => {
      const undo = appendToFile(journey, "api/server.mjs", 'import "forgotten";\n');
      return sagong(journey, DEPLOY).finally(undo);
    },
  });

/** The API keeps its version, because it would change before the proxy that depends on it. */
export const wrongPort: Step = async (journey) => {
  const before = await liveVersions(journey);
  const { result, visits } = await withVisitors(journey, async () => {
    const file = `${journey.site.project}/wrong-port.yaml`;
    writeFileSync(file, "services: { web: { x-port: 8081 } }\n");
    const words = [...DEPLOY, "--timeout=20s", "-f", "compose.yaml", "-f", "wrong-port.yaml"];
    const { code, output, ms } = await sagong(journey, words).finally(() => rmSync(file));
    assert.equal(code, 1, `exit code ${code}:\n${output}`);
    assert.match(output, /failed: .*web.* is not ready[^]*8081/);
    assert.deepEqual(await liveVersions(journey), before);
    return `the release names port 8081, and fails after ${seconds(ms)}`;
  });
  return `${result}; ${expectNoFailure(visits)}`;
};

export const failingMigration: Step = (journey) =>
  expectFailure(journey, {
    cause: /relation "missing" does not exist/,
    showsInWhy: true,
    release: () => {
      const undo = appendToFile(journey, "api/migrate.mjs", 'await query("table missing");\n');
      return sagong(journey, DEPLOY).finally(undo);
    },
  });

export const fullDisks: Step = (journey) =>
  expectFailure(journey, {
    cause: FULL_DISK,
    release: () => releaseWithFullDisks(journey, journey.servers, DATABASE_ROOM_BYTES),
  });

/** The release goes to the other servers, unless the full server's store has raised its alarm. */
export const oneFullDisk: Step = async (journey) => {
  const database = await findDatabaseServer(journey);
  const full = journey.servers.filter((server) => server !== database).slice(0, 1);
  const before = await liveVersions(journey);
  const { result, visits } = await withVisitors(journey, async () => {
    const version = changeOneLine(journey);
    const { code, output } = await releaseWithFullDisks(journey, full, 0);
    assert.match(output, FULL_DISK);
    assert.deepEqual(await liveVersions(journey), code === 0 ? [version] : before);
    return `"${FULL_DISK.exec(output)?.[0]}", and the release ${code === 0 ? "succeeds" : "stops"}`;
  });
  return `${result}; ${expectNoFailure(visits)}`;
};

export const cutConnection: Step = (journey) =>
  expectFailure(journey, {
    cause: /the ssh connection to \S+ was cut/,
    release: async () => {
      let cut: Promise<unknown> | undefined;
      const result = await sagong(journey, DEPLOY, (line) => {
        // Only one server has a connection, so the others report an error.
        if (line.startsWith("Running "))
          cut ??= Promise.allSettled(journey.servers.map((server) => server.cutSsh()));
      });
      await cut;
      return result;
    },
  });

async function expectFailure(journey: Journey, fault: Fault): Promise<string> {
  const before = await liveVersions(journey);
  const { result, visits } = await withVisitors(journey, async () => {
    changeOneLine(journey);
    const { code, output, ms } = await fault.release();
    assert.equal(code, 1, `exit code ${code}:\n${output}`);
    assert.match(output, fault.cause);
    assert.deepEqual(await liveVersions(journey), before);
    if (fault.showsInWhy) assert.match((await inspect(journey, ["why"])).output, fault.cause);
    const version = changeOneLine(journey);
    const next = await sagongOrThrow(journey, DEPLOY);
    assert.deepEqual(await liveVersions(journey), [version]);
    return `"${fault.cause.exec(output)?.[0]}" after ${seconds(ms)}; the next release took ${seconds(next.ms)}`;
  });
  return `${result}; ${expectNoFailure(visits)}`;
}

async function releaseWithFullDisks(
  journey: Journey,
  servers: readonly TestServer[],
  leftBytes: number,
): Promise<CommandResult> {
  const frees = await Promise.all(servers.map((server) => server.fillDisk(leftBytes)));
  try {
    await new Promise((resolve) => setTimeout(resolve, FULL_DISK_MS));
    assert.doesNotMatch((await inspect(journey, ["get", "nodes"])).output, /NotReady/);
    return await sagong(journey, DEPLOY);
  } finally {
    await Promise.all(frees.map((free) => free()));
    await retryUntil("the cluster notices the free space", RECOVERY_MS, async () => {
      const probe = ["annotate", "namespace/default", "--overwrite", `checked=${Date.now()}`];
      assert.equal((await inspect(journey, probe)).code, 0, "the store refuses writes");
      assert.doesNotMatch((await inspect(journey, ["why", "nodes"])).output, /disk/i);
    });
  }
}
