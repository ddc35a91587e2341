/** Adds to an answer which tool applies its object. Pure. */
import type { KubeObject } from "@sagong/api";
import type { Answer } from "../answer.ts";
import { managerOf, managerText } from "./manager-of.ts";

export function withManager(
  answer: Answer,
  { about, workload }: { readonly about: string; readonly workload: KubeObject },
): Answer {
  const manager = managerOf(workload);
  if (!manager) return answer;
  if (answer.isWell) return { ...answer, manager };
  const [place, step] = manager.tool === "Helm" ? ["values", "upgrade"] : ["source", "sync"];
  const advice = `change ${about} only in the ${place} of ${managerText(manager)}: its next ${step} may overwrite other changes`;
  return { ...answer, manager, help: [...(answer.help ?? []), advice] };
}
