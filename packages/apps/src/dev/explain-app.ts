/**
 * Explains why a project's workload is not ready. For a compose project, the explanation uses
 * Compose's terms.
 */
import { PODS } from "@sagong/api";
import type { Pod } from "@sagong/api/gen/core-v1";
import { isReady } from "@sagong/api/types";
import type { Session } from "@sagong/client/session";
import { Inquiry } from "@sagong/insight/inquiry";
import { explanationText } from "@sagong/insight/text";
import type { Answer } from "@sagong/insight/why";
import { useComposeFieldNames, useServiceNames } from "../project/compose-fields.ts";
import { templateOf } from "../project/pod-template.ts";
import type { App } from "../project/project-apps.ts";
import { withSchedulerSettings } from "../project/scheduler-settings.ts";

/** Resolves with the answer of `sagong why`, or with undefined if it finds no problem. */
export async function explainApp(
  session: Session,
  app: App,
  { apps, pods }: { readonly apps: readonly App[]; readonly pods: readonly Pod[] },
): Promise<{ readonly answer: Answer; readonly text: string } | undefined> {
  const { namespace, isCompose, object } = app;
  // The objects between a service and its container mean nothing to a user of Compose.
  const pod = pods.find((one) => app.hasPod(one) && app.isCurrent(one) && !isReady(one));
  const podName = isCompose ? pod?.metadata.name : undefined;
  const resource = podName === undefined ? app.resource : session.resources.byKind("v1", PODS.kind);
  const inquiry = new Inquiry(withSchedulerSettings(session, {}));
  const key = { namespace, name: podName ?? app.name };
  const { answer } = await inquiry.why(resource ?? app.resource, key);
  if (answer.isWell) return undefined;
  const view = { nodes: false, env: session.io.env };
  if (!isCompose) return { answer, text: explanationText(answer, view).trimEnd() };
  const hasEntrypoint = templateOf(object)?.spec?.containers[0]?.command !== undefined;
  const services = new Map(
    apps.flatMap(({ name, service, hasPod }) =>
      [name, ...pods.filter(hasPod).map(({ metadata }) => metadata.name ?? "")].map(
        (one) => [one, service] as const,
      ),
    ),
  );
  const rewrite = (line: string): string => useServiceNames(line, services);
  const text = explanationText(answer, { ...view, rewrite }).trimEnd();
  return { answer, text: useComposeFieldNames(text, { name: app.service, hasEntrypoint }) };
}
