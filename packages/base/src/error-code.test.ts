import { readFileSync } from "node:fs";
import { runInNewContext } from "node:vm";
import { expect, it } from "vitest";
import { hasCode } from "./error-code.ts";

it("hasCode() recognizes a system error from any source", () => {
  const caught = runInNewContext("try { read('/none'); } catch (error) { error }", {
    read: (path: string) => readFileSync(path),
  }) as unknown;
  expect(hasCode(caught, "ENOENT")).toBe(true);
  const foreign = runInNewContext(
    "Object.assign(new Error('gone'), { code: 'ENOENT' })",
  ) as unknown;
  expect(foreign).not.toBeInstanceOf(Error);
  expect([hasCode(foreign, "ENOENT"), hasCode(foreign, "EACCES")]).toEqual([true, false]);
  expect([undefined, null, "ENOENT", {}].some((other) => hasCode(other, "ENOENT"))).toBe(false);
});
