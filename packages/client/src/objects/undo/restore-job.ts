/** Restores a job without the labels that refer to its former pods. The server sets new ones. */
import type { Job } from "@sagong/api/gen/batch-v1";
import { CONTROLLER_UID_LABELS, JOB_NAME_LABELS } from "@sagong/api/kinds";
import type { RestoredObject } from "./restored-object.ts";

const JOB_MARKS: ReadonlySet<string> = new Set([...CONTROLLER_UID_LABELS, ...JOB_NAME_LABELS]);

type Labels = Readonly<Record<string, string>>;

export async function restoreJob(then: Job): Promise<RestoredObject<Job>> {
  if (!then.spec || then.spec.manualSelector === true) return { object: then, notes: [] };
  const { selector: _selector, template, ...spec } = then.spec;
  const { metadata = {} } = template;
  const labels = withoutGeneratedLabels(metadata.labels);
  const object = {
    ...then,
    metadata: { ...then.metadata, labels: withoutGeneratedLabels(then.metadata.labels) },
    spec: { ...spec, template: { ...template, metadata: { ...metadata, labels } } },
  };
  return { object, notes: [] };
}

function withoutGeneratedLabels(labels: Labels = {}): Labels {
  return Object.fromEntries(Object.entries(labels).filter(([name]) => !JOB_MARKS.has(name)));
}
