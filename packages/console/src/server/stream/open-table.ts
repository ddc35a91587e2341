/** A table that a page has opened. */
import type { StreamRequest } from "../../protocol/stream.ts";
import type { TableQuery } from "../../protocol/table.ts";
import { followVerdicts } from "../status/follow-verdicts.ts";
import { TableSubscription } from "../tables/table-subscription.ts";
import type { FollowOptions } from "./part-options.ts";

export async function followTable(
  { id, query }: { readonly id: number; readonly query: TableQuery },
  { cluster, send, signal, fail, latest }: FollowOptions,
): Promise<void> {
  const resource = await cluster.resource(query.type);
  if (signal.aborted) return;
  const namespace = resource.namespaced ? query.namespace : undefined;
  const { source, release } = cluster.tables.acquire({ resource, namespace });
  const queryOf = (request: StreamRequest): TableQuery =>
    request.kind === "table" ? request.query : query;
  const subscription = new TableSubscription(queryOf(latest.request), {
    source,
    clock: cluster.session.clock,
    send: (update) => (source.failure ? fail(source.failure) : send({ kind: "table", id, update })),
  });
  latest.onChange = () => subscription.change(queryOf(latest.request));
  signal.addEventListener("abort", () => {
    subscription.close();
    release();
  });
  await followVerdicts(cluster, { source, resource, namespace, signal });
}
