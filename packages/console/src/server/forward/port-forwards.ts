/**
 * Forwards local ports to pod ports. Each forward has its own origin, so its page cannot read the
 * console's token. All forwards close when the console closes.
 */
import { once } from "node:events";
import { createServer, type Server, type Socket } from "node:net";
import { ifFound, PODS } from "@sagong/api";
import type { Pod } from "@sagong/api/gen/core-v1";
import { isFromOwnUser } from "@sagong/base/real";
import { ObjectError, openPodPorts, podPort, type PodPorts } from "@sagong/client/objects";
import type { ObjectLocation } from "../../protocol/objects.ts";
import type { OfferedPort, PortSelection } from "../../protocol/ports.ts";
import type { ClusterAccess } from "../cluster-access.ts";
import { findPods } from "../find-pods.ts";
import { CheckedConnection } from "./checked-connection.ts";

const HOST = "127.0.0.1";
const MAX_FORWARDS = 50;

export class PortForwards {
  /** Forwards by the names of their ports. */
  readonly #forwards = new Map<string, PortForward>();

  /** Open ports of an object. */
  of(place: ObjectLocation): readonly OfferedPort[] {
    return [...this.#forwards.values()]
      .filter(({ choice }) => nameOf(choice) === nameOf({ ...place, port: choice.port }))
      .map(({ choice: { port }, address }) => ({ port, address }));
  }

  /** Resolves with the URL of the port on this machine. */
  async open(choice: PortSelection, cluster: ClusterAccess): Promise<string> {
    const known = this.#forwards.get(nameOf(choice));
    if (known) return known.started;
    if (this.#forwards.size >= MAX_FORWARDS) {
      throw new ObjectError(`expected at most ${MAX_FORWARDS} open ports: close others first`);
    }
    const forward = new PortForward(choice, cluster);
    this.#forwards.set(nameOf(choice), forward); // At once, so that a second click gets the same one.
    return forward.started.catch((error: unknown) => {
      this.stop(choice);
      throw error;
    });
  }

  stop(choice: PortSelection): void {
    this.#forwards.get(nameOf(choice))?.close();
    this.#forwards.delete(nameOf(choice));
  }

  close(): void {
    for (const forward of this.#forwards.values()) forward.close();
  }
}

function nameOf({ type, namespace = "", name, port }: PortSelection): string {
  return [type, namespace, name, port].join("/");
}

interface ForwardTarget {
  readonly pod: Pod;
  readonly ports: PodPorts;
  readonly port: number;
}

class PortForward {
  readonly choice: PortSelection;
  readonly #cluster: ClusterAccess;
  readonly #server: Server;
  readonly #connections = new Set<CheckedConnection>();
  /** The pod that has answered last. */
  #target: Promise<ForwardTarget> | undefined;
  /** Resolves with the address. Rejects if there is no pod. */
  readonly started: Promise<string>;
  address: string | undefined;

  constructor(choice: PortSelection, cluster: ClusterAccess) {
    this.choice = choice;
    this.#cluster = cluster;
    this.#server = createServer({ allowHalfOpen: true, noDelay: true }, (socket) => {
      void this.#accept(socket);
    });
    this.started = this.#start();
  }

  async #start(): Promise<string> {
    const { port } = await this.#refreshTarget();
    this.#server.listen({ host: HOST, port: 0 });
    await once(this.#server, "listening");
    const bound = this.#server.address();
    const own = typeof bound === "object" && bound ? bound.port : 0;
    const scheme = [port, this.choice.port].some(isForTls) ? "https" : "http";
    // Use a different site than the console's 127.0.0.1, so that browsers use separate processes.
    this.address = `${scheme}://localhost:${own}/`;
    return this.address;
  }

  close(): void {
    this.started.then(() => this.#server.close()).catch(() => {}); // Then it has never listened.
    for (const connection of this.#connections) connection.destroy();
    this.#target?.then(({ ports }) => ports.close()).catch(() => {}); // Then there is nothing to close.
  }

  async #accept(socket: Socket): Promise<void> {
    const connection = new CheckedConnection(socket);
    this.#connections.add(connection);
    connection.once("close", () => this.#connections.delete(connection));
    try {
      if (!(await isFromOwnUser(socket))) return void connection.destroy();
      const { ports, port } = await this.#refreshTarget();
      await ports.forward(connection, port);
    } catch {
      connection.destroy(); // The browser says that there is no answer. The object's page says why.
    }
  }

  /**
   * Looks up the pod again. The pod may have been deleted, and its connection does not report that.
   */
  async #refreshTarget(): Promise<ForwardTarget> {
    const last = this.#target;
    const known = await last;
    if (known && (await podExists(known.pod, this.#cluster))) return known;
    if (this.#target !== last) return this.#refreshTarget(); // Another connection has found a new pod.
    known?.ports.close();
    const target = openTarget(this.choice, this.#cluster);
    this.#target = target;
    const forget = (): void => {
      if (this.#target === target) this.#target = undefined;
    };
    target.then(({ ports }) => ports.closed).then(forget, forget);
    return target;
  }
}

/** Ports such as 443 and 8443. */
function isForTls(port: number): boolean {
  return port % 1_000 === 443;
}

async function podExists({ metadata }: Pod, { session }: ClusterAccess): Promise<boolean> {
  const { namespace, name = "", uid } = metadata;
  const found = await ifFound(session.calls.get(PODS, { namespace, name }));
  return found?.metadata.uid === uid && found?.metadata.deletionTimestamp === undefined;
}

async function openTarget(choice: PortSelection, cluster: ClusterAccess): Promise<ForwardTarget> {
  const {
    object: owner,
    pods: [pod],
  } = await findPods(choice, cluster);
  if (!pod) throw new ObjectError(`${choice.name} has no pod that could answer`);
  const { namespace = "", name = "" } = pod.metadata;
  const port = podPort(String(choice.port), { pod, owner });
  return { pod, ports: await openPodPorts(cluster.session, { namespace, name }), port };
}
