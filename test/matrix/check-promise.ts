/**
 * Checks the promise for any machine: the main job runs, or the start names the cause and the cure
 * within 10 s. In both cases, nothing is left behind. A test's cluster must run on every machine
 * that `sagong start` accepts.
 */
import assert from "node:assert/strict";
import { readdirSync } from "node:fs";
import { availableParallelism, loadavg } from "node:os";
import { repositoryRoot } from "../support/repository-root.ts";
import { applyQuirks, type QuirkyMachine } from "./apply-quirks.ts";
import type { DrawnMachine, Quirks } from "./draw-machine.ts";
import { checkNeighbours, type Neighbourhood } from "./neighbours.ts";
import { networkFlagOf } from "./rows.ts";
import { withMachine } from "./run-row.ts";
import {
  describeCluster,
  eventually,
  exercisePods,
  expectNoLeftovers,
  IMAGE,
  REGISTRY,
} from "./scenario.ts";
import { Shell } from "./shell.ts";

type Stage = Neighbourhood & QuirkyMachine & DrawnMachine;

const MESSAGE_LIMIT_MS = 10_000;

/** The only quirks that may refuse a start or limit its pods, with their cause and their cure. */
const EXCUSES: Readonly<Record<string, RegExp>> = {
  "missing=ip": /install .*iproute2/,
  "missing=nft": /install .*nftables/,
  "missing=cni": /install .*containernetworking-plugins/,
  "missing=runc": /install .*runc/,
  "missing=perl": /install .*perl/,
  "missing=unshare": /install .*util-linux/,
  "missing=slirp4netns": /install .*slirp4netns/,
  "missing=wg": /no wg\b.*install wireguard-tools/,
  "memory=192": /192 MiB of memory.*raise the limit/i,
  "files=64": /64 open files.*ulimit -n/,
};

/** Starts a pod whose process has no variables, and is then killed like a test that hangs. */
const KILLED_TEST = `
  const { startCluster } = await import("sagong/testing");
  const cluster = await startCluster();
  const containers = [{ name: "main", image: "none", command: ["sh", "-c", "echo up; exec env -i sleep 600"] }];
  await cluster.apply({ apiVersion: "v1", kind: "Pod", metadata: { name: "bare" }, spec: { containers } });
  await cluster.ready("pod/bare", { timeoutMs: 120000 });
  console.log("ready");
  process.kill(process.pid, "SIGKILL");`;

/** Resolves with a sentence that says how the promise was kept. */
export function checkPromise(
  kit: string,
  drawn: DrawnMachine,
  report: (step: string) => void = () => {},
): Promise<string> {
  return withMachine(kit, drawn.row, async (opened) => {
    const computer = new Shell(opened.outside.prefix);
    const stage = { ...drawn, ...(await applyQuirks(opened, drawn)), computer, report };
    let outcome = "";
    await expectNoLeftovers(stage, async (noteTraces) => {
      outcome = await useCluster(stage, () => noteTraces(/^process: .*sleep/m));
      await killTest(stage);
    });
    await eventually("no temporary file is left", async () =>
      assert.deepEqual(readdirSync(stage.temporary), []),
    );
    return outcome;
  });
}

async function useCluster(stage: Stage, noteTraces: () => Promise<void>): Promise<string> {
  const { quirks, user, report } = stage;
  report("start");
  const startedMs = performance.now();
  // Only the shell writes to standard error, for example fish about a missing home.
  const { code, stdout: said, stderr } = await user.run(startCommand(stage));
  if (code !== 0) {
    const [first = ""] = said.split("\n").filter((line) => !/ … (?:[\d.]+ s|failed)?$/.test(line));
    assert.ok(
      isExcused(first, quirks),
      `the first message has no cause and cure:\n${said}${stderr}`,
    );
    return `refused ${checkMessageTime(startedMs)}: ${first}`;
  }
  try {
    const isBlocked = isFirewallClosed(stage);
    const done = await (isBlocked ? awaitFirewallAdvice(stage, startedMs) : runJobs(stage, said));
    if (!isBlocked) await noteTraces();
    report("stop");
    await typeInShell(stage, "sagong stop");
    // The firewall of `sagong init` outlasts a stop, so that a restart opens nothing.
    if (quirks.encrypt === "yes")
      await typeInShell(stage, "sagong uninstall --yes --data-dir .sagong");
    return done;
  } catch (cause) {
    const state = await describeCluster(user);
    await user.run("sagong stop");
    throw new Error(`${String(cause)}\n${said}\n${state}`, { cause });
  }
}

/** A node opens the machine's firewall with iptables. An ordinary user's pods do not pass it. */
function isFirewallClosed({ row, quirks }: Stage): boolean {
  const passesFirewall = row.user === "root" && row.network === "pods";
  return passesFirewall && row.firewall === "drop" && quirks.missing === "iptables";
}

/** The pod check runs beside the started cluster, and reports in its output. */
async function awaitFirewallAdvice({ user }: Stage, startedMs: number): Promise<string> {
  await eventually("the pod check names the firewall's rule", async () =>
    assert.match(await readStartOutput(user), /has the policy drop[^]*nft 'insert rule/),
  );
  return `the pod check named the firewall's rule ${checkMessageTime(startedMs)}`;
}

/** Returns how long the message took, in words. */
function checkMessageTime(startedMs: number): string {
  const tookMs = performance.now() - startedMs;
  const timing = `after ${(tookMs / 1000).toFixed(1)} s at load ${loadavg()[0]?.toFixed(1)}`;
  assert.ok(tookMs <= MESSAGE_LIMIT_MS, `the message came only ${timing}`);
  return timing;
}

function readStartOutput(user: Stage["user"]): Promise<string> {
  return user.runOrThrow("cat init.log .sagong/log/start.log 2>/dev/null || true");
}

/** `sagong init` has no `--detach`. Its file `env` appears when the cluster is ready. */
function startCommand({ row, quirks }: Stage): string {
  const registry = `--insecure-registry=${REGISTRY}`;
  if (quirks.encrypt === "no")
    return `exec "$SHELL" -c 'sagong start --detach ${networkFlagOf(row)} ${registry} 2>&1' </dev/null`;
  return `setsid sagong init --encrypt --skip-token-print ${registry} >init.log 2>&1 </dev/null &
    until [ -f .sagong/env ]; do kill -0 $! 2>/dev/null || { cat init.log; exit 1; }; sleep 0.1; done`;
}

async function runJobs(stage: Stage, said: string): Promise<string> {
  const { row, quirks, root, user, project, report } = stage;
  report("capacity");
  await checkCapacity(stage);
  const summary = await readStartOutput(user);
  const hasImages = !isExcused(`${said}${summary}`, { missing: quirks.missing });
  const image = hasImages ? IMAGE : "host";
  // `sagong init` has one member, so no other leader can be elected.
  const hasThreeMembers = quirks.encrypt === "no";
  if (hasThreeMembers) {
    report("main job");
    await root
      .withVariables({
        DATA: `${project}/.sagong`,
        CLONE: repositoryRoot(),
        NODE: process.execPath,
      })
      .runOrThrow(`"$NODE" "$CLONE/test/matrix/main-job-program.ts" "$DATA" ${image}`);
    // The next pods have the same labels.
    if (hasImages) await user.runOrThrow("kubectl delete deployment web --cascade=foreground");
  }
  if (hasImages || !hasThreeMembers) await exercisePods({ row, root, user, report }, IMAGE);
  await checkNeighbours(stage, image);
  if (!hasThreeMembers) return "pods ran with encryption";
  return hasImages ? "the main job ran" : "the main job ran, and the start said why images do not";
}

/** Also checks that the user's shell can load the cluster's variables. */
async function checkCapacity(stage: Stage): Promise<void> {
  const { memory, cpu } = stage.quirks;
  const ask = "kubectl get nodes -o 'jsonpath={.items[0].status.allocatable}'";
  const offered = JSON.parse(await typeInShell(stage, `. .sagong/env; cd /; ${ask}`));
  if (memory !== "all") assert.equal(offered.memory, `${memory}Mi`);
  if (cpu !== "all" && availableParallelism() > 1) assert.equal(offered.cpu, `${cpu}m`);
}

async function killTest({ quirks, user, installed, report }: Stage): Promise<void> {
  report("killed test");
  const { stdout, stderr } = await user.withVariables({ INSTALLED: installed, SCRIPT: KILLED_TEST })
    .run(`mkdir node_modules; ln -s "$INSTALLED" node_modules/sagong
      node --input-type=module -e "$SCRIPT" || true`);
  if (stdout !== "ready\n") assert.ok(isExcused(stderr, { files: quirks.files }), stderr);
}

function typeInShell({ user }: Stage, line: string): Promise<string> {
  return user.withVariables({ LINE: line }).runOrThrow('exec "$SHELL" -c "$LINE" </dev/null');
}

function isExcused(message: string, quirks: Partial<Quirks>): boolean {
  return Object.entries(quirks).some((pair) => EXCUSES[pair.join("=")]?.test(message));
}
