/**
 * Tells all users when the cluster was restored. Data that add-ons saved before that time belongs to
 * the original. The API server writes this, because only it has the keys of encrypted objects.
 */
import { CLUSTER_ROLE_BINDINGS, CLUSTER_ROLES, NAMESPACES } from "@sagong/api";
import { RESTORED_AT } from "@sagong/api/extensions";
import { timeText } from "@sagong/api/meta";
import type { ObjectClient } from "@sagong/client";
import { createIfMissing } from "@sagong/client/controller";
import { readRecord } from "../layout/cluster-record.ts";

const SYSTEM = "kube-system";
const ROLE = "sagong:restore-time-viewer";
const apiGroup = "rbac.authorization.k8s.io";

/** Does nothing unless the cluster was restored into this folder. */
export async function publishRestore(dataDir: string, client: ObjectClient): Promise<void> {
  const { restoredAtMs } = readRecord(dataDir) ?? {};
  if (restoredAtMs === undefined) return;
  const time = timeText(restoredAtMs);
  const system = await client.get(NAMESPACES, { name: SYSTEM });
  if (system.metadata.annotations?.[RESTORED_AT] === time) return;
  const metadata = { name: ROLE };
  await createIfMissing(client, CLUSTER_ROLES, {
    metadata,
    rules: [
      { verbs: ["get"], apiGroups: [""], resources: ["namespaces"], resourceNames: [SYSTEM] },
    ],
  });
  await createIfMissing(client, CLUSTER_ROLE_BINDINGS, {
    metadata,
    roleRef: { apiGroup, kind: "ClusterRole", name: ROLE },
    subjects: [{ apiGroup, kind: "Group", name: "system:authenticated" }],
  });
  // Webhooks on namespaces do not run yet, and would refuse a write of the object itself.
  const patch = { metadata: { annotations: { [RESTORED_AT]: time } } };
  await client.patch(NAMESPACES, { name: SYSTEM }, patch, { type: "merge", subresource: "status" });
}
