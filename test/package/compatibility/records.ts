/** The files in `released/`, which `npm run verify -- record-release` writes. They never change afterwards. */
import { readFileSync, writeFileSync } from "node:fs";
import { repositoryRoot } from "../../support/repository-root.ts";
import { type Facts, factsText, parseFacts } from "./facts.ts";
import type { TypeGraph } from "./type-graph.ts";

export interface ReleaseRecord {
  readonly types: TypeGraph;
  readonly cluster: Facts;
}

export function readRecord(commit: string): ReleaseRecord {
  const read = (name: string): string => readFileSync(pathOf(commit, name), "utf8");
  return {
    types: JSON.parse(read("types.json")),
    cluster: parseFacts(read("cluster.txt")),
  };
}

export function writeRecord(commit: string, { types, cluster }: ReleaseRecord): void {
  const parts = `"exports": ${linesOf(types.exports)},\n"shapes": ${linesOf(types.shapes)}`;
  writeFileSync(pathOf(commit, "types.json"), `{\n${parts}\n}\n`);
  writeFileSync(pathOf(commit, "cluster.txt"), factsText(cluster));
}

function pathOf(commit: string, name: string): string {
  return `${repositoryRoot()}/test/package/compatibility/released/${commit}-${name}`;
}

/** JSON with one line for each entry. */
function linesOf(table: object): string {
  const lines = Object.entries(table).map((entry) =>
    entry.map((part) => JSON.stringify(part)).join(": "),
  );
  return `{\n${lines.join(",\n")}\n}`;
}
