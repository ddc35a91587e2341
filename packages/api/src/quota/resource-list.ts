/** Arithmetic on resource lists. Results keep the format of the input. Pure. */
import { formatInSameNotation } from "../meta/canonical-quantity.ts";
import type { ResourceList } from "../types/pod-totals.ts";
import { amountOf } from "../types/resource-requirements.ts";

export function sumOf(lists: Iterable<ResourceList>): ResourceList {
  const sums = new Map<string, { amount: bigint; like: string }>();
  for (const list of lists) {
    for (const [name, text] of Object.entries(list)) {
      const amount = amountOf(text);
      const sum = sums.get(name);
      if (!sum) sums.set(name, { amount, like: text });
      else {
        if (sum.amount === 0n) sum.like = text;
        sum.amount += amount;
      }
    }
  }
  return Object.fromEntries(
    [...sums].map(([name, { amount, like }]) => [name, formatInSameNotation(amount, like)]),
  );
}

/** The amounts by which `now` exceeds `before`. Resources that did not grow are omitted. */
export function growthOf(now: ResourceList, before: ResourceList = {}): ResourceList {
  const growths = Object.entries(now).flatMap(([name, text]) => {
    const growth = amountOf(text) - amountOf(before[name]);
    return growth > 0n ? [[name, formatInSameNotation(growth, text)]] : [];
  });
  return Object.fromEntries(growths);
}

export function largestOf(lists: readonly (ResourceList | undefined)[]): ResourceList {
  const largest: Record<string, string> = {};
  for (const list of lists) {
    for (const [name, text] of Object.entries(list ?? {})) {
      const known = largest[name];
      if (known === undefined || amountOf(text) > amountOf(known)) largest[name] = text;
    }
  }
  return largest;
}

/** The entries with these names. */
export function pickResources(list: ResourceList, names: readonly string[]): ResourceList {
  return Object.fromEntries(Object.entries(list).filter(([name]) => names.includes(name)));
}
