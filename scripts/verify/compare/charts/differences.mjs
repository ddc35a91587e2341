// @ts-check
/** Compares the answers of two API servers, without the values that each server chooses itself. */

const CHOSEN_FIELDS = /\.(resourceVersion|nodePort|healthCheckNodePort)$/;
/** UIDs, times, cluster IPs and names of token volumes. */
const CHOSEN_TEXT =
  /[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}|\d{4}-\d\d-\d\dT[\d:]{8}Z|10\.96\.\d+\.\d+|kube-api-access-\w+/g;

/**
 * Returns one line for each field that differs, or that only one answer has.
 * @param {unknown} theirs @param {unknown} ours @returns {readonly string[]}
 */
export function findDifferences(theirs, ours, path = "") {
  if (theirs === ours) return [];
  if (isTree(theirs) && isTree(ours) && Array.isArray(theirs) === Array.isArray(ours)) {
    const [wanted = {}, given = {}] = [theirs, ours].map((tree) => childrenOf(tree, path));
    return Object.keys({ ...wanted, ...given }).flatMap((key) =>
      findDifferences(wanted[key], given[key], `${path}.${key}`),
    );
  }
  if (theirs && ours && CHOSEN_FIELDS.test(path)) return [];
  const [wanted, given] = [theirs, ours].map((value) =>
    JSON.stringify(value)?.replaceAll(CHOSEN_TEXT, "*"),
  );
  return wanted === given ? [] : [`${path}: ${wanted}, ours ${given}`];
}

/** @param {unknown} value @returns {value is object} */
function isTree(value) {
  return typeof value === "object" && value !== null;
}

/**
 * Gives names to conditions and managed fields, because their order depends on the time of each write.
 * @param {object} tree @param {string} path @returns {Record<string, unknown>}
 */
function childrenOf(tree, path) {
  // Go checks fields in random order. The message only repeats the causes.
  if (Object(tree).details?.causes?.length > 1) return { ...tree, message: undefined };
  if (Array.isArray(tree) && path.endsWith(".causes"))
    return Object.fromEntries(
      tree.toSorted((a, b) => `${a.field}`.localeCompare(b.field)).entries(),
    );
  if (!Array.isArray(tree) || !/\.(managedFields|status\.conditions)$/.test(path))
    return { ...tree };
  return Object.fromEntries(
    tree.map((one) => [
      one.type ?? [one.manager, one.operation, one.apiVersion, one.subresource].join(),
      one,
    ]),
  );
}
