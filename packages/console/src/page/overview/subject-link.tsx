import type { AnswerSubject } from "@sagong/insight/why";
import type { ComponentChildren, JSX } from "preact";
import { objectLink } from "../route.ts";

interface SubjectLinkProps {
  /** Without a subject, there is only the text. */
  readonly subject: AnswerSubject | undefined;
  readonly class?: string;
  readonly children: ComponentChildren;
}

export function SubjectLink({ subject, class: own, children }: SubjectLinkProps): JSX.Element {
  if (!subject) return <span class={own}>{children}</span>;
  return (
    <a class={own} href={objectLink(subject.type, subject.namespace, subject.name)}>
      {children}
    </a>
  );
}
