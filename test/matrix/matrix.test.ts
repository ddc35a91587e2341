/** One scenario on the kinds of machines that people have. `npm run verify -- matrix` runs other rows. */
import { rmSync } from "node:fs";
import { afterAll, beforeAll, describe, it } from "vitest";
import { canRunMatrix, makeKit } from "./kit.ts";
import { nameOf, ROWS } from "./rows.ts";
import { runRow } from "./run-row.ts";

const LIMIT_MS = 600_000;

describe.skipIf(!canRunMatrix())("the matrix", () => {
  let kit: string;

  beforeAll(async () => {
    kit = await makeKit();
  }, LIMIT_MS);
  afterAll(() => rmSync(kit, { recursive: true }));

  it.each(ROWS.map((row) => [nameOf(row), row] as const))(
    "runs pods and leaves nothing behind on the machine %s",
    (_name, row) => runRow(kit, row),
    LIMIT_MS,
  );
});
