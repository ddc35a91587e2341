import { clusterLayout, partsOf } from "@sagong/cluster/parts";
import { Command } from "commander";
import { expect, it } from "vitest";
import { addRuntimeFlags, runtimeChoice } from "./runtime-flags.js";

const parse = (args: readonly string[]) =>
  runtimeChoice(
    addRuntimeFlags(new Command())
      .allowUnknownOption()
      .allowExcessArguments()
      .parse(args, { from: "user" })
      .opts(),
  );

it("runtimeChoice() reads mirrors and insecure registries, and a node's process gets the same", () => {
  const containerRuntime = parse([
    "--registry-mirror=docker.io=http://10.0.0.1:5000",
    "--registry-mirror=docker.io=mirror.example",
    "--insecure-registry=a:5000,b",
    "--insecure-registry=c",
  ]);
  expect(containerRuntime.registries).toEqual({
    mirrors: { "docker.io": ["http://10.0.0.1:5000", "mirror.example"] },
    insecure: ["a:5000", "b", "c"],
  });
  const options = { dataDir: "/data", members: 1, nodes: 1, portOffset: 0, containerRuntime };
  const node = partsOf(clusterLayout({ ...options, single: false, transport: "http2" })).find(
    ({ args }) => args[0] === "node",
  );
  expect(parse(node?.args ?? [])).toEqual(containerRuntime);
});
