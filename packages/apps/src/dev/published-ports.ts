/**
 * Publishes the app's ports at localhost, as Compose does. A port leads to a running container,
 * whether it is healthy or not. TCP goes through the API server, so that it works with every
 * network and container runtime. UDP goes to the pod's address, or to a node port if the machine
 * has no route to the pod.
 */
import { once } from "node:events";
import { type AddressInfo, createServer, type Socket } from "node:net";
import { SERVICES } from "@sagong/api";
import type { Pod, Service } from "@sagong/api/gen/core-v1";
import { isReady } from "@sagong/api/types";
import { errorText, hasCode } from "@sagong/base";
import { openPodPorts, type PodPorts } from "@sagong/client/objects";
import type { Session } from "@sagong/client/session";
import {
  forwardDatagrams,
  isPortFree,
  MACHINE_SOCKETS,
  type Relay,
  substitutePort,
} from "@sagong/orchestrator/parts";

export interface PortRequest {
  /** Port of the pods. */
  readonly port: number;
  /** The local port. If undefined, any free port is used. */
  readonly number?: number | undefined;
  /** A loopback address of this machine. Default: 127.0.0.1. */
  readonly address?: string | undefined;
  /** Set for a UDP port. Names the Service that provides a node port for it. */
  readonly udp?: { readonly service: string | undefined } | undefined;
}

interface PublishedPort {
  readonly app: string;
  readonly wish: PortRequest;
  readonly relay: Promise<Relay>;
}

const LOCALHOST = "127.0.0.1";

export class PublishedPorts {
  readonly #session: Pick<Session, "calls">;
  readonly #print: (sentence: string) => void;
  readonly #published = new Map<string, PublishedPort>();
  readonly #wishes = new Map<string, readonly PortRequest[]>();
  readonly #running = new Map<string, readonly Pod[]>();
  readonly #pods = new Map<string, Promise<PodPorts>>();
  readonly #sockets = new Set<Socket>();
  /** The keys of the ports that another program has. */
  readonly #taken = new Set<string>();
  readonly #said = new Set<string>();

  constructor(session: Pick<Session, "calls">, say: (sentence: string) => void) {
    this.#session = session;
    this.#print = say;
  }

  /** Sets the ports that open as soon as a container runs. Closes those that are no longer wanted. */
  async setRequestedPorts(wishes: ReadonlyMap<string, readonly PortRequest[]>): Promise<void> {
    const keys = new Set([...wishes].flatMap(([app, own]) => own.map((wish) => keyOf(app, wish))));
    const numbers = new Set([...wishes.values()].flat().flatMap(({ number }) => number ?? []));
    // An app that is not listed may still run. It only loses the ports that another app wants.
    const unwanted = [...this.#published].filter(([key, { app, wish }]) =>
      wishes.has(app) ? !keys.has(key) : numbers.has(wish.number ?? 0),
    );
    for (const [, { app }] of unwanted) this.#wishes.delete(app);
    await this.#closePorts(unwanted);
    for (const [app, own] of wishes) {
      this.#wishes.set(app, own);
      this.#openRequestedPorts(app);
    }
  }

  /** Sets an app's pods. New connections go to a running pod, preferably a ready one. */
  setPods(app: string, pods: readonly Pod[]): void {
    const hadPods = this.runningPods(app).length > 0;
    const running = pods
      .filter(({ status }) => status?.containerStatuses?.some(({ state }) => state?.running))
      .toSorted((one, other) => Number(isReady(other)) - Number(isReady(one)));
    this.#running.set(app, running);
    if (!hadPods) this.#openRequestedPorts(app);
  }

  runningPods(app: string): readonly Pod[] {
    return this.#running.get(app) ?? [];
  }

  /**
   * Resolves with the local port. If a program already uses the requested port, another port is
   * chosen.
   */
  async publish(app: string, wish: PortRequest): Promise<number> {
    const key = keyOf(app, wish);
    const published = this.#published.get(key) ?? { app, wish, relay: this.#open(app, wish) };
    this.#published.set(key, published);
    try {
      return (await published.relay).port;
    } catch (error) {
      this.#published.delete(key);
      throw error;
    }
  }

  /** The requested ports of an app that another program has, so that the app answers elsewhere. */
  takenPorts(app: string): readonly number[] {
    const wishes = this.#wishes.get(app) ?? [];
    return wishes
      .filter((one) => this.#taken.has(keyOf(app, one)))
      .flatMap((one) => one.number ?? []);
  }

  async close(): Promise<void> {
    this.#wishes.clear();
    await this.#closePorts([...this.#published]);
    for (const socket of this.#sockets) socket.destroy();
    for (const ports of await Promise.allSettled(this.#pods.values()))
      if (ports.status === "fulfilled") ports.value.close();
  }

  async #closePorts(ports: readonly (readonly [string, PublishedPort])[]): Promise<void> {
    for (const [key] of ports) this.#published.delete(key);
    for (const relay of await Promise.allSettled(ports.map(([, one]) => one.relay)))
      if (relay.status === "fulfilled") relay.value.close();
  }

  #openRequestedPorts(app: string): void {
    if (this.runningPods(app).length === 0) return;
    for (const wish of this.#wishes.get(app) ?? []) {
      // A program that is still starting may need to bind this local port itself.
      if (wish.number === wish.port && this.#usesHostNetwork(app)) continue;
      this.publish(app, wish).catch((error: unknown) =>
        this.#printOnce(`${app}: cannot publish port ${wish.port}: ${errorText(error)}`),
      );
    }
  }

  async #open(app: string, wish: PortRequest): Promise<Relay> {
    const { port, number: wanted } = wish;
    this.#taken.delete(keyOf(app, wish));
    try {
      return await this.#listen(app, wish, wanted);
    } catch (error) {
      const isTaken = hasCode(error, "EADDRINUSE") || hasCode(error, "EACCES");
      if (!isTaken || wanted === undefined) throw error;
      // Pods that share the machine's network may listen at localhost themselves.
      if (wanted === port && this.#usesHostNetwork(app)) return { port, close: () => {} };
      const substitute = hasCode(error, "EACCES") ? substitutePort(wanted) : undefined;
      const isFree = substitute !== undefined && (await isPortFree(substitute));
      const relay = await this.#listen(app, wish, isFree ? substitute : undefined).catch(() =>
        // The substitute may be free for TCP only, or another port has just taken it.
        this.#listen(app, wish, undefined),
      );
      if (hasCode(error, "EADDRINUSE")) this.#taken.add(keyOf(app, wish));
      const why = hasCode(error, "EACCES") ? "needs root" : "is in use by another program";
      this.#print(`${app}: port ${wanted} ${why}; it answers at port ${relay.port} instead`);
      return relay;
    }
  }

  async #listen(app: string, wish: PortRequest, number: number | undefined): Promise<Relay> {
    const place = { host: wish.address ?? LOCALHOST, port: number ?? 0 };
    if (wish.udp) return this.#listenForDatagrams(app, wish, place);
    const server = createServer({ allowHalfOpen: true, noDelay: true }, (socket) => {
      this.#sockets.add(socket);
      socket.once("close", () => this.#sockets.delete(socket));
      void this.#forward(app, wish.port, socket);
    });
    await once(server.listen(place), "listening");
    const { port } = server.address() as AddressInfo; // A TCP server has such an address.
    return { port, close: () => void server.close() };
  }

  async #listenForDatagrams(
    app: string,
    wish: PortRequest,
    place: { readonly host: string; readonly port: number },
  ): Promise<Relay> {
    // Without root, pods with their own networks run in a namespace that hides their addresses.
    const isDirect = process.getuid?.() === 0 || this.#usesHostNetwork(app);
    const nodePort = isDirect ? undefined : await this.#nodePortOf(app, wish);
    return forwardDatagrams(await MACHINE_SOCKETS.bind(place), {
      target: () => {
        if (!isDirect)
          return nodePort === undefined ? undefined : { host: LOCALHOST, port: nodePort };
        const host = this.runningPods(app)[0]?.status?.podIP;
        // A datagram to our own socket would come back forever.
        const isLoop = host === place.host && wish.port === place.port;
        return host === undefined || isLoop ? undefined : { host, port: wish.port };
      },
      bind: () => MACHINE_SOCKETS.bind({ host: isDirect ? "0.0.0.0" : LOCALHOST, port: 0 }),
      onFailure: (error) => this.#printOnce(`${app}: cannot forward UDP: ${errorText(error)}`),
    });
  }

  async #nodePortOf(
    app: string,
    { port, number = port, udp }: PortRequest,
  ): Promise<number | undefined> {
    const namespace = this.runningPods(app)[0]?.metadata.namespace;
    const name = udp?.service;
    const service: Service | undefined =
      name && namespace ? await this.#session.calls.get(SERVICES, { namespace, name }) : undefined;
    const found = service?.spec?.ports?.find(
      (one) => one.protocol === "UDP" && one.port === number,
    );
    if (!found?.nodePort) {
      this.#printOnce(
        `${app}: without root, UDP ports do not answer if they are bound to a loopback address, or if the service has more than 100 ports`,
      );
    }
    return found?.nodePort;
  }

  #printOnce(sentence: string): void {
    if (!this.#said.has(sentence)) this.#print(sentence);
    this.#said.add(sentence);
  }

  #usesHostNetwork(app: string): boolean {
    return this.runningPods(app).some(({ status }) => status?.podIP?.startsWith("127."));
  }

  async #forward(app: string, port: number, socket: Socket): Promise<void> {
    const [pod] = this.runningPods(app);
    if (!pod) {
      socket.destroy();
      return;
    }
    try {
      const failure = await (await this.#portForwarderOf(pod)).forward(socket, port);
      // A container that is still starting is expected to refuse connections.
      if (failure !== undefined && isReady(pod))
        this.#print(`${app}: port ${port} does not answer: ${failure}`);
    } catch (error) {
      socket.destroy();
      this.#print(`${app}: cannot connect to pod ${pod.metadata.name}: ${errorText(error)}`);
    }
  }

  /** All connections to a pod share one connection to the API server. */
  #portForwarderOf({ metadata }: Pod): Promise<PodPorts> {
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

function keyOf(app: string, { port, number, address, udp }: PortRequest): string {
  return [app, port, number, address, udp ? "udp" : "tcp"].join(" ");
}
