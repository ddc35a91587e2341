/** The heading of a page, and the links to the pages above it. */
import { ChevronRight, type LucideIcon } from "lucide-preact";
import { type ComponentChildren, Fragment, type JSX } from "preact";
import { useEffect } from "preact/hooks";
import { pageAge } from "../use-data.ts";
import { Icon } from "./icon.tsx";
import { clockText } from "./time.tsx";

export interface Breadcrumb {
  readonly title: string;
  readonly href: string;
}

export interface PageHeaderProps {
  /** Also the title of the browser's tab. The heading has the id `title`. */
  readonly title: string;
  readonly icon?: LucideIcon | undefined;
  /** The pages above this one. */
  readonly breadcrumbs?: readonly Breadcrumb[] | undefined;
  /** Shown right after the title: a state or a count. Old or missing data replaces it. */
  readonly status?: ComponentChildren;
  /** A line below the title. */
  readonly note?: ComponentChildren;
  /** Buttons and fields at the right. */
  readonly children?: ComponentChildren;
}

/**
 * The top of each page. A page that scrolls is `<div class="page-body">` with this header and a
 * `<div class="page-content">`, which stacks its children between the page's margins.
 */
export function PageHeader(props: PageHeaderProps): JSX.Element {
  const { title, icon, breadcrumbs, status, note, children } = props;
  useEffect(() => {
    document.title = `${title} · Sagong`;
  }, [title]);
  return (
    <div class="page-header">
      <div class="page-header-text">
        {breadcrumbs && <Breadcrumbs label="Breadcrumbs" crumbs={breadcrumbs} />}
        <div class="page-header-title">
          {icon && <Icon of={icon} size={20} />}
          <h1 id="title">{title}</h1>
          <Headline>{status}</Headline>
        </div>
        {note !== undefined && <div class="page-header-note">{note}</div>}
      </div>
      {children !== undefined && <div class="button-row">{children}</div>}
    </div>
  );
}

function Headline({ children }: { readonly children: ComponentChildren }): JSX.Element {
  const age = pageAge.value;
  if (!("reason" in age)) return <>{children}</>;
  const text = age.kind === "old" ? `Old since ${clockText(age.sinceMs)}` : "Unknown";
  return <span class="badge">{text}</span>;
}

interface BreadcrumbsProps {
  readonly label: string;
  readonly crumbs: readonly Breadcrumb[];
}

export function Breadcrumbs({ label, crumbs }: BreadcrumbsProps): JSX.Element {
  return (
    <nav class="breadcrumbs" aria-label={label}>
      {crumbs.map(({ title, href }, index) => (
        <Fragment key={href}>
          {index > 0 && <Icon of={ChevronRight} size={14} />}
          <a href={href}>{title}</a>
        </Fragment>
      ))}
    </nav>
  );
}
