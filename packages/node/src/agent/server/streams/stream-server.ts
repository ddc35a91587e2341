/**
 * The part of the agent's server that opens streams, with the kubelet's paths:
 *
 *   /attach/NAMESPACE/POD[/UID]/CONTAINER?input=1&output=1&error=1&tty=1
 *   /exec/NAMESPACE/POD[/UID]/CONTAINER?command=…&input=1&output=1&error=1&tty=1
 *   /portForward/NAMESPACE/POD[/UID]
 *
 * This module finds the container and limits the number of clients. Other modules in this folder
 * handle the protocols, and the runtime handles the processes.
 */
import type { Duplex } from "node:stream";
import { allContainers } from "@sagong/api";
import type { Pod } from "@sagong/api/gen/core-v1";
import { type Clock, errorText, type Logger } from "@sagong/base";
import { waitUntilClosed } from "@sagong/base/real";
import type { RequestedStreams } from "@sagong/client/streaming";
import { findPod, type PodLookup, type PodRequest } from "../../find-pod.ts";
import type { PodRules } from "../../pod/pod-rules.ts";
import type { ContainerState } from "../../runtime/model/container-state.ts";
import type { PodSandbox } from "../../runtime/model/pod-sandbox.ts";
import { attachAsProcess } from "./attach-as-process.ts";
import { serveCommand } from "./command-streams.ts";
import { forwardPorts } from "./forward-ports.ts";
import { openCommandStreams } from "./open-command-streams.ts";
import { splitExecUser } from "./split-exec-user.ts";
import { refuse, UpgradeError, type UpgradeRequest } from "./upgrade.ts";

export interface StreamServerDependencies extends PodLookup {
  readonly clock: Clock;
  readonly logger: Logger;
  readonly rules?: PodRules | undefined;
}

/**
 * Maximum number of sessions. Each connection uses up to a few hundred kilobytes, and each command
 * needs a process.
 */
const SESSIONS_MAX = 1_000;
const SESSIONS_OF_POD_MAX = 200;

interface Target extends PodRequest {
  readonly container?: string | undefined;
}

export class StreamServer {
  readonly #dependencies: StreamServerDependencies;
  readonly #sockets = new Set<Duplex>();
  /** Number of open sessions, keyed by sandbox id. */
  readonly #sessions = new Map<string, number>();

  constructor(dependencies: StreamServerDependencies) {
    this.#dependencies = dependencies;
  }

  /** Ends all sessions. Otherwise the HTTP server would wait for their connections when it closes. */
  close(): void {
    for (const socket of this.#sockets) socket.destroy();
  }

  /**
   * Handles an upgrade request. Never rejects: a request that cannot be served gets an error
   * response, or its connection is closed. The caller listens for the connection's errors.
   */
  async handle(upgrade: UpgradeRequest): Promise<void> {
    const { socket, request } = upgrade;
    this.#sockets.add(socket);
    void waitUntilClosed(socket).then(() => this.#sockets.delete(socket));
    try {
      await this.#route(upgrade);
    } catch (error) {
      if (error instanceof UpgradeError) return refuse(socket, error.code, error.message);
      const text = errorText(error);
      this.#dependencies.logger.warn("streams failed", { path: request.url, error: text });
      socket.destroy();
    }
  }

  async #route(upgrade: UpgradeRequest): Promise<void> {
    const url = new URL(upgrade.request.url ?? "/", "https://agent");
    const [, verb, namespace = "", pod = "", ...rest] = url.pathname
      .split("/")
      .map(decodeURIComponent);
    if (verb === "exec" || verb === "attach") {
      const [container, uid] = rest.toReversed();
      const target = { namespace, pod, uid, container };
      return this.#serveExecOrAttach(upgrade, target, {
        query: url.searchParams,
        isAttach: verb === "attach",
      });
    }
    if (verb === "portForward") {
      return this.#portForward(upgrade, { namespace, pod, uid: rest[0] }, url.searchParams);
    }
    throw new UpgradeError(
      404,
      "404 page not found: this agent gives streams at /attach, /exec and /portForward",
    );
  }

  async #serveExecOrAttach(
    upgrade: UpgradeRequest,
    target: Target,
    { query, isAttach }: { readonly query: URLSearchParams; readonly isAttach: boolean },
  ): Promise<void> {
    const { clock, runtime } = this.#dependencies;
    const wanted = wantedStreams(query);
    const command = query.getAll("command");
    if (command.length === 0 && !isAttach)
      throw new UpgradeError(400, "you must specify a command");
    const { pod, sandbox } = await this.#findRunningPod(target);
    const { id, sandboxId } = await this.#findContainer(sandbox, target);
    const container = allContainers(pod).find(({ name }) => name === target.container);
    const request = splitExecUser(command, pod, container, this.#dependencies.rules);
    await this.#runSession(sandboxId, async () => {
      const streams = await openCommandStreams(upgrade, wanted, clock);
      const { stdin, tty } = wanted;
      await serveCommand(streams, {
        clock,
        // Only for exec without a terminal: a terminal hangs up, and an attached process does not
        // belong to the client.
        finishesInput: stdin && !tty && !isAttach,
        start: () =>
          isAttach
            ? attachAsProcess({ id, container, stdin }, this.#dependencies)
            : runtime.exec(id, { ...request, stdin, tty }),
      });
      streams.close();
    });
  }

  async #portForward(
    upgrade: UpgradeRequest,
    target: Target,
    query: URLSearchParams,
  ): Promise<void> {
    const { clock, runtime } = this.#dependencies;
    const { id } = (await this.#findRunningPod(target)).sandbox;
    const ports = query.getAll("port").flatMap((text) => text.split(","));
    await this.#runSession(id, () =>
      forwardPorts(upgrade, ports, {
        clock,
        podName: target.pod,
        connect: (port) => runtime.portForward(id, port),
      }),
    );
  }

  async #runSession(sandboxId: string, serve: () => Promise<void>): Promise<void> {
    const ofPod = this.#sessions.get(sandboxId) ?? 0;
    const all = [...this.#sessions.values()].reduce((sum, one) => sum + one, 0);
    if (ofPod >= SESSIONS_OF_POD_MAX || all >= SESSIONS_MAX) {
      throw new UpgradeError(
        429,
        `too many streams are open: ${ofPod} of this pod, expected fewer than ${SESSIONS_OF_POD_MAX}, and ${all} of this node, expected fewer than ${SESSIONS_MAX}`,
      );
    }
    this.#sessions.set(sandboxId, ofPod + 1);
    try {
      await serve();
    } finally {
      const left = (this.#sessions.get(sandboxId) ?? 1) - 1;
      if (left === 0) this.#sessions.delete(sandboxId);
      else this.#sessions.set(sandboxId, left);
    }
  }

  async #findRunningPod(
    target: Target,
  ): Promise<{ readonly pod: Pod; readonly sandbox: PodSandbox }> {
    const { pod, sandbox } = (await findPod(target, this.#dependencies)) ?? {};
    if (pod && sandbox) return { pod, sandbox };
    throw new UpgradeError(404, `pod does not exist: "${target.pod}" is not running on this node`);
  }

  async #findContainer(sandbox: PodSandbox, target: Target): Promise<ContainerState> {
    const found = (await this.#dependencies.runtime.listContainers()).find(
      ({ sandboxId, name, phase }) =>
        sandboxId === sandbox.id && name === target.container && phase === "running",
    );
    if (found) return found;
    throw new UpgradeError(500, `container not found ("${target.container}")`);
  }
}

/** Throws `UpgradeError`. */
function wantedStreams(query: URLSearchParams): RequestedStreams {
  const isAsked = (name: string): boolean => query.get(name) === "1";
  const tty = isAsked("tty");
  const wanted = {
    stdin: isAsked("input"),
    stdout: isAsked("output"),
    // A terminal has a single output stream.
    stderr: isAsked("error") && !tty,
    tty,
  };
  if (wanted.stdin || wanted.stdout || wanted.stderr) return wanted;
  throw new UpgradeError(400, "you must specify at least 1 of stdin, stdout, stderr");
}
