import { ChartGantt, Database, LayoutDashboard, type LucideIcon } from "lucide-preact";
import { OVERVIEW, STORE, tableLink, TIMELINE } from "./route.ts";

export interface MainPage {
  /** Takes the place of a type in the page's address. */
  readonly type: string;
  readonly title: string;
  readonly icon: LucideIcon;
  readonly href: string;
}

/** The pages that are not about one type. */
export function mainPages(): readonly MainPage[] {
  return [
    { type: OVERVIEW, title: "Overview", icon: LayoutDashboard, href: tableLink("") },
    { type: TIMELINE, title: "Timeline", icon: ChartGantt, href: tableLink(TIMELINE) },
    { type: STORE, title: "Store", icon: Database, href: tableLink(STORE) },
  ];
}
