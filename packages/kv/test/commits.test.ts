import { readdirSync, readFileSync } from "node:fs";
import { expect, it } from "vitest";

const SOURCE = new URL("../src/", import.meta.url);

it("only StorePhase commits a database that a store serves", () => {
  const committers = readdirSync(SOURCE, { recursive: true, encoding: "utf8" })
    .map((path) => path.replaceAll("\\", "/"))
    .filter(
      (path) =>
        path.endsWith(".ts") && !/^(?:backend|public-client|testing)\/|\.test\.ts$/.test(path),
    )
    .filter((path) => readFileSync(new URL(path, SOURCE), "utf8").includes(".commit("));
  const beforeServing = ["backup/restore-member.ts", "mvcc/index-builder.ts"];
  expect(committers.toSorted()).toEqual([...beforeServing, "mvcc/store-phase.ts"]);
});
