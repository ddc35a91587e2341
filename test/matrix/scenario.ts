/**
 * The scenario of the matrix, as a user types it: start, a pod from an image, a service by its name,
 * exec, an ingress, stop. Afterwards the machine must be as it was.
 */
import assert from "node:assert/strict";
import { existsSync } from "node:fs";
import { retryUntil } from "../support/until.ts";
import { appObjects } from "./app-objects.ts";
import { IMAGE_PATH, PAGE, REGISTRY_NAME, REGISTRY_PORT } from "./outside.ts";
import { networkFlagOf, type Row } from "./rows.ts";
import { POLL_MS, type Shell } from "./shell.ts";
import { assertNoNewLeftovers, groupsInUse, readLeftovers } from "./traces.ts";

export interface ScenarioContext {
  readonly row: Row;
  /** Prepares and inspects the machine. */
  readonly root: Shell;
  /** The row's user, in an empty folder. */
  readonly user: Shell;
  /** Gets the name of each step when it begins. */
  readonly report: (step: string) => void;
}

export interface ScenarioOptions {
  /** The command that starts the cluster, before the row's flags. Default: `sagong start`. */
  readonly start?: string;
  /** More objects to create with those of the scenario. */
  readonly objects?: readonly object[];
  /** More checks before the scenario creates its pods. */
  readonly afterStart?: () => Promise<void>;
  /** More checks while the pods `web` and `client` run. */
  readonly whileRunning?: () => Promise<void>;
}

export const REGISTRY: string = `${REGISTRY_NAME}:${REGISTRY_PORT}`;
export const IMAGE: string = `${REGISTRY}/${IMAGE_PATH}`;
/** Time for each condition. */
export const WAIT_MS = 120_000;
/** A trace that the running app always leaves. Finding it proves that traces are collected. */
const ALWAYS_THERE = /^process: .*httpd/m;

/** Rejects with the first step that fails, and with the state of the cluster. */
export async function runScenario(
  stage: ScenarioContext,
  options: ScenarioOptions = {},
): Promise<void> {
  const { row, root, user, report } = stage;
  await expectNoLeftovers(stage, async (noteTraces) => {
    report("start");
    const flags = `--detach ${networkFlagOf(row)} --insecure-registry=${REGISTRY}`;
    try {
      await user.runOrThrow(`${options.start ?? "sagong start"} ${flags}`);
      await options.afterStart?.();
      await exercisePods(stage, IMAGE, options.objects);
      await assertRowApplies(row, root, user);
      await options.whileRunning?.();
      assert.doesNotMatch(await user.runOrThrow("cat .sagong/log/*.log"), /needs the program/);
      await noteTraces();
    } catch (cause) {
      const state = await describeCluster(user);
      await user.run("sagong stop");
      throw new Error(`${String(cause)}\n${state}`, { cause });
    }
    report("stop");
    await user.runOrThrow("sagong stop");
  });
}

/**
 * Runs `use`, and checks that it leaves nothing behind. `use` must call `noteTraces` while its pods
 * run.
 */
export async function expectNoLeftovers(
  { root, report }: ScenarioContext,
  use: (noteTraces: (expected?: RegExp) => Promise<void>) => Promise<void>,
): Promise<void> {
  const before = await readLeftovers(root);
  const groupsBefore = await groupsInUse(root);
  const groups: string[] = [];
  await use(async (expected = ALWAYS_THERE) => {
    assert.match((await readLeftovers(root)).join("\n"), expected);
    groups.push(...[...(await groupsInUse(root))].filter((one) => !groupsBefore.has(one)));
  });
  report("nothing left");
  await eventually("the machine is as before", async () => {
    await assertNoNewLeftovers(root, before);
    assert.deepEqual({ groups: groups.filter((folder) => existsSync(folder)) }, { groups: [] });
  });
}

/** Creates the pods `web` and `client`, and connects to `web` in every supported way. */
export async function exercisePods(
  { row, user, report }: ScenarioContext,
  image: string,
  more: readonly object[] = [],
): Promise<void> {
  // On the machine's network, the service of the ingress has port 80.
  const port = row.network === "pods" ? 80 : 8_080;
  report("pod from an image");
  await user.runOrThrow(
    `kubectl create --validate=false -f - && kubectl wait --for=condition=Ready pods --all --timeout=${WAIT_MS}ms`,
    {
      input: JSON.stringify({
        apiVersion: "v1",
        kind: "List",
        items: [...appObjects(image, port), ...more],
      }),
    },
  );
  report("exec");
  assert.equal(await user.runOrThrow("kubectl exec client -- cat /home/web/index.html"), PAGE);
  report("service by name");
  // The static busybox's wget crashes.
  const request = String.raw`printf 'GET / HTTP/1.0\r\n\r\n' | kubectl exec -i client -- nc -w 5 web ${port}`;
  // Without root, DNS cannot use port 53 of the machine's network.
  if (row.user === "root" || row.network === "pods") {
    await eventually("the service answers", async () =>
      assert.match(await user.runOrThrow(request), new RegExp(`${PAGE}$`)),
    );
  }
  report("ingress");
  await eventually("the ingress answers", async () =>
    assert.equal(
      await user.runOrThrow("curl -fsS -m 10 -H 'Host: web.localhost' 127.0.0.1:10080"),
      PAGE,
    ),
  );
}

/** Like `retryUntil()`, but the message has the last failure. */
export async function eventually<T>(what: string, attempt: () => Promise<T>): Promise<T> {
  return retryUntil(what, WAIT_MS, attempt, POLL_MS).catch((error: Error) => {
    throw new Error(`${error.message}: ${String(error.cause)}`, { cause: error });
  });
}

/** Checks that the cluster runs with the row's Node, runc and user, and not with the machine's. */
export async function assertRowApplies(row: Row, root: Shell, user: Shell): Promise<void> {
  const agent = await root.runOrThrow("pgrep --newest --full 'sagong(.mjs)? [n]ode '");
  assert.match(
    await root.runOrThrow(`/proc/${agent}/exe --version`),
    new RegExp(`^v${row.node}\\.`),
  );
  assert.equal((await root.runOrThrow(`ps -o uid= -p ${agent}`)) === "0", row.user === "root");
  const runc = row.runc === "debian" ? "/usr/sbin/runc" : "runc";
  const [, version = "none"] =
    /^runc version (\S+)/.exec(await user.runOrThrow(`${runc} --version`)) ?? [];
  const field = "{.items[0].status.nodeInfo.containerRuntimeVersion}";
  const runtime = await user.runOrThrow(`kubectl get nodes -o 'jsonpath=${field}'`);
  assert.ok(runtime.includes(version), `the node has ${runtime}, expected runc ${version}`);
}

export async function describeCluster(user: Shell): Promise<string> {
  const { stdout } = await user.run(`
    exec 2>&1
    set +e
    kubectl get pods,events --all-namespaces --request-timeout=20s
    cat .sagong/log/start.log
    grep -E ' (WARN|ERROR) ' .sagong/log/*.log | tail -n 30`);
  return stdout;
}
