/** The main settings and results of an object, in a form that is the same for every kind. */
import type { ObjectLocation } from "./objects.ts";
import type { Health } from "./table.ts";

export interface ObjectSummary {
  /** The facts at the top of the page. */
  readonly facts: readonly SummaryFact[];
  readonly sections: readonly SummarySection[];
  readonly labels: readonly string[];
  readonly annotations: readonly SummaryFact[];
}

export type SummarySection = { readonly title: string; readonly note?: string | undefined } & (
  | { readonly kind: "facts"; readonly facts: readonly SummaryFact[] }
  | {
      readonly kind: "table";
      readonly columns: readonly string[];
      readonly rows: readonly (readonly SummaryText[])[];
    }
  /** The entries of a config map or a secret. */
  | { readonly kind: "data"; readonly entries: readonly DataEntry[] }
);

export interface SummaryFact {
  readonly label: string;
  /** One value per line. Never empty. */
  readonly values: readonly SummaryText[];
}

export type SummaryText = string | RichText;

export interface RichText {
  readonly text: string;
  readonly isCode?: boolean | undefined;
  /** The object that the text links to. */
  readonly place?: ObjectLocation | undefined;
  /** The http or https address that the text links to. */
  readonly url?: string | undefined;
  /** A time that follows the text. */
  readonly atMs?: number | undefined;
  readonly state?: Health | undefined;
  /** Code that precedes the text, such as `PORT=`. */
  readonly prefix?: string | undefined;
}

export interface DataEntry {
  readonly key: string;
  /** Undefined while the values of a secret are hidden. */
  readonly value?: string | undefined;
  /** Whether the value is no UTF-8 text. It then stays in base64. */
  readonly isBinary?: boolean | undefined;
}
