import { expect, it } from "vitest";
import type { Answer } from "../why/answer.ts";
import { groupIncidents } from "./incidents.ts";
import { collectVerdicts } from "./verdicts.ts";

function problem(about: string, more: Partial<Answer> = {}): Answer {
  const [kind = "", name = ""] = about.split("/");
  const subject = { type: kind === "ingress" ? "ingresses" : `${kind}s`, namespace: "shop", name };
  return { about, isWell: false, text: "does not work", subject, ...more };
}
const because = (about: string, ...causes: Answer[]) => problem(about, { causes });
const changed = (about: string, revision: number, isGuess = false) =>
  problem(about, {
    isGuess,
    change: { type: "configmaps", name: about.split("/")[1] ?? "", revision, atMs: 0 },
  });
const outline = (answers: readonly Answer[]) =>
  groupIncidents(answers).map(({ cause, affected }) =>
    [cause, ...affected].map((one) => one.about),
  );

it("reports a cause once and first, with everything that suffers from it", () => {
  const pods = problem("pod/web-1", { alike: ["pod/web-2"] });
  expect(
    outline([
      because("deployment/web", because("replicaset/web", pods)),
      problem("pod/web-2"),
      because("ingress/shop", because("service/web", problem("pod/web-2"))),
    ]),
  ).toEqual([["pod/web-1", "deployment/web", "ingress/shop"]]);
});

it("keeps a pod's crash and its log if a deeper cause is about the same pod", () => {
  const address = problem("pod/web-1", { field: "env", text: "connects to a missing service" });
  const crash = problem("pod/web-1", { evidence: ["no database"], causes: [address] });
  expect(groupIncidents([because("deployment/web", crash)])).toMatchObject([
    {
      cause: { evidence: ["no database"] },
      details: [address],
      affected: [{ about: "deployment/web" }],
    },
  ]);
});

it("shows the pod that crashes, if a pod that still runs has the same fault", () => {
  const fault = { text: "connects to db, but service/db does not exist", missing: "service/db" };
  const crash = problem("pod/new", { evidence: ["no db"], causes: [problem("pod/new", fault)] });
  const rollout = because("deployment/web", problem("pod/old", fault), crash);
  expect(outline([rollout])).toEqual([["pod/new", "deployment/web"]]);
});

it("reports each of an object's problems, also one that names a deletion", () => {
  const change = { type: "services", name: "api", revision: 7, atMs: 0 };
  const typo = problem("ingress/lib", { field: "spec.rules[0]", causes: [problem("service/web")] });
  const deleted = problem("ingress/lib", { field: "spec.rules[1]", change });
  expect(groupIncidents([because("ingress/lib", typo, deleted)])).toMatchObject([
    { cause: { about: "service/web" } },
    { cause: deleted, change: deleted },
  ]);
  expect(collectVerdicts([deleted]).get("ingresses")?.get("shop/lib")).toBe("failing");
});

it("keeps the second cause of an object whose first cause is known", () => {
  const ingress = because("ingress/shop", problem("pod/web-1"), problem("secret/tls"));
  expect(outline([problem("pod/web-1"), ingress])).toEqual([
    ["pod/web-1", "ingress/shop"],
    ["secret/tls", "ingress/shop"],
  ]);
});

it("joins pods that lack the same image, but not pods that only crash alike", () => {
  const noImage = { field: "spec.containers[0].image", text: "cannot get its image shop:2" };
  const of = (name: string, more: Partial<Answer>) =>
    because(`deployment/${name}`, problem(`pod/${name}-1`, more));
  expect(outline([of("a", noImage), of("b", noImage)])).toHaveLength(1);
  expect(outline([of("a", {}), of("b", {})])).toHaveLength(2);
});

it("joins the victims of one change, unless the change is a guess", () => {
  const victims = (isGuess: boolean) =>
    ["a", "b"].map((name) => because(`pod/${name}`, changed("configmap/settings", 7, isGuess)));
  expect(groupIncidents(victims(false))).toMatchObject([
    {
      cause: { about: "pod/a" },
      affected: [{ about: "pod/b" }],
      change: { change: { revision: 7 } },
    },
  ]);
  expect(groupIncidents(victims(true))).toHaveLength(2);
});

it("does not join objects of one name in two namespaces", () => {
  const other = problem("pod/db-0", { subject: { type: "pods", namespace: "docs", name: "db-0" } });
  expect(groupIncidents([problem("pod/db-0"), other])).toHaveLength(2);
});

it("calls a rollout progressing while its pods start, and failing when one crashes", () => {
  const starting = problem("pod/web-1", { isTransient: true });
  const rollout = because("deployment/web", starting, changed("deployment/web", 9));
  expect(groupIncidents([rollout])).toEqual([]);
  expect(collectVerdicts([rollout]).get("deployments")?.get("shop/web")).toBe("progressing");

  const stuck = { ...rollout, causes: [...(rollout.causes ?? []), problem("pod/web-2")] };
  expect(groupIncidents([stuck])).toMatchObject([
    { cause: { about: "pod/web-2", causes: [{ change: { revision: 9 } }] } },
  ]);
  expect(Object.fromEntries(collectVerdicts([stuck]).get("pods") ?? [])).toEqual({
    "shop/web-1": "progressing",
    "shop/web-2": "failing",
  });
});
