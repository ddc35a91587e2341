/**
 * Shows problems of the store's members. When the store is full, the rest of the cluster can still
 * look healthy.
 */
import { Database } from "lucide-preact";
import type { JSX } from "preact";
import { STORE, tableLink } from "../route.ts";
import { Card } from "../ui/card.tsx";
import { StateMark } from "../ui/state-mark.tsx";
import { useCall } from "../use-call.ts";

/** Without access to the store, there is nothing to show. The store's page says why. */
export function StoreProblems(): JSX.Element | null {
  const { output } = useCall("storeMembers", {});
  if (!output) return null;
  const troubled = output.filter(({ problems }) => problems.length > 0);
  if (troubled.length === 0) return null;
  const isFull = troubled.some(({ problems }) => problems.some((one) => one.includes("NOSPACE")));
  const count = <span>{`${troubled.length} of ${output.length} members unhealthy`}</span>;
  return (
    <Card title="Store" icon={Database} tone="bad" actions={count} isFlush>
      <ul class="overview-list">
        {troubled.map(({ id, name, problems }) => (
          <li key={id}>
            <StateMark state="failing" />
            <span class="sentence">
              <a href={tableLink(STORE)}>{name === "" ? id : name}</a> {problems.join("; ")}
            </span>
          </li>
        ))}
        {isFull && (
          <li>What follows may be outdated, because nodes and controllers cannot report.</li>
        )}
      </ul>
    </Card>
  );
}
