/** A table that a page has opened. */
import type { TableQuery } from "../../protocol/table.ts";
import { followVerdicts } from "../status/follow-verdicts.ts";
import { TableSubscription } from "../tables/table-subscription.ts";
import type { Part } from "./part.ts";

export async function followTable(
  query: TableQuery,
  { cluster, signal, messages, send, fail }: Part<"table">,
): Promise<void> {
  const resource = await cluster.resource(query.type);
  const namespace = resource.namespaced ? query.namespace : undefined;
  const { source, release } = cluster.tables.acquire({ resource, namespace });
  const subscription = new TableSubscription(query, {
    source,
    clock: cluster.session.clock,
    send: (update) => (source.failure ? fail(source.failure) : send(update)),
  });
  void followVerdicts(cluster, { source, resource, namespace, signal });
  try {
    for await (const [next] of messages) subscription.change(next);
  } finally {
    subscription.close();
    release();
  }
}
