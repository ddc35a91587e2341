/**
 * Approves kubelets' certificate requests. For a node client certificate, the requester needs
 * permission for the subresource `selfnodeclient` (if it is the node itself) or `nodeclient`, as in
 * kube-controller-manager's csrapproving. A serving certificate is approved if all its addresses
 * belong to the node.
 */
import {
  CERTIFICATE_SIGNING_REQUESTS,
  ENDPOINT_SLICES,
  ifFound,
  NODES,
  SERVICES,
  type Stored,
} from "@sagong/api";
import type { SubjectAccessReview } from "@sagong/api/gen/authorization-v1";
import type { CertificateSigningRequest } from "@sagong/api/gen/certificates-v1";
import { SUBJECT_ACCESS_REVIEW } from "@sagong/api/kinds";
import { type ControllerContext, ObjectController } from "@sagong/client/controller";
import { planApproval } from "./plan.ts";
import { parseServingRequest, type KnownAddresses, ownsAddresses } from "./serving-addresses.ts";

export class CertificateApprovalController extends ObjectController<CertificateSigningRequest> {
  readonly name: string = "certificatesigningrequest-approving";

  constructor(shared: ControllerContext) {
    const context = shared.as("certificate-controller");
    super(context, context.informer(CERTIFICATE_SIGNING_REQUESTS));
  }

  protected async reconcileObject(request: Stored<CertificateSigningRequest>): Promise<void> {
    for (const { subresource, message } of planApproval(request)) {
      if (await this.#isRequesterAllowed(request, subresource))
        return this.#approve(request, message);
    }
    const asked = parseServingRequest(request);
    if (asked && ownsAddresses(asked, await this.#readKnownAddresses())) {
      await this.#approve(request, "Auto approving the serving certificate of a node's addresses.");
    }
  }

  async #approve(request: Stored<CertificateSigningRequest>, message: string): Promise<void> {
    const approval = { type: "Approved", status: "True", reason: "AutoApproved", message };
    const { name, uid, resourceVersion } = request.metadata;
    const conditions = [...(request.status?.conditions ?? []), approval];
    const patch = { metadata: { uid, resourceVersion }, status: { conditions } };
    const options = { type: "merge", subresource: "approval" } as const;
    await this.context.client.patch(CERTIFICATE_SIGNING_REQUESTS, { name }, patch, options);
  }

  /**
   * Reads the current addresses directly. Certificate requests are too rare to justify an informer.
   */
  async #readKnownAddresses(): Promise<KnownAddresses> {
    const { client } = this.context;
    const key = { namespace: "default", name: "kubernetes" };
    const [nodes, service, slice] = await Promise.all([
      client.list(NODES),
      ifFound(client.get(SERVICES, key)),
      ifFound(client.get(ENDPOINT_SLICES, key)),
    ]);
    const servers = slice?.endpoints?.flatMap(({ addresses }) => addresses) ?? [];
    return { nodes: nodes.items, servers: [...servers, ...(service?.spec?.clusterIPs ?? [])] };
  }

  async #isRequesterAllowed(
    { spec }: CertificateSigningRequest,
    subresource: string,
  ): Promise<boolean> {
    const { username: user, uid, groups, extra } = spec;
    const { group, resource } = CERTIFICATE_SIGNING_REQUESTS;
    const resourceAttributes = { group, resource, subresource, verb: "create", version: "*" };
    const review: SubjectAccessReview = {
      metadata: {},
      spec: { user, uid, groups, extra, resourceAttributes },
    };
    const answer = await this.context.client.create(SUBJECT_ACCESS_REVIEW, review);
    return answer.status?.allowed ?? false;
  }
}
