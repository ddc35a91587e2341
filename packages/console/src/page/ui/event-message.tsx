import type { JSX } from "preact";
import { shortenDigests } from "../../table/shorten-digests.ts";

/** The message of an event. If digests were shortened, the tooltip has them in full. */
export function EventMessage({ text }: { readonly text: string }): JSX.Element {
  const short = shortenDigests(text);
  return <p title={short === text ? undefined : text}>{short}</p>;
}
