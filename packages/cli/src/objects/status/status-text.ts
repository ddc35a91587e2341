/** The text of `sagong status`. Pure. */
import { ageOf } from "@sagong/api/meta";
import { escapeLine, formatCount } from "@sagong/base";
import { formatTable, type Row, type Style } from "@sagong/base/terminal";
import type { ClusterUsage } from "@sagong/client/objects";
import { type ObjectState, usageText } from "@sagong/insight/state";
import type { App, ClusterStatus, Incident, LatestChange } from "@sagong/insight/status";
import { styleCommand, styleState } from "@sagong/insight/text";
import type { Answer } from "@sagong/insight/why";

export interface StatusReport extends ClusterStatus {
  readonly server: string;
  readonly usage: ClusterUsage | undefined;
  readonly changes: readonly LatestChange[] | undefined;
}

export interface StatusView {
  readonly style: Style;
  readonly nowMs: number;
  /** Width of the terminal. Undefined in a pipe, where nothing is cut. */
  readonly columns: number | undefined;
  /** Follows the command in the last line. */
  readonly hintFlags?: string;
  /** Rewrites a command so that the user can type it. */
  readonly hint: (command: string) => string;
}

const MARKS: Readonly<Record<ObjectState, string>> = {
  healthy: "●",
  progressing: "◐",
  failing: "▲",
  completed: "✓",
  suspended: "○",
};
const MAX_INCIDENTS = 5;
const MAX_APPS = 15;
const MAX_ADDRESSES = 2;
const BAR_LENGTH = 10;
const LAYOUT = { minWidth: 0, padding: 2 };

export function statusText(report: StatusReport, view: StatusView): string {
  const { incidents, progressing, apps, unchecked, doubts = [], changes = [] } = report;
  const { dim, command } = view.style;
  const next = (what: string, words: string): string =>
    `${dim(what)} ${command(view.hint(words + (view.hintFlags ?? "")))}`;
  const place = report.namespace === undefined ? "" : ` -n ${report.namespace}`;
  const sections = [
    [headline(report, view), ...usageLine(report, view)],
    ...incidents.slice(0, MAX_INCIDENTS).map((incident) => incidentLines(incident, view)),
    more(incidents.length - MAX_INCIDENTS, "incident", view),
    progressing.slice(0, MAX_INCIDENTS).map((one) => answerLine("progressing", one, view)),
    [
      ...doubts
        .slice(0, MAX_INCIDENTS)
        .map((one) => `${answerLine("suspended", one, view)} ${dim("(may be intended)")}`),
      ...more(doubts.length - MAX_INCIDENTS, "doubt", view),
    ],
    [...appLines(apps.slice(0, MAX_APPS), view), ...more(apps.length - MAX_APPS, "app", view)],
    changeLines(changes, view),
    unchecked.map((one) => dim(`Not checked: ${escapeLine(one)}`)),
    report.state === "healthy" && apps.length > 0 && report.notExamined
      ? [dim(`Not examined: ${report.notExamined}.`)]
      : [],
    [
      incidents.length > 0
        ? next("All causes:", `sagong why${place}`)
        : apps.length === 0
          ? next("No app runs yet. Start one with", "sagong apply -f FILE")
          : next("In a browser:", "sagong console"),
    ],
  ];
  const filled = sections.filter((lines) => lines.length > 0);
  return `${filled.map((lines) => lines.join("\n")).join("\n\n")}\n`;
}

function headline(report: StatusReport, { style }: StatusView): string {
  const { state, incidents, progressing, checked, nodes, server, namespace } = report;
  const words = {
    failing: formatCount(incidents.length, "incident"),
    progressing: `${formatCount(progressing.length, "object")} on the way`,
    healthy: `${report.unchecked.length > 0 ? "Partly checked: no" : "No"} problem in ${formatCount(checked, "object")}`,
  }[state];
  const facts = [
    server,
    ...(namespace === undefined ? [] : [`namespace ${namespace}`]),
    ...(nodes ? [`${nodes.healthy} of ${formatCount(nodes.total, "node")} healthy`] : []),
  ];
  const title = style.strong(styleState(`${MARKS[state]} ${words}`, state, style));
  return `${title}  ${style.dim(escapeLine(facts.join(" · ")))}`;
}

function usageLine({ usage }: StatusReport, { style }: StatusView): readonly string[] {
  const labels = { cpu: "CPU", memory: "Memory", disk: "Disk" };
  const rows = (["cpu", "memory", "disk"] as const).flatMap((resource): readonly Row[] => {
    const amounts = usage?.[resource];
    if (!amounts || amounts.capacity === 0) return [];
    const share = Math.min(1, amounts.used / amounts.capacity);
    const length = Math.ceil(share * BAR_LENGTH);
    const colour = share >= 0.95 ? style.bad : share >= 0.8 ? style.warn : style.good;
    const bar = colour("━".repeat(length)) + style.dim("─".repeat(BAR_LENGTH - length));
    return [[`  ${labels[resource]}`, bar, style.dim(usageText(resource, amounts))]];
  });
  return tableLines(rows);
}

function incidentLines(incident: Incident, view: StatusView): readonly string[] {
  const { cause, details, change, affected, help } = incident;
  const { dim } = view.style;
  const fit = (text: string): string => cut(escapeLine(text), (view.columns ?? Infinity) - 4);
  const logLine = cause.evidence?.at(-1);
  const guess = change?.isGuess ? "a guess: " : "";
  const undo = change?.isGuess ? undefined : change?.help?.[0];
  const advice = undo ?? help[0];
  return [
    answerLine("failing", cause, view),
    ...(logLine === undefined ? [] : [`  ${dim(`| ${fit(logLine)}`)}`]),
    ...details.map(({ text }) => escapeLine(`  it ${text}`)),
    ...(change && change !== cause ? [escapeLine(`  ${guess}${change.about} ${change.text}`)] : []),
    ...(affected.length > 0
      ? [`  ${dim(fit(`affects ${affected.map(({ about }) => about).join(", ")}`))}`]
      : []),
    ...(advice === undefined
      ? []
      : [escapeLine(`  → ${styleCommand(view.hint(advice), view.style)}`)]),
  ];
}

function answerLine(state: ObjectState, answer: Answer, { style }: StatusView): string {
  const { about, subject, text } = answer;
  const place = subject?.namespace === undefined ? "" : style.dim(` -n ${subject.namespace}`);
  const mark = styleState(MARKS[state], state, style);
  return escapeLine(`${mark} ${style.strong(about)}${place} ${text}`);
}

function appLines(apps: readonly App[], { style, nowMs }: StatusView): readonly string[] {
  if (apps.length === 0) return [];
  const rows = apps.map(({ name, state, pods, release, chart = "", addresses }): Row => {
    const shown = addresses.slice(0, MAX_ADDRESSES).map(({ text }) => text);
    const hidden = addresses.length - shown.length;
    return [
      `${styleState(MARKS[state], state, style)} ${name}`,
      styleState(state, state, style),
      `${pods.ready}/${pods.wanted}`,
      release ? `${release.number}, ${ageOf(release.startedAt, nowMs)} ago` : chart,
      `${shown.join(", ")}${hidden > 0 ? ` and ${hidden} more` : ""}`,
    ];
  });
  return tableLines([["  APP", "STATE", "PODS", "RELEASE", "ADDRESS"].map(style.dim), ...rows]);
}

function changeLines(changes: readonly LatestChange[], view: StatusView): readonly string[] {
  if (changes.length === 0) return [];
  const { dim } = view.style;
  const rows = changes.map(({ subject, kind, time, user = "", text }): Row => {
    const place = subject.namespace === undefined ? "" : dim(` -n ${subject.namespace}`);
    const age = `  ${ageOf(time, view.nowMs)}${time === undefined ? "" : " ago"}`;
    return [age, user, `${kind.toLowerCase()}/${subject.name}${place}`, text];
  });
  return tableLines([["  CHANGED", "BY", "OBJECT", "CHANGE"].map(dim), ...rows]);
}

function more(count: number, noun: string, { style }: StatusView): readonly string[] {
  return count > 0 ? [style.dim(`  and ${formatCount(count, `more ${noun}`)}`)] : [];
}

function tableLines(rows: readonly Row[]): readonly string[] {
  const lines = formatTable(rows, LAYOUT).split("\n").slice(0, -1);
  return lines.map((line) => line.trimEnd());
}

function cut(text: string, length: number): string {
  return text.length > length ? `${text.slice(0, Math.max(length - 1, 1))}…` : text;
}
