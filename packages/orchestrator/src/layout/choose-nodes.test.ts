import { expect, it } from "vitest";
import { chooseNodes } from "./choose-nodes.ts";

it("chooseNodes() gives a cluster one real node by default, and a simulated one on Windows", () => {
  expect(chooseNodes(undefined, undefined, false)).toEqual({ nodes: 1 });
  expect(chooseNodes(undefined, undefined, true)).toEqual({
    nodes: 0,
    simulatedNodes: { count: 1 },
  });
  expect(chooseNodes(0, undefined, true)).toEqual({ nodes: 0 });
});

it("chooseNodes() refers to WSL for real nodes on Windows", () => {
  expect(() => chooseNodes(2, undefined, true)).toThrow(/^--nodes 2: .*wsl --install/);
});
