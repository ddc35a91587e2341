import { once } from "node:events";
import { createServer as createHttpServer, type Server as HttpServer } from "node:http";
import { type AddressInfo, createServer as createTcpServer } from "node:net";
import type { Container, Probe } from "@sagong/api/gen/core-v1";
import { VirtualClock } from "@sagong/base";
import { realClock } from "@sagong/base/real";
import { advanceClock } from "@sagong/insight/fork";
import { createHealthService, createServer } from "@sagong/rpc";
import { describe, expect, it, vi } from "vitest";
import type { ExecResult } from "../../runtime/model/container-streams.ts";
import type { ContainerRuntime } from "../../runtime/runtime.ts";
import { type ProbeDependencies, ContainerProbes } from "./container-probes.ts";

/** A fake container whose commands can be made to fail. Records when each command ran. */
class FakeCommandRunner {
  readonly asked: string[] = [];
  readonly failing = new Set<string>();
  /** Words of the last command. */
  words: readonly string[] = [];
  readonly #clock: VirtualClock;

  constructor(clock: VirtualClock) {
    this.#clock = clock;
  }

  /** Probes only execute commands. */
  get runtime(): ContainerRuntime {
    const execSync = async (_id: string, words: readonly string[]): Promise<ExecResult> => {
      const [name = ""] = words;
      this.words = words;
      this.asked.push(`${name} ${this.#clock.monotonicMs() / 1000}`);
      const exitCode = this.failing.has(name) ? 1 : 0;
      return { exitCode, stdout: "why", stderr: "", timedOut: false };
    };
    return { execSync } as unknown as ContainerRuntime;
  }
}

const exec = (name: string, more: Partial<Probe> = {}): Probe => ({
  exec: { command: [name] },
  ...more,
});

function startProbes(container: Partial<Container>, startedInMs = 0) {
  const clock = new VirtualClock();
  const commands = new FakeCommandRunner(clock);
  const failures: string[] = [];
  let changes = 0;
  const runner = new ContainerProbes(
    { container: { name: "c", ...container }, containerId: "id", podIp: "127.0.0.1", startedInMs },
    {
      clock,
      runtime: commands.runtime,
      otherAt: async () => undefined,
      onResult: () => {},
      onChange: () => void changes++,
      onFailure: (message) => failures.push(message),
      onWarning: () => {},
    },
  );
  runner.start();
  return { clock, commands, failures, runner, changes: () => changes };
}

describe("ContainerProbes", () => {
  it("a container without probes is started and ready", () => {
    expect(startProbes({}).runner.results).toEqual({
      started: true,
      ready: true,
      unhealthy: undefined,
    });
  });

  it("a container without probes is started and ready only after a short delay", async () => {
    const { clock, runner, changes } = startProbes({}, 250);
    expect(runner.results).toEqual({ started: false, ready: false, unhealthy: undefined });
    await advanceClock(clock, 249);
    expect(changes()).toBe(0);
    await advanceClock(clock, 1);
    expect(runner.results).toEqual({ started: true, ready: true, unhealthy: undefined });
    expect(changes()).toBe(1);
  });

  it("a passing readiness probe skips the start delay", async () => {
    const { clock, runner } = startProbes({ readinessProbe: exec("ready") }, 1_000);
    await advanceClock(clock, 0);
    expect(runner.results).toMatchObject({ started: true, ready: true });
  });

  it("readiness: a started container stays unready while its probe fails", async () => {
    const { clock, commands, runner } = startProbes({ readinessProbe: exec("ready") }, 250);
    commands.failing.add("ready");
    await advanceClock(clock, 1_000);
    expect(runner.results).toMatchObject({ started: true, ready: false });
  });

  it("exec: expands variable references with the values from env", async () => {
    const env = [
      { name: "A", value: "yes" },
      { name: "B", valueFrom: {} },
    ];
    const command = ["$(A)", "$$(A)", "$(B)", "$(C)"];
    const { clock, commands } = startProbes({ env, readinessProbe: { exec: { command } } });
    await advanceClock(clock, 0);
    expect(commands.words).toEqual(["yes", "$(A)", "", "$(C)"]);
  });

  it("readiness: honours the initial delay, period and thresholds", async () => {
    const readinessProbe = exec("ready", {
      initialDelaySeconds: 3,
      periodSeconds: 5,
      successThreshold: 2,
      failureThreshold: 2,
    });
    const { clock, commands, runner, failures, changes } = startProbes({ readinessProbe });
    expect(runner.results.ready).toBe(false);
    await advanceClock(clock, 7_999);
    expect(runner.results.ready).toBe(false);
    await advanceClock(clock, 1);
    expect(runner.results.ready).toBe(true);
    commands.failing.add("ready");
    await advanceClock(clock, 5_000);
    expect(runner.results.ready).toBe(true);
    await advanceClock(clock, 5_000);
    expect(runner.results).toMatchObject({ ready: false, unhealthy: undefined });
    expect(commands.asked).toEqual(["ready 3", "ready 8", "ready 13", "ready 18"]);
    expect(failures).toEqual(["Readiness probe failed: why", "Readiness probe failed: why"]);
    expect(changes()).toBe(2);
  });

  it("liveness: reports unhealthy after failureThreshold failures, and stops probing", async () => {
    const livenessProbe = exec("live", { periodSeconds: 1 });
    const { clock, commands, runner } = startProbes({ livenessProbe });
    await advanceClock(clock, 2_000);
    commands.failing.add("live");
    await advanceClock(clock, 2_000);
    // Failures must be consecutive: one success resets the count after two failures.
    commands.failing.clear();
    await advanceClock(clock, 1_000);
    commands.failing.add("live");
    await advanceClock(clock, 2_000);
    expect(runner.results.unhealthy).toBeUndefined();
    await advanceClock(clock, 60_000);
    expect(runner.results.unhealthy).toBe("Container c failed liveness probe, will be restarted");
    expect(commands.asked).toHaveLength(9);
  });

  it("startup: delays the other probes until it passes, and then stops", async () => {
    const { clock, commands, runner } = startProbes({
      startupProbe: exec("start", { periodSeconds: 1, failureThreshold: 10 }),
      readinessProbe: exec("ready", { periodSeconds: 1 }),
      livenessProbe: exec("live", { periodSeconds: 1 }),
    });
    commands.failing.add("start");
    await advanceClock(clock, 3_000);
    expect(new Set(commands.asked.map((text) => text.split(" ")[0]))).toEqual(new Set(["start"]));
    expect(runner.results).toEqual({ started: false, ready: false, unhealthy: undefined });
    commands.failing.clear();
    await advanceClock(clock, 3_000);
    expect(runner.results).toMatchObject({ started: true, ready: true });
    expect(commands.asked.filter((text) => text.startsWith("start"))).toHaveLength(5);
  });

  it("startup: a container that never starts is unhealthy", async () => {
    const { clock, commands, runner } = startProbes({
      startupProbe: exec("start", { periodSeconds: 1, failureThreshold: 2 }),
    });
    commands.failing.add("start");
    await advanceClock(clock, 5_000);
    expect(runner.results.unhealthy).toBe("Container c failed startup probe, will be restarted");
  });

  it("stop() ends probing, and ignores the result of a running probe", async () => {
    const { clock, commands, runner } = startProbes({ readinessProbe: exec("ready") });
    await advanceClock(clock, 10_000);
    runner.stop();
    const asked = commands.asked.length;
    await advanceClock(clock, 60_000);
    expect(commands.asked).toHaveLength(asked);
  });
});

/** Returns the first result of a readiness probe against a real server: `ready` or the failure message. */
async function outcomeOf(
  probe: Probe,
  ports: Container["ports"] = [],
  more: Partial<ProbeDependencies> = {},
): Promise<string> {
  let outcome: string | undefined;
  const runner = new ContainerProbes(
    {
      container: { name: "c", ports, readinessProbe: { periodSeconds: 60, ...probe } },
      containerId: "id",
      podIp: "127.0.0.1",
      startedInMs: 0,
    },
    {
      clock: realClock(),
      runtime: {} as ContainerRuntime, // These probes run no commands.
      otherAt: async () => undefined,
      onResult: () => {},
      onChange: () => void (outcome ??= "ready"),
      onFailure: (message) => void (outcome ??= message),
      onWarning: (message) => void (outcome ??= message),
      ...more,
    },
  );
  runner.start();
  const found = await vi.waitFor(
    () => {
      if (outcome === undefined) throw new Error("no outcome yet");
      return outcome;
    },
    { timeout: 5_000, interval: 5 },
  );
  runner.stop();
  return found;
}

const REDIRECTS: Readonly<Record<string, string>> = {
  "/moved": "/ok",
  "/login": "/broken",
  "/round": "/round",
  "/elsewhere": "http://example.test/",
};

async function listen(): Promise<{ server: HttpServer; port: number; headers: () => object }> {
  let headers: object = {};
  const server = createHttpServer((request, response) => {
    headers = request.headers;
    if (request.url === "/hang") return;
    const location = REDIRECTS[request.url ?? ""];
    if (location) response.writeHead(302, { location }).end("moved");
    else response.writeHead(request.url === "/ok" ? 200 : 503).end("x");
  });
  server.listen(0, "127.0.0.1");
  await once(server, "listening");
  // The address of a TCP server is never a string or null.
  return { server, port: (server.address() as AddressInfo).port, headers: () => headers };
}

describe("ContainerProbes over the network", () => {
  it("httpGet: passes on a timely 2xx response, also after a same-host redirect", async () => {
    const { server, port, headers } = await listen();
    const get = (path: string, more: Partial<Probe> = {}): Promise<string> =>
      outcomeOf({ httpGet: { path, port }, ...more });
    expect(await get("/ok")).toBe("ready");
    expect(headers()).toMatchObject({ "user-agent": "kube-probe/1.37", connection: "close" });
    expect(await get("/moved")).toBe("ready");
    for (const path of ["/broken", "/login"]) {
      const sentence = "Readiness probe failed: HTTP probe failed with statuscode: 503";
      expect(await get(path)).toBe(sentence);
    }
    expect(await get("/round")).toContain('/round": stopped after 10 redirects');
    expect(await get("/elsewhere")).toBe(
      "Readiness probe warning: Probe terminated redirects, Response body: moved",
    );
    expect(await get("/hang", { timeoutSeconds: 0.05 })).toContain("context deadline exceeded");
    const named = {
      httpGet: { path: "ok", port: "web", httpHeaders: [{ name: "X", value: "1" }] },
    };
    expect(await outcomeOf(named, [{ name: "web", containerPort: port }])).toBe("ready");
    expect(headers()).toMatchObject({ x: "1" });
    expect(await outcomeOf({ httpGet: { port: "none" } })).toContain(`couldn't find port: "none"`);
    server.closeAllConnections();
    server.close();
  });

  it("tcpSocket: passes if the port is open", async () => {
    const server = createTcpServer();
    server.listen(0, "127.0.0.1");
    await once(server, "listening");
    // The address of a TCP server is never a string or null.
    const { port } = server.address() as AddressInfo;
    expect(await outcomeOf({ tcpSocket: { port } })).toBe("ready");
    server.close();
    await once(server, "close");
    expect(await outcomeOf({ tcpSocket: { port } })).toContain("connection refused");
  });

  it("grpc: passes if the health service reports SERVING", async () => {
    const state = { isServing: true };
    const health = createHealthService(() => state.isServing, { clock: realClock() });
    const server = createServer({ services: [health] });
    const { port } = await server.listen({ host: "127.0.0.1", port: 0 });
    expect(await outcomeOf({ grpc: { port } })).toBe("ready");
    state.isServing = false;
    expect(await outcomeOf({ grpc: { port } })).toBe(
      'Readiness probe failed: service unhealthy (responded with "NOT_SERVING")',
    );
    await server.close();
  });

  it("a probe fails if another pod's server answers it", async () => {
    const { server, port } = await listen();
    const other = { otherAt: async () => "127.0.0.1 is answered by pod default/other" };
    expect(await outcomeOf({ httpGet: { path: "/ok", port } }, [], other)).toBe(
      "Readiness probe failed: 127.0.0.1 is answered by pod default/other",
    );
    server.closeAllConnections();
    server.close();
  });
});
