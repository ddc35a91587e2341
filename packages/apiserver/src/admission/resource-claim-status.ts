/**
 * Requires extra permissions for parts of a claim's status, beyond the permission to write the
 * status (k8s.io/kubernetes pkg/registry/resource, AuthorizedForBinding and
 * AuthorizedForDeviceStatus). Schedulers write the allocation and reservations. Each driver reports
 * its own devices, either on its own node or on all nodes. Changes nothing.
 */
import { invalid, type KubeObject, type User } from "@sagong/api";
import { accessForbidden } from "@sagong/api/access";
import { equalTrees } from "@sagong/api/codec";
import type { AllocatedDeviceStatus, ResourceClaim } from "@sagong/api/gen/resource-v1";
import { FieldErrors } from "@sagong/api/validation";
import type { AdmissionPlugin, AdmissionReader, AdmissionRequest } from "./admission.ts";

type Status = NonNullable<ResourceClaim["status"]>;

export const RESOURCE_CLAIM_STATUS: AdmissionPlugin = {
  name: "ResourceClaimStatus",
  operations: ["update"],
  resources: ["resourceclaims.resource.k8s.io"],
  subresources: ["status"],
  validate: async (request, reader) => {
    if (request.context.subresource !== "status") return;
    const [now, before] = [statusOf(request.object), statusOf(request.before)];
    const errors = new FieldErrors();
    await checkBinding({ now, before, request, reader, errors });
    // A user who removes the allocation may also remove the status of its devices.
    if (now.allocation) await checkDevices({ now, before, request, reader, errors });
    if (errors.causes.length > 0)
      throw invalid(request.kind, request.object.metadata.name ?? "", errors.causes);
  },
};

function statusOf(claim: KubeObject | undefined): Status {
  return (claim as ResourceClaim | undefined)?.status ?? {}; // The resource determines the type.
}

interface StatusChange {
  readonly now: Status;
  readonly before: Status;
  readonly request: AdmissionRequest;
  readonly reader: AdmissionReader;
  readonly errors: FieldErrors;
}

async function checkBinding({ now, before, request, reader, errors }: StatusChange): Promise<void> {
  const isSame =
    equalTrees(now.allocation, before.allocation) &&
    equalTrees(now.reservedFor ?? [], before.reservedFor ?? []);
  if (isSame) return;
  const refusal = await findRefusal(
    request.context.user,
    WRITE,
    { subresource: "binding" },
    reader,
  );
  if (refusal === undefined) return;
  const why = `changing status.allocation or status.reservedFor requires resource="resourceclaims/binding", verb="update" permission: ${refusal}`;
  errors.forbidden("status.allocation", why);
}

async function checkDevices({ now, before, request, reader, errors }: StatusChange): Promise<void> {
  const { user } = request.context;
  const scopes = isOnNode(user, nodeOf(now))
    ? ["associated-node", "arbitrary-node"]
    : ["arbitrary-node"];
  const verbs = scopes.flatMap((scope) => WRITE.map((verb) => `${scope}:${verb}`));
  const { namespace } = request.object.metadata;
  for (const name of changedDrivers(now.devices ?? [], before.devices ?? [])) {
    const target = { subresource: "driver", namespace, name } as const;
    const refusal = await findRefusal(user, verbs, target, reader);
    if (refusal === undefined) continue;
    const why = `changing status.devices requires resource="resourceclaims/driver", verb="[${scopes.map((scope) => `${scope}:update`).join(" ")}]" permission: ${refusal}`;
    errors.forbidden("status.devices", why);
  }
}

/** Either verb is enough, because admission cannot tell a patch from an update. */
const WRITE = ["update", "patch"];

interface SubresourceTarget {
  readonly subresource: "binding" | "driver";
  readonly namespace?: string | undefined;
  readonly name?: string;
}

/** The refusal of the first verb. Undefined if the user may use one of the verbs. */
async function findRefusal(
  user: User,
  verbs: readonly string[],
  { subresource, ...place }: SubresourceTarget,
  { authorizer }: AdmissionReader,
): Promise<string | undefined> {
  const resource = `resourceclaims/${subresource}`;
  let first: string | undefined;
  for (const verb of verbs) {
    const asked = { verb, group: "resource.k8s.io", resource, ...place };
    const { verdict, reason } = await authorizer.decide(user, asked);
    if (verdict === "allow") return undefined;
    first ??= accessForbidden(user, asked, reason).message;
  }
  return first;
}

/** The drivers whose devices have been added, removed or changed. */
function changedDrivers(
  now: readonly AllocatedDeviceStatus[],
  before: readonly AllocatedDeviceStatus[],
): ReadonlySet<string> {
  const isIn = (list: readonly AllocatedDeviceStatus[], device: AllocatedDeviceStatus): boolean =>
    list.some((one) => equalTrees(one, device));
  const changed = [
    ...now.filter((device) => !isIn(before, device)),
    ...before.filter((device) => !isIn(now, device)),
  ];
  return new Set(changed.map(({ driver }) => driver));
}

const NODE_NAME = "authentication.kubernetes.io/node-name";

/** Whether the user is a service account whose pod runs on the node. */
function isOnNode({ name, extra = {} }: User, node: string | undefined): boolean {
  const nodes = extra[NODE_NAME] ?? [];
  return name.startsWith("system:serviceaccount:") && nodes.length === 1 && nodes[0] === node;
}

/** The node to which the allocated devices belong. Undefined if several nodes can reach them. */
function nodeOf({ allocation }: Status): string | undefined {
  const [term, ...others] = allocation?.nodeSelector?.nodeSelectorTerms ?? [];
  const [field, ...fields] = term?.matchFields ?? [];
  if (others.length > 0 || fields.length > 0 || term?.matchExpressions?.length) return undefined;
  const isName = field?.key === "metadata.name" && field.operator === "In";
  return isName && field.values?.length === 1 ? field.values[0] : undefined;
}
