/**
 * Assigns names to Kubernetes objects. Each source object gets one name, and names are unique per
 * kind. The assigned names are the only state.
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

  /**
   * Returns `wanted`, or `wanted-2` if another object has that name. The same `identity` always
   * gets the same name.
   */
  take(wanted: string, identity: string): string {
    for (let turn = 1; ; turn++) {
      const ending = turn === 1 ? "" : `-${turn}`;
      const name = `${wanted.slice(0, MAX_LABEL - ending.length).replace(/-+$/, "")}${ending}`;
      const owner = this.#identities.get(name) ?? identity;
      if (owner !== identity) continue;
      this.#identities.set(name, identity);
      return name;
    }
  }
}
