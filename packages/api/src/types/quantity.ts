/** Quantities in canonical form. */
import { canonicalQuantity, canonicalResource } from "../meta/canonical-quantity.js";
import type { TypeDefinition } from "../validation/type-definition.js";

export const QUANTITY: TypeDefinition<string> = { complete: canonicalQuantity };

/** Amounts by resource name: limits, requests, capacity and others. */
export const RESOURCE_LIST: TypeDefinition<Readonly<Record<string, string>>> = {
  complete: (list) => {
    const entries = Object.entries(list);
    if (entries.every(([, text]) => canonicalResource(text) === text)) return list;
    return Object.fromEntries(entries.map(([name, text]) => [name, canonicalResource(text)]));
  },
};
