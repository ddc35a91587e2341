/** The first tab of an object's page: its state, main facts, topology, charts and settings. */
import type { ComponentChildren, JSX } from "preact";
import type { ObjectLocation, ObjectView } from "../../protocol/objects.ts";
import type { ObjectSummary } from "../../protocol/summary.ts";
import { UsageCharts } from "../charts/usage-charts.tsx";
import { past } from "../past.ts";
import { PortSection } from "../ports/port-section.tsx";
import { TopologyCard } from "../topology/topology-card.tsx";
import { Card } from "../ui/card.tsx";
import { NodeSection } from "./node-section.tsx";
import { RevealButton, type RevealProps } from "./reveal-button.tsx";
import { SummaryCard, SummaryFacts } from "./summary-card.tsx";

interface SummaryTabProps extends RevealProps {
  readonly place: ObjectLocation;
  readonly view: ObjectView;
  /** Whether the explanation describes a problem. The topology then follows it directly. */
  readonly hasProblem: boolean;
  /** The explanation of the object's state. */
  readonly children: ComponentChildren;
}

export function SummaryTab(props: SummaryTabProps): JSX.Element {
  const { place, view, hasProblem, children } = props;
  const { summary } = view;
  const isNode = place.type === "nodes";
  const cards = summary.sections.map((section) => (
    <SummaryCard
      key={section.title}
      section={section}
      actions={place.type === "secrets" && <RevealButton {...props} />}
    />
  ));
  const topology = <TopologyCard place={place} />;
  const facts = (
    <Card class="key-facts">
      <SummaryFacts facts={summary.facts} isAcross />
    </Card>
  );
  const isData = (_: unknown, index: number): boolean => summary.sections[index]?.kind === "data";
  return (
    <div class="summary">
      {children}
      {!hasProblem && facts}
      {cards.filter(isData)}
      {!isNode && topology}
      {hasProblem && facts}
      <UsageCharts place={place} />
      {isNode && !past.value && <NodeSection place={place} />}
      {isNode && topology}
      <div class="summary-columns">
        <div class="summary">{cards.filter((card, index) => !isData(card, index))}</div>
        <div class="summary">
          {!past.value && <PortSection place={place} />}
          <Metadata summary={summary} />
        </div>
      </div>
    </div>
  );
}

function Metadata({ summary }: { readonly summary: ObjectSummary }): JSX.Element {
  const { labels, annotations } = summary;
  return (
    <>
      {labels.length > 0 && (
        <Card title="Labels">
          <ul class="labels">
            {labels.map((label) => (
              <li key={label}>
                <code>{label}</code>
              </li>
            ))}
          </ul>
        </Card>
      )}
      {annotations.length > 0 && (
        <Card title="Annotations" class="annotations">
          <SummaryFacts facts={annotations} isAcross />
        </Card>
      )}
    </>
  );
}
