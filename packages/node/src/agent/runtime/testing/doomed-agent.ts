/**
 * Test program that runs a container the way an agent does. It prints each step, so that a test can
 * kill the program at that step. Usage: `node doomed-agent.js OPTIONS`, with `KilledAgentOptions`
 * as JSON.
 */
import { join } from "node:path";
import { seededRandom, silentLogger } from "@sagong/base";
import { randomSeed, realClock } from "@sagong/base/real";
import { LoopbackNetwork } from "../network/loopback-network.ts";
import { openOciRuntime } from "../oci/oci-runtime.ts";
import { openProcessRuntime } from "../process/process-runtime.ts";
import type { KilledAgentOptions } from "./kill-agent.ts";

const [, , text = ""] = process.argv;
const { rootDir, podCidr, images, command } = JSON.parse(text) as KilledAgentOptions; // A test has written this JSON.
const printStep = (step: string): void => void process.stdout.write(`${step}\n`);

const around = { clock: realClock(), random: seededRandom(randomSeed()), logger: silentLogger };
const runtime = images
  ? await openOciRuntime(
      { rootDir, imageDir: images.dir, network: new LoopbackNetwork(podCidr) },
      around,
    )
  : await openProcessRuntime({ rootDir, podCidr }, around);
const sandbox = await runtime.runPodSandbox({
  namespace: "default",
  name: "p",
  uid: "u",
  logDirectory: join(rootDir, "logs"),
});
printStep("sandbox");
const container = await runtime.createContainer(sandbox, {
  name: "c",
  attempt: 0,
  image: images?.name ?? "none",
  command,
  args: [],
  workingDir: undefined,
  env: [{ name: "PATH", value: "/usr/bin:/bin" }],
  mounts: [],
  user: undefined,
  logPath: "c/0.log",
  annotations: {},
});
printStep("starting");
await runtime.startContainer(container);
printStep("started");
