/** The Accept header of a request. Pure. */
import { BoundedMap } from "@sagong/base";

export interface AcceptedType {
  /** A media type, possibly with wildcards. */
  readonly type: string;
  readonly parameters: Readonly<Record<string, string | undefined>>;
  readonly quality: number;
}

const MAX_KNOWN = 64;
/** Parsed headers. Clients use only a few different ones and send them with every request. */
const KNOWN = new BoundedMap<string, readonly AcceptedType[]>(MAX_KNOWN);
const MAX_KNOWN_CHARACTERS = 512;

/**
 * Sorts the accepted types by quality. At equal quality, wildcards come last and the other types
 * keep the client's order.
 */
export function parseAcceptHeader(accept: string): readonly AcceptedType[] {
  if (accept.length > MAX_KNOWN_CHARACTERS) return parseAcceptedTypes(accept);
  return KNOWN.getOrInsertComputed(accept, parseAcceptedTypes);
}

function parseAcceptedTypes(accept: string): readonly AcceptedType[] {
  const types = accept.split(",").map((entry) => {
    const [type = "", ...rest] = entry.split(";").map((part) => part.trim());
    const parameters = Object.fromEntries(rest.map((part) => part.split("=", 2)));
    const quality = Number(parameters["q"] ?? 1);
    return { type, parameters, quality: Number.isNaN(quality) ? 1 : quality };
  });
  const wildcards = ({ type }: AcceptedType): number => type.split("*").length;
  return types
    .filter(({ quality }) => quality > 0)
    .toSorted((a, b) => b.quality - a.quality || wildcards(a) - wildcards(b));
}
