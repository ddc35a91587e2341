/** Setup file of the system tests: any error in the browser's log fails the current test. */
import { afterEach } from "vitest";
import { loggedErrors } from "./logged-errors.ts";

afterEach(() => {
  const errors = loggedErrors.splice(0);
  if (errors.length > 0) throw new Error(`errors in the browser's log:\n${errors.join("\n")}`);
});
