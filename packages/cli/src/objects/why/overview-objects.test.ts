import type { Answer } from "@sagong/insight/why";
import { expect, it } from "vitest";
import { dropExplainedAnswers } from "./overview-objects.js";

const trouble = (about: string, ...causes: readonly Answer[]): Answer => ({
  about,
  isWell: false,
  text: "does not work",
  causes,
});

it("dropExplainedAnswers() reports each problem once", () => {
  const pod = { ...trouble("pod/web-1"), alike: ["pod/web-2"] };
  const web = trouble("deployment/web", trouble("replicaset/web", pod));
  const lone = trouble("service/lone");
  const all = [
    web,
    trouble("pod/web-2"),
    trouble("service/web", trouble("pod/web-1"), trouble("pod/web-2")),
    trouble("service/both", trouble("pod/web-1"), trouble("pod/db-1")),
    lone,
  ];
  expect(dropExplainedAnswers(all).map(({ about }) => about)).toEqual([
    "deployment/web",
    "service/both",
    "service/lone",
  ]);
});
