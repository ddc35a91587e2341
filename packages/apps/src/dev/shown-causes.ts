/**
 * Remembers the last explanation for each compose service. Editing the file and then running `up`
 * deploys the service twice, but its failure should be explained only once. Pure.
 */
import { SERVICE_REVISION } from "@sagong/api/extensions";
import { templateOf } from "../project/pod-template.js";
import type { App } from "../project/project-apps.js";

export class ReportedFailures {
  readonly #last = new Map<string, string>();

  /** Records an explanation. Returns false if the same settings have just failed in the same way. */
  add({ name, object }: Pick<App, "name" | "object">, text: string): boolean {
    const revision = templateOf(object)?.metadata?.annotations?.[SERVICE_REVISION];
    if (revision === undefined) return true;
    // Only the first line and the quoted lines count, because the other lines contain times.
    const lines = text.split("\n").filter((line, at) => at === 0 || /^ *\| /.test(line));
    const cause = [revision, ...lines].join("\n");
    const isNew = this.#last.get(name) !== cause;
    this.#last.set(name, cause);
    return isNew;
  }

  clear(): void {
    this.#last.clear();
  }
}
