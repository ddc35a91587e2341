/**
 * Decides who may use the agent's server. Admins may, and the API server counts as an admin. Users
 * that the API server authorizes also may, for example metrics scrapers (k8s.io/kubernetes
 * pkg/kubelet/server/auth.go). Other nodes may only call the paths that add-ons open to them.
 */
import type { IncomingMessage } from "node:http";
import { ifFound, NODES } from "@sagong/api";
import { isAdmin, nodeNameOf } from "@sagong/api/access";
import type { ObjectClient } from "@sagong/client";
import { DelegatedAccess, type DelegatedAccessDependencies } from "@sagong/client/controller";

/** Maps the first path segment to node subresources. Access to any one of them is enough. */
const PARTS: Readonly<Record<string, readonly string[]>> = {
  configz: ["configz", "proxy"],
  csi: ["csi", "proxy"],
  flagz: ["configz"],
  healthz: ["healthz", "proxy"],
  logs: ["log"],
  metrics: ["metrics"],
  pods: ["pods", "proxy"],
  runningpods: ["pods", "proxy"],
  stats: ["stats"],
  statusz: ["statusz"],
};
const VERBS: Readonly<Record<string, string>> = { GET: "get", HEAD: "get" };

export class AgentAccess {
  readonly #nodeName: string;
  readonly #pathsForNodes: readonly string[];
  readonly #client: ObjectClient;
  readonly #delegated: DelegatedAccess;

  constructor(
    nodeName: string,
    dependencies: DelegatedAccessDependencies,
    pathsForNodes: readonly string[] = [],
  ) {
    this.#pathsForNodes = pathsForNodes;
    this.#nodeName = nodeName;
    this.#client = dependencies.client;
    this.#delegated = new DelegatedAccess(dependencies);
  }

  /**
   * Returns the kubelet's answer to a refused request, or undefined if the user may proceed.
   * Rejects with `ApiError` if the API server cannot decide.
   */
  async refusalOf(request: IncomingMessage, isStream: boolean): Promise<AccessDenial | undefined> {
    const user = await this.#delegated.userOf(request);
    if (!user) return { code: 401, message: "Unauthorized" };
    if (isAdmin(user)) return undefined;
    const { pathname } = new URL(request.url ?? "/", "https://agent");
    const isForNodes = !isStream && this.#pathsForNodes.includes(pathname);
    if (isForNodes && (await this.#isRegistered(nodeNameOf(user)))) return undefined;
    // A stream can change the container, so it needs the verb `create` whatever its HTTP method is.
    const verb = isStream ? "create" : (VERBS[request.method ?? ""] ?? "create");
    const [, first = ""] = pathname.split("/");
    const parts = PARTS[first] ?? ["proxy"];
    const node = { version: "v1", resource: "nodes", name: this.#nodeName };
    for (const subresource of parts) {
      const resourceAttributes = { ...node, verb, subresource };
      if (await this.#delegated.allows(user, { resourceAttributes })) return undefined;
    }
    const message = `Forbidden (user=${user.name}, verb=${verb}, resource=nodes, subresource(s)=[${parts.join(" ")}])`;
    return { code: 403, message };
  }

  /** A node that was removed from the cluster still has its certificate. */
  async #isRegistered(name: string | undefined): Promise<boolean> {
    return Boolean(name && (await ifFound(this.#client.get(NODES, { name }))));
  }
}

export interface AccessDenial {
  readonly code: number;
  readonly message: string;
}
