import { mkdtempSync, rmSync, statSync, truncateSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import {
  type Container,
  Container as CriContainer,
  type ContainerEvent,
  ContainerPhase,
  ContainerStatus,
  RuntimeService,
} from "@sagong/api/gen/grpc/cri";
import { silentLogger, VirtualClock } from "@sagong/base";
import { eventually } from "@sagong/fixtures/agent-cluster";
import { createServer, implement, Outbox, type RpcServer } from "@sagong/rpc";
import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import { LOG_BYTES_MAX } from "../records/rotate-log.ts";
import type { ContainerRuntime } from "../runtime.ts";
import { openCriRuntime } from "./cri-runtime.ts";
import { podLabels } from "./pod-labels.ts";

let folder: string;
const closing: (() => Promise<unknown>)[] = [];
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), "sagong-cri-"));
});
afterEach(async () => {
  for (const close of closing.splice(0).toReversed()) await close();
  rmSync(folder, { recursive: true });
});

const clock = new VirtualClock();

async function open(endpoint = `unix://${folder}/cri.sock`): Promise<ContainerRuntime> {
  const runtime = await openCriRuntime(
    { rootDir: folder, endpoint },
    { clock, logger: silentLogger },
  );
  closing.push(() => runtime.close());
  return runtime;
}

/** A fake runtime that listens on the test's socket and has one container. */
class FakeCriRuntime {
  state: number = ContainerPhase.CONTAINER_RUNNING;
  readonly logPath: string = join(folder, "0.log");
  readonly #events = new Set<Outbox<ContainerEvent>>();
  #server: RpcServer | undefined;

  async serve({ hasEvents = false } = {}): Promise<void> {
    const container = (): Container =>
      CriContainer.create({
        id: "c1",
        state: this.state,
        labels: podLabels({ namespace: "n", name: "p", uid: "u1" }, { agent: folder }),
      });
    const service = implement(RuntimeService, {
      version: () => ({
        version: "0.1.0",
        runtimeName: "small",
        runtimeVersion: "v1.2.3",
        runtimeApiVersion: "v1",
      }),
      status: () => ({
        status: {
          conditions: [
            { type: "RuntimeReady", status: true, reason: "", message: "" },
            { type: "NetworkReady", status: false, reason: "", message: "no plug-in yet" },
          ],
        },
        info: [],
        runtimeHandlers: [
          { name: "", features: undefined },
          { name: "kata", features: { userNamespaces: true, recursiveReadOnlyMounts: true } },
        ],
      }),
      listContainers: () => ({ containers: [container()] }),
      containerStatus: () => ({
        status: ContainerStatus.create({
          id: "c1",
          state: this.state,
          exitCode: 5,
          logPath: this.logPath,
        }),
        info: [],
      }),
      reopenContainerLog: () => {
        writeFileSync(this.logPath, "");
        return {};
      },
      ...(hasEvents
        ? {
            getContainerEvents: () => {
              const outbox = new Outbox<ContainerEvent>({
                onClosed: () => this.#events.delete(outbox),
              });
              this.#events.add(outbox);
              return outbox;
            },
          }
        : {}),
    });
    this.#server = createServer({ services: [service] });
    await this.#server.listen({ host: "", port: 0, path: `${folder}/cri.sock` });
  }

  /** Ends the container, and sends an event if the runtime supports events. */
  exit(): void {
    this.state = ContainerPhase.CONTAINER_EXITED;
    const event = {
      containerId: "c1",
      containerEventType: 2,
      createdAt: 1,
      podSandboxStatus: undefined,
    };
    for (const one of this.#events) one.send([event]);
  }

  get listeners(): number {
    return this.#events.size;
  }

  async close(): Promise<void> {
    await this.#server?.close(0);
  }
}

async function startFakeCriRuntime(options?: {
  readonly hasEvents: boolean;
}): Promise<FakeCriRuntime> {
  const small = new FakeCriRuntime();
  await small.serve(options);
  closing.push(() => small.close());
  return small;
}

describe("openCriRuntime()", () => {
  it("reports a malformed or unreachable endpoint", async () => {
    await expect(open("tcp://127.0.0.1:1234")).rejects.toThrow(
      'endpoint is "tcp://127.0.0.1:1234", expected a socket such as unix:///run/containerd/containerd.sock',
    );
    await expect(open()).rejects.toThrow(
      `The container runtime at unix://${folder}/cri.sock does not answer: No connection established. Last error: connect ENOENT`,
    );
  });

  it("reports an endpoint without a CRI service, such as Docker's containerd", async () => {
    const server = createServer({ services: [] });
    await server.listen({ host: "", port: 0, path: `${folder}/cri.sock` });
    closing.push(() => server.close(0));
    await expect(open()).rejects.toThrow(/does not run pods: .*disabled_plugins/);
  });

  it("reports the runtime's name, handlers and network problems", async () => {
    await startFakeCriRuntime();
    const runtime = await open();
    expect(await runtime.version()).toEqual({ name: "small", version: "1.2.3" });
    expect([...(runtime.handlers?.keys() ?? [])]).toEqual(["kata"]);
    expect(runtime.networkNotReadyReason?.()).toBe("no plug-in yet");
  });
});

describe("CriRuntime", () => {
  it("detects a container's exit from the runtime's events", async () => {
    const small = await startFakeCriRuntime({ hasEvents: true });
    const runtime = await open();
    await eventually(() => expect(small.listeners).toBe(1));
    expect(await runtime.listContainers()).toMatchObject([{ phase: "running" }]);
    const told = vi.fn<(id: string) => void>();
    runtime.onChange(told);
    small.exit();
    await eventually(() => expect(told).toHaveBeenCalledWith("u1"));
    expect(await runtime.listContainers()).toMatchObject([{ phase: "exited", exitCode: 5 }]);
  });

  it("rotates a running container's full log, and tells the runtime to reopen it", async () => {
    const { logPath } = await startFakeCriRuntime();
    writeFileSync(logPath, "");
    truncateSync(logPath, LOG_BYTES_MAX);
    const runtime = await open();
    await eventually(() => {
      clock.advance(10_000);
      expect(statSync(logPath).size).toBe(0);
    });
    expect(statSync(`${logPath}.1`).size).toBe(LOG_BYTES_MAX);
    expect(await runtime.listContainers()).toMatchObject([{ logPath }]);
  });

  it("reports that the runtime is down, and detects exits when it is back", async () => {
    const small = await startFakeCriRuntime();
    const runtime = await open();
    await eventually(async () => expect(await runtime.listContainers()).toHaveLength(1));
    await small.close();
    await eventually(() => {
      clock.advance(1_000);
      expect(runtime.networkNotReadyReason?.()).toContain(`${folder}/cri.sock does not answer`);
    });
    await expect(runtime.listContainers()).rejects.toMatchObject({ reason: "RuntimeUnavailable" });
    const told = vi.fn<(id: string) => void>();
    runtime.onChange(told);
    small.exit();
    await small.serve();
    await eventually(() => {
      clock.advance(1_000);
      expect(told).toHaveBeenCalledWith("u1");
    });
    expect(runtime.networkNotReadyReason?.()).toBe("no plug-in yet");
  });
});
