/**
 * Publishes ports of the app at localhost, as Compose does. Each connection goes to a ready pod,
 * through the API server, so that it works with every network and container runtime.
 */
import { once } from "node:events";
import { createServer, type Server, type Socket } from "node:net";
import type { Pod } from "@sagong/api/gen/core-v1";
import { errorText, hasCode } from "@sagong/base";
import { openPodPorts, type PodPorts } from "@sagong/client/objects";
import { isPortFree, substitutePort } from "@sagong/orchestrator/parts";
import type { Session } from "../objects/session/session.js";

export interface PortWish {
  /** Port of the pods. */
  readonly port: number;
  /** Port of this machine; undefined: any free one. */
  readonly number?: number | undefined;
}

interface Published {
  readonly server: Server;
  readonly number: number;
}

const LOCALHOST = "127.0.0.1";

export class PublishedPorts {
  readonly #session: Pick<Session, "calls">;
  readonly #print: (sentence: string) => void;
  readonly #published = new Map<string, Published>();
  readonly #ready = new Map<string, readonly Pod[]>();
  readonly #pods = new Map<string, Promise<PodPorts>>();
  readonly #sockets = new Set<Socket>();

  constructor(session: Pick<Session, "calls">, say: (sentence: string) => void) {
    this.#session = session;
    this.#print = say;
  }

  /** Sets the pods of an app to which new connections go. */
  setReady(app: string, pods: readonly Pod[]): void {
    this.#ready.set(app, pods);
  }

  readyPods(app: string): readonly Pod[] {
    return this.#ready.get(app) ?? [];
  }

  /** Resolves with the port of this machine. Another one is chosen if a program uses the wanted one. */
  async publish(app: string, { port, number: wanted }: PortWish): Promise<number> {
    const key = `${app}:${port}:${wanted}`;
    const known = this.#published.get(key);
    if (known) return known.number;
    const server = createServer({ allowHalfOpen: true, noDelay: true }, (socket) => {
      this.#sockets.add(socket);
      socket.once("close", () => this.#sockets.delete(socket));
      void this.#forward(app, port, socket);
    });
    const number = await this.#listen(server, app, { port, number: wanted });
    this.#published.set(key, { server, number });
    return number;
  }

  async close(): Promise<void> {
    for (const { server } of this.#published.values()) server.close();
    for (const socket of this.#sockets) socket.destroy();
    for (const ports of await Promise.allSettled(this.#pods.values()))
      if (ports.status === "fulfilled") ports.value.close();
  }

  async #listen(server: Server, app: string, { port, number: wanted }: PortWish): Promise<number> {
    try {
      server.listen({ host: LOCALHOST, port: wanted ?? 0 });
      await once(server, "listening");
    } catch (error) {
      const isTaken = hasCode(error, "EADDRINUSE") || hasCode(error, "EACCES");
      if (!isTaken || wanted === undefined) throw error;
      // Pods that share the machine's network may listen at localhost themselves.
      if (wanted === port && this.#isOnHost(app)) return wanted;
      const substitute = hasCode(error, "EACCES") ? substitutePort(wanted) : undefined;
      const isFree = substitute !== undefined && (await isPortFree(substitute));
      const number = await this.#listen(server, app, {
        port,
        number: isFree ? substitute : undefined,
      });
      const why = hasCode(error, "EACCES") ? "needs root" : "is in use by another program";
      this.#print(`${app}: port ${wanted} ${why}; it answers at port ${number} instead`);
      return number;
    }
    const address = server.address();
    return typeof address === "object" && address ? address.port : 0;
  }

  #isOnHost(app: string): boolean {
    return this.readyPods(app).some(({ status }) => status?.podIP?.startsWith("127."));
  }

  async #forward(app: string, port: number, socket: Socket): Promise<void> {
    const [pod] = this.readyPods(app);
    if (!pod) {
      socket.destroy();
      return;
    }
    try {
      const failure = await (await this.#portsOf(pod)).forward(socket, port);
      if (failure !== undefined) this.#print(`${app}: port ${port} does not answer: ${failure}`);
    } catch (error) {
      socket.destroy();
      this.#print(`${app}: cannot connect to pod ${pod.metadata.name}: ${errorText(error)}`);
    }
  }

  /** All connections to a pod share one connection to the API server. */
  #portsOf({ metadata }: Pod): Promise<PodPorts> {
    const { uid = "", namespace = "", name = "" } = metadata;
    const open = this.#pods.get(uid);
    if (open) return open;
    const opening = openPodPorts(this.#session, { namespace, name });
    this.#pods.set(uid, opening);
    const forget = (): void => void this.#pods.delete(uid);
    opening.then(({ closed }) => closed.then(forget), forget);
    return opening;
  }
}
