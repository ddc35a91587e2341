/** Adds the answers of `why` to a topology. They also find faults that no status shows. Pure. */
import { isTransient, withAnswer } from "@sagong/insight/state";
import { type Answer, firstCause } from "@sagong/insight/why";
import type { Topology, TopologyBox, TopologyLink } from "../protocol/topology.ts";
import { DATA_TYPES, idOf, ROUTING_TYPES } from "./topology-item.ts";

/** `answers` has the answer about the object of a box, by the id of the box. */
export function markProblems(topology: Topology, answers: ReadonlyMap<string, Answer>): Topology {
  const problems = new Map(
    [...answers.values()]
      .filter((answer) => !answer.isWell && !answer.isIntended && !isTransient(answer))
      .map(firstCause)
      .flatMap(({ subject, text }) => (subject ? [[idOf(subject), text] as const] : [])),
  );
  const boxes = topology.boxes.map((box) =>
    withProblem(box, answers.get(box.id), problems.get(box.id)),
  );
  const byId = new Map(boxes.map((box) => [box.id, box]));
  const isBlamed = ({ from, to }: TopologyLink): boolean => {
    const [source, target] = [byId.get(from), byId.get(to)];
    if (!source || !target) return false;
    if (DATA_TYPES.includes(target.type) && problems.has(to)) return true;
    if (!ROUTING_TYPES.includes(source.type) || !problems.has(from)) return false;
    // An ingress has several links. Its problem names the object behind the broken one.
    const words = new Set(problems.get(from)?.split(/[^\w.-]+/));
    return source.type === "services" || target.members.some(({ name }) => words.has(name));
  };
  const links = topology.links.map((link) => ({
    ...link,
    isBroken: link.isBroken || isBlamed(link),
  }));
  return { ...topology, boxes, links };
}

/** `problem` is set if the object of the box is the cause of any answer. */
function withProblem(
  box: TopologyBox,
  answer: Answer | undefined,
  problem: string | undefined,
): TopologyBox {
  const [member] = box.members;
  if (!member || box.isMissing || (!answer && problem === undefined)) return box;
  const state = problem === undefined ? (withAnswer(member.state, answer) ?? "healthy") : "failing";
  return { ...box, members: [{ ...member, state }], problem };
}
