/**
 * The permissions of nodes. A node can access its own Node, lease and pods, and the objects that
 * its pods use (k8s.io/kubernetes plugin/pkg/auth/authorizer/node). The admission plug-in
 * NodeRestriction limits what a node may write. Pure.
 */
import { type AccessAttributes, qualifiedResource, type User } from "@sagong/api";
import { type AccessRules, type Authorizer, type Decision, nodeNameOf } from "@sagong/api/access";
import type { PolicyRule } from "@sagong/api/gen/rbac-v1";
import { requiredValueOf } from "@sagong/api/selectors";
import { ruleAllows } from "@sagong/api/types";
import type { NodeGraph } from "./node-graph.ts";

const LEASE_NAMESPACE = "kube-node-lease";

const ALLOWED: Decision = { verdict: "allow", reason: "" };
const UNDECIDED: Decision = { verdict: "none", reason: "" };

/** Allowed verbs for single objects that the node's pods use, by resource and subresource. */
const USED: Readonly<Record<string, readonly string[]>> = {
  secrets: ["get", "list", "watch"],
  configmaps: ["get", "list", "watch"],
  serviceaccounts: ["get"],
  "serviceaccounts/token": ["create"],
  // Sagong's nodes bind claims to the volumes that they create. NodeRestriction allows no other
  // changes.
  persistentvolumeclaims: ["get", "patch"],
  "persistentvolumeclaims/status": ["update", "patch"],
  persistentvolumes: ["get"],
  "resourceclaims.resource.k8s.io": ["get"],
  "volumeattachments.storage.k8s.io": ["get"],
};

export interface NodeAccessDependencies {
  readonly graph: NodeGraph;
  /** Rules of Kubernetes' role `system:node`, for objects that do not belong to a node. */
  readonly rules: readonly PolicyRule[];
  /**
   * Brings the graph up to date with the store, because a node may learn of a new pod before this
   * server does.
   */
  readonly catchUp?: () => Promise<void>;
}

export class NodeAuthorizer implements Authorizer {
  readonly #dependencies: NodeAccessDependencies;

  constructor(dependencies: NodeAccessDependencies) {
    this.#dependencies = dependencies;
  }

  decide(user: User, attributes: AccessAttributes): Decision | Promise<Decision> {
    const node = nodeNameOf(user);
    if (node === undefined) return UNDECIDED;
    if (node === "") return noOpinion(`unknown node for user ${JSON.stringify(user.name)}`);
    const decision = this.#decideForNode(node, attributes);
    if (decision !== "unrelated") return decision;
    const refusal = noOpinion(`no relationship found between node '${node}' and this object`);
    const { catchUp } = this.#dependencies;
    if (!catchUp) return refusal;
    return catchUp().then(() => {
      const latest = this.#decideForNode(node, attributes);
      return latest === "unrelated" ? refusal : latest;
    });
  }

  rulesOf(user: User): AccessRules {
    const none = { resourceRules: [], nonResourceRules: [] } as const;
    if (nodeNameOf(user) === undefined) return { ...none, incomplete: false };
    const evaluationError = "node authorizer does not support user rule resolution";
    return { ...none, incomplete: true, evaluationError };
  }

  #decideForNode(node: string, attributes: AccessAttributes): Decision | "unrelated" {
    const { verb, name = "", resource: part, path } = attributes;
    const [resource = "", subresource] = part.split("/");
    const qualified = qualifiedResource({ group: attributes.group, resource });
    if (path === undefined && USED[qualified])
      return this.#decideUsedObject(node, attributes, qualified);
    switch (qualified) {
      case "leases.coordination.k8s.io":
        if (attributes.namespace !== LEASE_NAMESPACE)
          return noOpinion(`can only access leases in the "${LEASE_NAMESPACE}" system namespace`);
        return decideOwnObject(node, attributes, "node lease");
      case "csinodes.storage.k8s.io":
        return subresource
          ? noOpinion("cannot authorize CSINode subresources")
          : decideOwnObject(node, attributes, "CSINode");
      case "resourceslices.resource.k8s.io":
        if (subresource) return noOpinion("cannot authorize ResourceSlice subresources");
        if (verb === "create") return ALLOWED; // NodeRestriction checks the created object.
        if (["get", "update", "patch", "delete"].includes(verb))
          return this.#decideRelatedObject(node, attributes, resource);
        if (requiredValueOf(attributes.fieldSelector ?? "", "spec.nodeName") === node)
          return ALLOWED;
        return noOpinion(
          "can only list/watch/deletecollection resourceslices with nodeName field selector",
        );
      case "podcertificaterequests.certificates.k8s.io":
        if (subresource || !READS.includes(verb)) break;
        if (verb === "get") return this.#decideRelatedObject(node, attributes, resource);
        if (requiredValueOf(attributes.fieldSelector ?? "", "spec.nodeName") === node)
          return ALLOWED;
        return noOpinion("can only list/watch podcertificaterequests with nodeName field selector");
      case "nodes":
        if (subresource || !READS.includes(verb) || name === node) break;
        return name === ""
          ? noOpinion(`node '${node}' cannot read all nodes, only its own Node object`)
          : noOpinion(`node '${node}' cannot read '${name}', only its own Node object`);
      case "pods":
        if (subresource || !READS.includes(verb)) break;
        if (
          verb !== "get" &&
          requiredValueOf(attributes.fieldSelector ?? "", "spec.nodeName") === node
        )
          return ALLOWED;
        if (name !== "") return this.#decideRelatedObject(node, attributes, resource);
        return noOpinion("can only list/watch pods with spec.nodeName field selector");
    }
    return this.#dependencies.rules.some((rule) => ruleAllows(rule, attributes))
      ? ALLOWED
      : UNDECIDED;
  }

  #decideUsedObject(
    node: string,
    attributes: AccessAttributes,
    qualified: string,
  ): Decision | "unrelated" {
    const [resource = "", subresource] = attributes.resource.split("/");
    const verbs = USED[subresource ? `${qualified}/${subresource}` : qualified];
    if (!verbs) return noOpinion("cannot read subresource");
    if (!verbs.includes(attributes.verb)) return noOpinion(`can only ${verbs.join("/")} this type`);
    return this.#decideRelatedObject(node, attributes, resource);
  }

  #decideRelatedObject(
    node: string,
    { name, namespace }: AccessAttributes,
    resource: string,
  ): Decision | "unrelated" {
    if (!name) return noOpinion("No Object name found");
    const { graph } = this.#dependencies;
    return graph.isRelated(node, resource, { namespace, name }) ? ALLOWED : "unrelated";
  }
}

const READS: readonly string[] = ["get", "list", "watch"];
const OWN_VERBS: readonly string[] = ["get", "create", "update", "patch", "delete"];

/**
 * Decides on access to an object that is named after the node. For a new object, NodeRestriction
 * checks the name.
 */
function decideOwnObject(node: string, { verb, name }: AccessAttributes, what: string): Decision {
  if (!OWN_VERBS.includes(verb))
    return noOpinion(`can only get, create, update, patch, or delete a ${what}`);
  if (verb === "create" || name === node) return ALLOWED;
  return noOpinion(`can only access ${what} with the same name as the requesting node`);
}

function noOpinion(reason: string): Decision {
  return { verdict: "none", reason };
}
