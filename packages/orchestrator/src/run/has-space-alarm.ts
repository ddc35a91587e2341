import type { Clock } from "@sagong/base";
import type { ClusterLayout } from "../layout/layout.js";

const TIMEOUT_MS = 1_500;

/** Whether a store member has raised the alarm NOSPACE. A member that does not answer counts as no alarm. */
export async function hasSpaceAlarm(
  { members, transport }: Pick<ClusterLayout, "members" | "transport">,
  { clock }: { readonly clock: Clock },
): Promise<boolean> {
  // Loaded on demand, so that it does not delay the start of the cluster.
  const { AlarmType, createEtcdClient } = await import("@sagong/kv/client");
  const answers = members.map(async ({ clientUrl }) => {
    const client = createEtcdClient({ endpoints: [clientUrl], transport }, { clock });
    try {
      const { alarms } = await client.alarms({ timeoutMs: TIMEOUT_MS });
      return alarms.some(({ alarm }) => alarm === AlarmType.NOSPACE);
    } catch {
      return false;
    } finally {
      await client.close();
    }
  });
  return (await Promise.all(answers)).includes(true);
}
