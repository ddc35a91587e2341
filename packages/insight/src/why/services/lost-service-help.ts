/** Advice for a deleted service whose pods are gone, too. Pure. */
import { DAEMON_SETS, DEPLOYMENTS, PODS, SERVICES, STATEFUL_SETS } from "@sagong/api";
import { RELEASED_BY } from "@sagong/api/extensions";
import type { Deployment } from "@sagong/api/gen/apps-v1";
import type { Service } from "@sagong/api/gen/core-v1";
import { matchesLabels } from "@sagong/api/selectors";
import { formatList, nameOf, withNamespace } from "../answer.ts";
import type { Facts } from "../facts.ts";
import { isActivePod, selectedWorkloads } from "./service-pods.ts";

/** Undefined if `undo`, the command that restores the service alone, may be enough. */
export function lostServiceHelp(
  facts: Facts,
  service: Service,
  undo: string,
): readonly string[] | undefined {
  const { namespace, name = "", labels = {} } = service.metadata;
  const { selector: matchLabels = {}, ports = [] } = service.spec ?? {};
  if (Object.keys(matchLabels).length === 0) return undefined;
  const pods = facts.select(PODS, namespace, { matchLabels });
  const workloads = selectedWorkloads(facts, namespace, { matchLabels });
  if (!pods || pods.some(isActivePod) || workloads.length > 0) return undefined;
  const successors = (facts.list(SERVICES, namespace) ?? [])
    .filter(({ spec }) => spec?.ports?.some(({ port }) => ports.some((one) => one.port === port)))
    .map((one) => nameOf("service", one));
  const hint = successors.length > 0 ? `: the same port is at ${formatList(successors)}` : "";
  // A rollback is no advice, because the previous release may lack the service as well.
  const restore =
    RELEASED_BY in labels
      ? `make sure that the project's files have ${name}, then run sagong deploy`
      : `${undoWorkload(facts, service) ?? "create its pods again, then"} ${undo}`;
  return [
    `its pods are gone, too; if it has a new name, use that in place of ${name}${hint}`,
    `to get it back: ${restore}`,
  ];
}

function undoWorkload(facts: Facts, { metadata, spec }: Service): string | undefined {
  const selector = { matchLabels: spec?.selector ?? {} };
  const [deleted] = [DEPLOYMENTS, STATEFUL_SETS, DAEMON_SETS]
    .flatMap((resource) =>
      facts
        .recentEdits(resource)
        .map((edit) => ({ ...edit, about: nameOf(resource.kind.toLowerCase(), edit.before) })),
    )
    .filter(({ before, after }) => {
      const labels = (before as Deployment).spec?.template?.metadata?.labels; // All three kinds have a template.
      const isNear = before.metadata.namespace === metadata.namespace;
      return !after && isNear && matchesLabels(selector, labels);
    })
    .toSorted((a, b) => b.ms - a.ms);
  return deleted && `sagong undo ${withNamespace(deleted.about, deleted.before)} &&`;
}
