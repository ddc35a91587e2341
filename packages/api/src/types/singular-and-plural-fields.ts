/**
 * Synchronizes a list with its older single-value field, such as `podCIDRs` and `podCIDR`. Old
 * clients know only the single value. If the single value differs from the first item, it replaces
 * the whole list.
 */
export function syncSingularAndPlural<T>(
  first: T | undefined,
  all: readonly T[] | undefined,
): { readonly first: T | undefined; readonly all: readonly T[] | undefined } {
  if (first === undefined) return { first: all?.[0], all };
  return { first, all: all?.[0] === first ? all : [first] };
}
