/** The answers of `sagong why` if no object is named: everything that may be wrong. */
import { ignoreApiError } from "@sagong/api";
import type { InquirySession } from "@sagong/insight/inquiry";
import { surveyCluster } from "@sagong/insight/survey";
import type { Answer, AnswerSubject } from "@sagong/insight/why";

export interface Overview {
  readonly answers: readonly Answer[];
  readonly unchecked: readonly string[];
}

export async function readOverview(
  session: InquirySession,
  { namespace, selector }: { readonly namespace?: string; readonly selector?: string },
): Promise<Overview> {
  const survey = await surveyCluster(session, { namespace, isStrict: true, notesChanges: true });
  if (selector === undefined) return survey;
  const selected = new Set<string>();
  for (const type of new Set(survey.answers.flatMap(({ subject }) => subject?.type ?? []))) {
    const resource = session.resources.find(type);
    const place = resource.namespaced ? survey.namespace : undefined;
    const query = { namespace: place, labelSelector: selector, onlyMetadata: true };
    const list = await ignoreApiError(session.calls.list(resource, query), "Forbidden"); // The survey has reported it.
    for (const { metadata } of list?.items ?? []) selected.add(keyOf({ type, ...metadata }));
  }
  const answers = survey.answers.filter(({ subject }) => subject && selected.has(keyOf(subject)));
  return { answers, unchecked: survey.unchecked };
}

function keyOf({ type, namespace = "", name }: AnswerSubject): string {
  return `${type} ${namespace}/${name}`;
}
