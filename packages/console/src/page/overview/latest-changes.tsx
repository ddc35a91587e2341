/** The latest changes by people and programs. */
import type { JSX } from "preact";
import { ErrorNote } from "../error-note.tsx";
import { tableLink, TIMELINE } from "../route.ts";
import { LinkButton } from "../ui/button.tsx";
import { Card } from "../ui/card.tsx";
import { Icon } from "../ui/icon.tsx";
import { kindIcon } from "../ui/kind-icon.ts";
import { Time } from "../ui/time.tsx";
import { useCall } from "../use-call.ts";
import { SubjectLink } from "./subject-link.tsx";

/** Shows nothing if the history cannot be read. */
export function LatestChanges({
  namespace,
}: {
  readonly namespace: string | undefined;
}): JSX.Element {
  const { output, error } = useCall("latestChanges", { namespace });
  if (!output?.changes) return <ErrorNote error={error} />;
  const timeline = (
    <LinkButton href={tableLink(TIMELINE, { namespace: namespace ?? "" })} variant="quiet" isSmall>
      Open the timeline
    </LinkButton>
  );
  return (
    <Card title="Latest changes" actions={timeline} isFlush>
      <ul class="overview-list">
        {output.changes.length === 0 && <li class="dim">Nobody has changed anything yet.</li>}
        {output.changes.map(({ subject, kind, revision, time, user, text }) => (
          <li
            key={`${revision} ${kind} ${subject.namespace} ${subject.name} ${time} ${text}`}
            class="latest-change"
          >
            <Icon of={kindIcon(kind)} />
            <SubjectLink subject={subject}>{`${kind.toLowerCase()}/${subject.name}`}</SubjectLink>
            <span class="dim">
              {user ?? "somebody"}
              {time !== undefined && (
                <>
                  , <Time atMs={Date.parse(time)} />
                </>
              )}
            </span>
            <p class="dim" title={text}>
              {namespace === undefined && subject.namespace && `in ${subject.namespace}: `}
              {text}
            </p>
          </li>
        ))}
      </ul>
    </Card>
  );
}
