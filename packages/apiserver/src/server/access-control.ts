/**
 * Authorization of the API server: admins have full access, nodes may access what their pods need,
 * and all users get the rights of their roles (`../authorization`). Composes the authorizers and
 * keeps them up to date with the stored objects.
 *
 * A1 A default role or binding applies even before it is stored, so that no client has to wait until
 *    the cluster's first server has written some hundred objects. If it is deleted later, it is gone
 *    until a server starts.
 * A2 The relation between nodes and the objects that their pods use is only followed after the first
 *    request of a node, because it needs all pods.
 */
import {
  CLUSTER_ROLE_BINDINGS,
  CLUSTER_ROLES,
  type KubeObject,
  NO_PAUSE,
  type ObjectKey,
  PERSISTENT_VOLUME_CLAIMS,
  PERSISTENT_VOLUMES,
  POD_CERTIFICATE_REQUESTS,
  PODS,
  type Resource,
  RESOURCE_SLICES,
  ROLE_BINDINGS,
  ROLES,
  type User,
  VOLUME_ATTACHMENTS,
} from "@sagong/api";
import { ADMIN_ACCESS, type Authorizer, nodeNameOf, UnionAuthorizer } from "@sagong/api/access";
import { isReview } from "@sagong/api/kinds";
import type { Clock } from "@sagong/base";
import { addDefaults } from "../authorization/defaults/add-defaults.ts";
import { CLUSTER_ROLES as KUBERNETES_ROLES } from "../authorization/defaults/cluster-roles.ts";
import type { PolicyOptions } from "../authorization/defaults/default-policy.ts";
import { NodeAuthorizer } from "../authorization/node/node-access.ts";
import { NodeGraph } from "../authorization/node/node-graph.ts";
import { RbacPolicy } from "../authorization/rbac/rbac-policy.ts";
import type { OpenedAuthorizer } from "../authorizers/open-authorizers.ts";
import { ObjectReflector } from "../registry/object-reflector.ts";
import type { Registry } from "../registry/registry.ts";

export class AccessControl {
  readonly authorizer: Authorizer;
  readonly #policy = new RbacPolicy();
  readonly #graph: NodeGraph;
  readonly #reflectors: ObjectReflector[] = [];
  #pods: ObjectReflector | undefined;
  #isReady = false;
  #resolveReady: () => void = () => {};
  readonly #ready: Promise<void> = new Promise((resolve) => {
    this.#resolveReady = resolve;
  });
  #followUses: () => Promise<void> = () => Promise.resolve();
  /** Resolves when the node graph is complete. Undefined until the first request from a node. */
  #uses: Promise<void> | undefined;
  #knowsUses = false;
  readonly #own: Readonly<Record<"Node" | "RBAC", Authorizer>>;
  #known: UnionAuthorizer;

  /** `authorizers` are asked in this order, after the check for cluster admins. */
  constructor(
    authorizers: readonly OpenedAuthorizer[] = ["Node", "RBAC"],
    secretAnnotation?: string,
  ) {
    this.#graph = new NodeGraph(secretAnnotation);
    const nodes = new NodeAuthorizer({
      graph: this.#graph,
      rules: KUBERNETES_ROLES["system:node"] ?? [],
      catchUp: async () => this.#pods?.catchUp(),
    });
    this.#own = { Node: nodes, RBAC: this.#policy };
    this.#known = this.#buildChain(authorizers);
    // Admins are authorized without reading any objects, because an admin writes the first roles.
    this.authorizer = new UnionAuthorizer([
      ADMIN_ACCESS,
      {
        decide: (user, attributes) => {
          const waits = this.#pendingLoad(user);
          if (waits) return waits.then(() => this.#known.decide(user, attributes));
          return this.#known.decide(user, attributes);
        },
        rulesOf: (user, namespace) => this.#known.rulesOf(user, namespace),
      },
    ]);
  }

  /** Whether the stored roles and bindings are loaded. */
  get hasRoles(): boolean {
    return this.#isReady;
  }

  /** Replaces the authorizers; see the constructor. */
  replace(authorizers: readonly OpenedAuthorizer[]): void {
    this.#known = this.#buildChain(authorizers);
  }

  #buildChain(authorizers: readonly OpenedAuthorizer[]): UnionAuthorizer {
    return new UnionAuthorizer(
      authorizers.map((one) => (typeof one === "string" ? this.#own[one] : one)),
    );
  }

  /**
   * Returns a promise for the data that is needed to determine the user's permissions. Returns
   * undefined if that data is already loaded.
   */
  #pendingLoad(user: User): Promise<void> | undefined {
    if (nodeNameOf(user) === undefined) return this.#isReady ? undefined : this.#ready;
    if (this.#isReady && this.#knowsUses) return undefined;
    return this.#ready.then(() => (this.#uses ??= this.#followUses())); // See A2.
  }

  /** Starts to follow the registry's objects. Until then, everyone except admins waits. */
  start(registry: Registry, clock: Clock, options?: PolicyOptions): void {
    const [policy, graph] = [this.#policy, this.#graph];
    const follow = <T extends KubeObject>(
      resource: Resource<T>,
      listener: (key: ObjectKey, object: T | undefined) => void,
    ): ObjectReflector | undefined => {
      const kind = registry.catalogue.find(resource);
      if (!kind || isReview(kind)) return undefined;
      const follower = new ObjectReflector(
        registry.cacheOf(kind),
        (key, object) => listener(key, object as T | undefined), // The listener belongs to the same kind.
        clock,
        // Roles and bindings are replaced in one step, so that no request sees a mix of two states.
        resource.resource === PODS.resource ? registry.pause : NO_PAUSE,
      );
      this.#reflectors.push(follower);
      return follower;
    };
    for (const roles of [CLUSTER_ROLES, ROLES])
      follow(roles, (key, role) => policy.setRole(key, role));
    for (const bindings of [CLUSTER_ROLE_BINDINGS, ROLE_BINDINGS])
      follow(bindings, (key, binding) => policy.setBinding(key, binding));
    this.#followUses = async () => {
      this.#pods = follow(PODS, (key, pod) => graph.setPod(key, pod));
      const others = [
        follow(PERSISTENT_VOLUME_CLAIMS, (key, claim) => graph.setClaim(key, claim)),
        follow(PERSISTENT_VOLUMES, (key, volume) => graph.setVolume(key, volume)),
        follow(VOLUME_ATTACHMENTS, (key, attachment) =>
          graph.setOwner("volumeattachments", key, attachment?.spec.nodeName),
        ),
        follow(POD_CERTIFICATE_REQUESTS, (key, request) =>
          graph.setOwner("podcertificaterequests", key, request?.spec.nodeName),
        ),
        follow(RESOURCE_SLICES, (key, slice) =>
          graph.setOwner("resourceslices", key, slice?.spec.nodeName),
        ),
      ];
      await Promise.all([this.#pods, ...others].flatMap((follower) => follower?.ready ?? []));
      this.#knowsUses = true;
    };
    void Promise.all(this.#reflectors.map(({ ready }) => ready)).then(() => {
      addDefaults(policy, options); // See A1.
      this.#isReady = true;
      this.#resolveReady();
    });
  }

  async close(): Promise<void> {
    this.#followUses = () => Promise.resolve();
    await Promise.all(this.#reflectors.map((follower) => follower.close()));
  }
}
