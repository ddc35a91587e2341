/**
 * Fails a test file that changes its worker's working folder and does not change it back. Otherwise
 * later files in that worker would fail, but only in some orders.
 */
import { afterAll } from "vitest";

const before = process.cwd();

// This hook is the first one of the file, so it runs after all others.
afterAll(() => {
  const after = workingFolder();
  if (after === before) return;
  process.chdir(before);
  throw new Error(`The file left the working folder at ${after}: expected ${before}`);
});

function workingFolder(): string {
  try {
    return process.cwd();
  } catch (error) {
    return `a deleted folder (${String(error)})`;
  }
}
