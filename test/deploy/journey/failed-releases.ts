/** Releases that fail. Each must name the cause, and leave the old release serving. */
import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import { rmSync, writeFileSync } from "node:fs";
import {
  appendToFile,
  changeOneLine,
  type CommandResult,
  inspect,
  type Journey,
  liveVersions,
  sagong,
  sagongOrThrow,
  seconds,
  type Step,
} from "./journey.js";
import { expectNoFailure, withVisitors } from "./visitors.js";

interface Fault {
  readonly cause: RegExp;
  /** Runs the release with the fault. Removes the fault afterwards. */
  readonly release: () => Promise<CommandResult>;
  /** Whether the cluster can know the cause. */
  readonly showsInWhy?: boolean;
}

const DEPLOY = ["deploy", "--yes"];
const LARGE_FILE_BYTES = 32 * 1024 ** 2;
/** Long enough for each node to notice its full disk. */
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

export const failingMigration: Step = (journey) =>
  expectFailure(journey, {
    cause: /relation "missing" does not exist/,
    showsInWhy: true,
    release: () => {
      const undo = appendToFile(journey, "api/migrate.mjs", 'await query("table missing");\n');
      return sagong(journey, DEPLOY).finally(undo);
    },
  });

/** The database keeps working in the space that is left, but the new layer does not fit. */
export const fullDisks: Step = (journey) =>
  expectFailure(journey, {
    cause: /disk.* full|no space left/i,
    release: async () => {
      const file = `${journey.site.project}/api/video.bin`;
      writeFileSync(file, randomBytes(LARGE_FILE_BYTES));
      const filled = journey.servers.map((server) => server.fillDisk(LARGE_FILE_BYTES * 0.75));
      const frees = await Promise.all(filled);
      try {
        await new Promise((resolve) => setTimeout(resolve, FULL_DISK_MS));
        return await sagong(journey, DEPLOY);
      } finally {
        rmSync(file);
        await Promise.all(frees.map((free) => free()));
      }
    },
  });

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
