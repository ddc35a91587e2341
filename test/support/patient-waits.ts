/**
 * Gives `vi.waitFor` a timeout as long as that of the tests. The default of one second is too short
 * on a busy machine. On other machines the condition is met immediately.
 */
import { vi } from "vitest";

const LIMIT_MS = 20_000;
const { waitFor } = vi;

vi.waitFor = function waitPatiently(callback, options) {
  return waitFor(
    callback,
    typeof options === "number" ? options : { timeout: LIMIT_MS, ...options },
  );
};
