/** One box of the topology: an object, or a group of objects. */
import type { JSX } from "preact";
import type { TopologyBox, TopologyMember } from "../../protocol/topology.ts";
import { tabLink } from "../tab-link.ts";
import { Icon } from "../ui/icon.tsx";
import { kindIcon } from "../ui/kind-icon.ts";
import { StateMark } from "../ui/state-mark.tsx";

export function Box({ box }: { readonly box: TopologyBox }): JSX.Element {
  const { type, title, members, more, detail, isMissing, problem } = box;
  const isSingle = members.length === 1;
  // A service or workload that only suffers from a problem keeps its plain border.
  const isSource =
    problem !== undefined || (type === "pods" && members.every(({ state }) => state === "failing"));
  const classes = [
    "topology-box",
    members.some(({ isCurrent }) => isCurrent) && "current",
    isSource && "failing",
    isMissing && "missing",
  ];
  return (
    <div class={classes.filter(Boolean).join(" ")}>
      <div class="topology-kind">
        <Icon of={kindIcon(type)} size={14} />
        <span>{title}</span>
        <span>{!hasDetailLine(box) && detail}</span>
      </div>
      {members.map((member) => (
        <Member key={member.name} member={member} isSingle={isSingle} />
      ))}
      {more > 0 && <div class="topology-more">and {more} more</div>}
      {hasDetailLine(box) && (
        <div class="topology-more" title={detail}>
          {detail}
        </div>
      )}
      {problem !== undefined && (
        <p class="topology-problem" title={problem}>
          {problem}
        </p>
      )}
    </div>
  );
}

/** Longer details do not fit beside the title. */
const MAX_SHORT_DETAIL_LENGTH = 10;

export function hasDetailLine({ detail = "" }: TopologyBox): boolean {
  return detail.length > MAX_SHORT_DETAIL_LENGTH;
}

/** Number of characters at the end of a name that stay visible. They tell pods apart. */
const TAIL_LENGTH = 5;

function Member({
  member,
  isSingle,
}: {
  readonly member: TopologyMember;
  readonly isSingle: boolean;
}): JSX.Element {
  const { name, place, state, detail, isCurrent } = member;
  const text = (
    <>
      <span>{name.slice(0, -TAIL_LENGTH)}</span>
      <span>{name.slice(-TAIL_LENGTH)}</span>
    </>
  );
  const title = isSingle || !detail ? name : `${name}: ${detail}`;
  return (
    <div class="topology-member">
      {state && <StateMark state={state} />}
      {place && !isCurrent ? (
        <a href={tabLink(place)} title={title} aria-label={name}>
          {text}
        </a>
      ) : (
        <strong title={title}>{text}</strong>
      )}
    </div>
  );
}
