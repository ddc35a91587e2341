/**
 * Runs every command on the pages for operators in order, and compares the output with the page.
 */
import { afterEach, describe, expect, it } from "vitest";
import { PageShell, readPages } from "./support/page-shell.ts";
import { findTool } from "../support/tools.ts";
import { retryUntil } from "../support/until.ts";

const PAGES = [
  ["store/operating#Start members by hand", "store/backups", "store/recovery"],
  ["store/from-etcd"],
];
const STEP_LIMIT_MS = 120_000;
const PAGE_LIMIT_MS = 600_000;
const hasTools = (["etcd", "etcdctl"] as const).every((tool) => findTool(tool));

describe.skipIf(!hasTools)("pages for operators", () => {
  let shell: PageShell;
  afterEach(() => shell.close());

  it.each(PAGES.map((pages) => ({ pages })))(
    "the commands in $pages work as printed",
    async ({ pages }) => {
      shell = new PageShell();
      for (const step of await readPages(pages)) {
        // Retries the command, as a user would do while a member is starting.
        await retryUntil(step.code, step.shown === undefined ? 0 : STEP_LIMIT_MS, async () => {
          expect(await shell.runStep(step)).toBe(step.shown);
        });
      }
    },
    PAGE_LIMIT_MS,
  );
});
