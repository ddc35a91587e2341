import { clusterLayout, componentsOf } from "@sagong/orchestrator/parts";
import { Command } from "commander";
import { expect, it } from "vitest";
import { addRuntimeFlags, runtimeChoice } from "./runtime-flags.ts";
import { runtimeFromFlags, runtimeToFlags } from "./runtime-texts.ts";

const parse = (args: readonly string[]) =>
  runtimeChoice(
    addRuntimeFlags(new Command().exitOverride().configureOutput({ writeErr: () => {} }))
      .allowUnknownOption()
      .allowExcessArguments()
      .parse(args, { from: "user" })
      .opts(),
  );

it("runtimeChoice() parses registry flags and --host-processes, and passes them to nodes", () => {
  const containerRuntime = parse([
    "--registry-mirror=docker.io=http://10.0.0.1:5000",
    "--registry-mirror=docker.io=mirror.example",
    "--insecure-registry=a:5000,b",
    "--insecure-registry=c",
    "--host-processes=never",
  ]);
  expect(containerRuntime.registries).toEqual({
    mirrors: { "docker.io": ["http://10.0.0.1:5000", "mirror.example"] },
    insecure: ["a:5000", "b", "c"],
  });
  const options = { dataDir: "/data", members: 1, nodes: 1, portOffset: 0, containerRuntime };
  const node = componentsOf(clusterLayout({ ...options, transport: "http2" })).find(
    ({ args }) => args[0] === "node",
  );
  expect(parse(node?.args ?? [])).toEqual(containerRuntime);
  expect(containerRuntime.hostProcesses).toBe("never");
  expect(runtimeFromFlags(runtimeToFlags(containerRuntime))).toEqual(containerRuntime);
});

it("--host-processes=never is refused with --container-runtime=process, in both orders", () => {
  const flags = ["--host-processes=never", "--container-runtime=process"];
  for (const args of [flags, flags.toReversed()])
    expect(() => parse(args)).toThrow("expected --container-runtime auto, oci or cri");
});
