/** The tabs of an object's page. The address names the current one. */
import { useSignal } from "@preact/signals";
import { Activity, FileCode, History, LayoutList, ScrollText, SquareTerminal } from "lucide-preact";
import type { ComponentChildren, JSX } from "preact";
import { useEffect } from "preact/hooks";
import type { ObjectLocation, ObjectView } from "../../protocol/objects.ts";
import type { ObjectTab } from "../../protocol/pages.ts";
import { LogSection, WITH_PODS } from "../logs/log-section.tsx";
import { past } from "../past.ts";
import { route } from "../route.ts";
import { type Tab, Tabs } from "../ui/tabs.tsx";
import { ChangeSection } from "./change-section.tsx";
import { EditSection } from "./edit-section.tsx";
import { EventList } from "./event-list.tsx";
import type { RevealProps } from "./reveal-button.tsx";
import { SummaryTab } from "./summary-tab.tsx";
import { tabLink } from "../tab-link.ts";
import { TerminalSection } from "./terminal-section.tsx";
import { YamlSection } from "./yaml-section.tsx";

interface ObjectTabsProps extends RevealProps {
  readonly place: ObjectLocation;
  readonly yaml: string;
  readonly view: ObjectView;
  readonly hasProblem: boolean;
  /** The top of the summary. */
  readonly children: ComponentChildren;
}

const TABS: readonly Tab<ObjectTab>[] = [
  { id: "summary", title: "Summary", icon: LayoutList },
  { id: "logs", title: "Logs", icon: ScrollText },
  { id: "changes", title: "Changes", icon: History },
  { id: "events", title: "Events", icon: Activity },
  { id: "yaml", title: "YAML", icon: FileCode },
  { id: "terminal", title: "Terminal", icon: SquareTerminal },
];

export function ObjectTabs(props: ObjectTabsProps): JSX.Element {
  const { place, yaml, isHidden, onReveal } = props;
  const hasPods = WITH_PODS.includes(place.type);
  const tabs = TABS.filter(({ id }) =>
    id === "logs" ? hasPods : id !== "terminal" || (hasPods && !past.value),
  );
  const asked = route.value.settings["tab"];
  const current =
    tabs.find(({ id }) => id === (asked === "edit" ? "yaml" : asked))?.id ?? "summary";
  /** The object when the edit began. The editor keeps its text while another tab is shown. */
  const edited = useSignal<string | undefined>(undefined);
  const wantsEdit = asked === "edit" && !past.value;
  useEffect(() => {
    if (!wantsEdit) return;
    if (isHidden) onReveal(true);
    else edited.value ??= yaml;
  }, [wantsEdit, isHidden]);
  const closeEditor = (): void => {
    edited.value = undefined;
    location.replace(tabLink(place, "yaml"));
  };
  return (
    <Tabs
      label="Views of the object"
      tabs={tabs}
      current={current}
      onChoose={(id) => location.replace(tabLink(place, id))}
    >
      {current === "summary" && <SummaryTab {...props} />}
      {current === "logs" && <LogSection place={place} />}
      {current === "changes" && <ChangeSection place={place} />}
      {current === "events" && <EventList place={place} />}
      {current === "yaml" && edited.value === undefined && <YamlSection {...props} />}
      {current === "terminal" && <TerminalSection place={place} />}
      {edited.value !== undefined && (
        <div hidden={current !== "yaml"}>
          <EditSection place={place} before={edited.value} onClose={closeEditor} />
        </div>
      )}
    </Tabs>
  );
}
