import { expect, it } from "vitest";
import { findTool } from "../support/tools.js";
import { compareSeed } from "./compare-project.js";

const SEEDS = 60;
const program = findTool("docker-compose");

it.skipIf(program === undefined)(
  "importFiles() reads generated projects like docker-compose config",
  async () => {
    const results = [];
    for (let seed = 1; seed <= SEEDS; seed++)
      results.push({ seed, ...(await compareSeed(program ?? "", seed)) });
    expect(results.filter(({ verdict }) => verdict === "different")).toEqual([]);
    // Projects that both refuse would prove little.
    expect(results.filter(({ verdict }) => verdict === "same").length).toBeGreaterThan(SEEDS / 2);
  },
);
