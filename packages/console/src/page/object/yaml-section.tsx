/** The object as YAML, in colour. */
import type { JSX } from "preact";
import { useMemo } from "preact/hooks";
import type { ObjectLocation } from "../../protocol/objects.ts";
import { colourYaml } from "../../yaml/colour-yaml.ts";
import { Card } from "../ui/card.tsx";
import { CopyButton } from "../explanation/copy-button.tsx";
import { RevealButton, type RevealProps } from "./reveal-button.tsx";

interface YamlSectionProps extends RevealProps {
  readonly place: ObjectLocation;
  readonly yaml: string;
}

/** Larger texts have no colours, because their elements would make the page slow. */
const MAX_COLOURED_LENGTH = 200_000;

export function YamlSection(props: YamlSectionProps): JSX.Element {
  const { place, yaml } = props;
  const lines = useMemo(
    () => (yaml.length > MAX_COLOURED_LENGTH ? yaml : colouredLines(yaml)),
    [yaml],
  );
  const actions = (
    <>
      <CopyButton text={yaml} name="the YAML" />
      {place.type === "secrets" && <RevealButton {...props} />}
    </>
  );
  return (
    <Card title="YAML" actions={actions} isFlush>
      <pre class="yaml">{lines}</pre>
    </Card>
  );
}

function colouredLines(yaml: string): readonly JSX.Element[] {
  return colourYaml(yaml).map((tokens, line) => (
    <div key={line}>
      {tokens.map(({ kind, text }, index) => (
        <span key={index} class={`yaml-${kind}`}>
          {text}
        </span>
      ))}
    </div>
  ));
}
