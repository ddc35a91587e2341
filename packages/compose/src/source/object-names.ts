/**
 * Assigns names to Kubernetes objects. Each source object gets one name, and two objects of the
 * same kind never get the same. Pure except for the assigned names.
 */
const MAX_LABEL = 63;

/** Converts a text to a DNS label (RFC 1035), which is also valid for services. */
export function dnsLabel(text: string, otherwise = "app"): string {
  const words = text
    .toLowerCase()
    .replaceAll(/[^a-z0-9]+/g, "-")
    .replaceAll(/^-+|-+$/g, "");
  if (words === "") return otherwise;
  const label = /^\d/.test(words) ? `n${words}` : words;
  return label.slice(0, MAX_LABEL).replace(/-+$/, "");
}

export class ObjectNames {
  readonly #identities = new Map<string, string>();

  /** Returns the same name for the same `identity`: `wanted`, or `wanted-2` if another object has that. */
  take(wanted: string, identity: string): string {
    for (let turn = 1; ; turn++) {
      const ending = turn === 1 ? "" : `-${turn}`;
      const name = `${wanted.slice(0, MAX_LABEL - ending.length)}${ending}`;
      const owner = this.#identities.get(name) ?? identity;
      if (owner !== identity) continue;
      this.#identities.set(name, identity);
      return name;
    }
  }
}
