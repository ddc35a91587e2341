/**
 * Remembers the last explanation for each compose service. Editing the file and then running `up`
 * deploys the service twice, but its failure should be explained only once. Pure.
 */
import { SERVICE_REVISION } from "@sagong/addons/annotations";
import type { Answer } from "@sagong/insight/why";
import { templateOf } from "../project/pod-template.ts";
import type { App } from "../project/project-apps.ts";

export class ReportedFailures {
  readonly #last = new Map<string, string>();

  /** Records an explanation. Returns false if the same settings have just failed in the same way. */
  add({ name, object }: Pick<App, "name" | "object">, answer: Answer): boolean {
    const revision = templateOf(object)?.metadata?.annotations?.[SERVICE_REVISION];
    if (revision === undefined) return true;
    // The texts of the causes do not count, because they contain times.
    const cause = [revision, answer.text, answer.field, ...allEvidence(answer)].join("\n");
    const isNew = this.#last.get(name) !== cause;
    this.#last.set(name, cause);
    return isNew;
  }

  clear(): void {
    this.#last.clear();
  }
}

function allEvidence({ evidence = [], causes = [] }: Answer): readonly string[] {
  return [...evidence, ...causes.flatMap(allEvidence)];
}
