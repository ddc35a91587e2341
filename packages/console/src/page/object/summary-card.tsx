/** Renders the sections of a summary: facts, tables, and the entries of config maps and secrets. */
import { ExternalLink } from "lucide-preact";
import type { ComponentChildren, JSX } from "preact";
import type {
  DataEntry,
  SummaryFact,
  SummarySection,
  SummaryText,
} from "../../protocol/summary.ts";
import { shortenDigests } from "../../table/shorten-digests.ts";
import { Card } from "../ui/card.tsx";
import { Facts } from "../ui/facts.tsx";
import { Icon } from "../ui/icon.tsx";
import { StateMark } from "../ui/state-mark.tsx";
import { Time } from "../ui/time.tsx";
import { CopyButton } from "../explanation/copy-button.tsx";
import { tabLink } from "../tab-link.ts";

interface SummaryCardProps {
  readonly section: SummarySection;
  readonly actions: ComponentChildren;
}

export function SummaryCard({ section, actions }: SummaryCardProps): JSX.Element {
  const { title, note } = section;
  return (
    <Card
      title={title}
      isFlush={section.kind !== "facts"}
      actions={note === undefined ? actions : <span class="badge">{note}</span>}
    >
      {section.kind === "facts" && <SummaryFacts facts={section.facts} />}
      {section.kind === "data" && <Entries entries={section.entries} />}
      {section.kind === "table" && (
        <table class="summary-table">
          <thead>
            <tr>
              {section.columns.map((column) => (
                <th key={column} scope="col">
                  {column}
                </th>
              ))}
            </tr>
          </thead>
          <tbody>
            {section.rows.map((row, index) => (
              <tr key={index}>
                {row.map((cell, at) => (
                  <td key={at} data-label={section.columns[at]}>
                    {cell !== "" && <Text text={cell} />}
                  </td>
                ))}
              </tr>
            ))}
          </tbody>
        </table>
      )}
    </Card>
  );
}

interface SummaryFactsProps {
  readonly facts: readonly SummaryFact[];
  readonly isAcross?: boolean;
}

export function SummaryFacts({ facts, isAcross }: SummaryFactsProps): JSX.Element {
  const shown = facts.map(({ label, values }) => ({
    label,
    value: values.map((text, index) => <Text key={index} text={text} />),
  }));
  return <Facts facts={shown} isAcross={isAcross} />;
}

function Text({ text: given }: { readonly text: SummaryText }): JSX.Element {
  if (typeof given === "string") return <div>{given}</div>;
  const { text, isCode, place, url, atMs, state, prefix } = given;
  const short = isCode ? shortenDigests(text) : text;
  return (
    <div class={isCode ? "mono" : undefined}>
      {state && <StateMark state={state} />}
      {prefix !== undefined && <span class="mono dim">{prefix}</span>}
      {place ? (
        <a href={tabLink(place)}>{text}</a>
      ) : url === undefined ? (
        short
      ) : (
        <a href={url} target="_blank" rel="noopener noreferrer">
          {text} <Icon of={ExternalLink} size={13} />
        </a>
      )}{" "}
      {short !== text && <CopyButton text={text} name="the whole name" />}
      {atMs !== undefined && <Time atMs={atMs} />}
    </div>
  );
}

function Entries({ entries }: { readonly entries: readonly DataEntry[] }): JSX.Element {
  return (
    <dl class="entries">
      {entries.map(({ key, value, isBinary }) => (
        <div key={key}>
          <dt class="mono">
            {key} {isBinary && <span class="badge">binary, as base64</span>}
          </dt>
          <dd>
            {value === undefined ? (
              <span class="dim" role="img" aria-label="Hidden">
                ••••••••••••
              </span>
            ) : (
              <>
                <pre tabIndex={value.includes("\n") || value.length > 200 ? 0 : undefined}>
                  {value}
                </pre>
                <CopyButton text={value} name={key} />
              </>
            )}
          </dd>
        </div>
      ))}
    </dl>
  );
}
