/**
 * Builds the text of `describe`: indented lines, with tabs between aligned columns. Contains the
 * parts that all kinds share: labels, times and events. Pure.
 */
import type { KubeObject } from "@sagong/api";
import type { Event } from "@sagong/api/gen/core-v1";
import { ageOf } from "@sagong/api/meta";
import { compareText } from "@sagong/base";
import { alignTabs, DESCRIBE_STYLE, PLAIN, type Style } from "@sagong/base/terminal";
import { styleStatusWord } from "@sagong/insight/text";

type Labels = Readonly<Record<string, string>> | undefined;

const LABEL = /^[A-Z][-\w ]*:(?=\t|$)/;
/** Labels of the fields that show a state. */
const STATES = ["Status", "State", "Last State", "Reason"];

export class DescribeText {
  readonly #style: Style;
  #text = "";

  constructor(style: Style = PLAIN) {
    this.#style = style;
  }

  /**
   * Writes one line. After a line break, the text continues in the line's last column, so that it
   * cannot add a field or row.
   */
  line(level: number, text: string): void {
    const indent = "  ".repeat(level);
    const styled = level === 0 ? text.replace(LABEL, this.#style.strong) : text;
    const [first = "", ...more] = styled.split("\n");
    const column = "\t".repeat(first.split("\t").length - 1) || "  ";
    this.#text += `${[`${indent}${first}`, ...more.map((line) => `${indent}${column}${line}`)].join("\n")}\n`;
  }

  /** Writes lines at the left margin: headings, and the contents of files. */
  block(text: string): void {
    this.#text += `${text}\n`;
  }

  /** Writes `label:`, a tab and the value. */
  field(level: number, label: string, value: string | number | boolean | undefined): void {
    const text = String(value ?? "");
    // The phase of a pod is Running even if all its containers crash.
    const isState = STATES.includes(label) && !(label === "Status" && text === "Running");
    this.line(level, `${label}:\t${isState ? styleStatusWord(text, this.#style) : text}`);
  }

  /** Writes one `key=value` per line, sorted by key, or `<none>`. */
  labels(level: number, label: string, values: Labels): void {
    this.#writePairs(level, label, { values, separator: "=" });
  }

  /** Writes one `key: value` per line, without the annotation in which `apply` stores its manifest. */
  annotations(level: number, values: Labels): void {
    const shown = Object.entries(values ?? {}).filter(
      ([key]) => key !== "kubectl.kubernetes.io/last-applied-configuration",
    );
    this.#writePairs(level, "Annotations", { values: Object.fromEntries(shown), separator: ": " });
  }

  /** Writes name, namespace, labels and annotations. */
  objectHeader({ metadata }: KubeObject): void {
    this.field(0, "Name", metadata.name);
    if (metadata.namespace !== undefined) this.field(0, "Namespace", metadata.namespace);
    this.labels(0, "Labels", metadata.labels);
    this.annotations(0, metadata.annotations);
  }

  /** Writes the events. `events` is undefined if the user did not want them. */
  events(events: readonly Event[] | undefined, nowMs: number): void {
    if (!events) return;
    if (events.length === 0) {
      this.field(0, "Events", "<none>");
      return;
    }
    this.line(0, "Events:");
    this.line(1, "Type\tReason\tAge\tFrom\tMessage");
    this.line(1, "----\t------\t----\t----\t-------");
    for (const event of events) {
      const from = event.source?.component ?? event.reportingComponent ?? "";
      const message = (event.message ?? "").trim();
      const mark = event.type === "Warning" ? this.#style.warn : String;
      const words = [event.type ?? "", event.reason ?? ""].map(mark);
      this.line(1, [...words, eventAge(event, nowMs), from, message].join("\t"));
    }
  }

  /** The text with its tabs. */
  textWithTabs(): string {
    return this.#text;
  }

  toString(): string {
    return alignTabs(this.#text, DESCRIBE_STYLE);
  }

  #writePairs(
    level: number,
    label: string,
    { values, separator }: { readonly values: Labels; readonly separator: string },
  ): void {
    const entries = sortedEntries(values);
    if (entries.length === 0) return this.field(level, label, "<none>");
    for (const [at, [key, value]] of entries.entries()) {
      const text = valueLines(key, value, separator);
      if (at === 0) this.line(level, `${label}:\t${text}`);
      // Without indentation: the width of the first column already includes it.
      else this.line(0, `\t${text}`);
    }
  }
}

/**
 * Maximum length of an annotation on one line. A longer annotation is printed on separate lines,
 * and each line is shortened.
 */
const MAX_ANNOTATION = 140;

function valueLines(key: string, value: string, separator: string): string {
  if (separator === "=") return `${key}=${value}`;
  const text = value.replace(/\n$/, "");
  const isLong = text.length + key.length + 2 > MAX_ANNOTATION || text.includes("\n");
  if (!isLong) return `${key}${separator}${text}`;
  const longest = MAX_ANNOTATION - 2;
  const shown = text
    .split("\n")
    .map((line) => (line.length > longest ? `${line.slice(0, longest)}...` : line));
  return [`${key}:`, ...shown.map((line) => `  ${line}`)].join("\n");
}

function eventAge(event: Event, nowMs: number): string {
  const first = event.firstTimestamp ?? event.eventTime ?? event.metadata.creationTimestamp;
  const count = event.series?.count ?? event.count ?? 1;
  if (count <= 1) return ageOf(first, nowMs);
  const last = event.series?.lastObservedTime ?? event.lastTimestamp ?? first;
  return `${ageOf(last, nowMs)} (x${count} over ${ageOf(first, nowMs)})`;
}

/** Formats a time: `Mon, 02 Jan 2006 15:04:05 +0000`, or `<unset>`. */
export function timeText(time: string | undefined): string {
  if (time === undefined) return "<unset>";
  return new Date(time).toUTCString().replace("GMT", "+0000");
}

export function textOrNone(text: string | undefined): string {
  return text === undefined || text === "" ? "<none>" : text;
}

export function formatBoolean(value: boolean | undefined): string {
  return value ? "True" : "False";
}

/** Entries sorted by name. */
export function sortedEntries<T>(
  values: Readonly<Record<string, T>> | undefined,
): readonly (readonly [string, T])[] {
  return Object.entries(values ?? {}).toSorted(([a], [b]) => compareText(a, b));
}
