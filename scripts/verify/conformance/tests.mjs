// @ts-check
/** Selects the conformance tests of a run. Pure. */

/**
 * Tests that run in parallel, and tests that run one after another.
 * @typedef {{ readonly parallel: readonly string[], readonly serial: readonly string[] }} Selection
 */

/**
 * @param {readonly string[]} names names from `e2e.test --list-conformance-tests`
 * @param {RegExp} [focus]
 * @returns {Selection}
 */
export function selectTests(names, focus) {
  const selected = names.filter((name) => focus?.test(name) ?? true);
  // These tests change things that other tests rely on, so they run alone.
  const isSerial = (/** @type {string} */ name) => /\[(Serial|Disruptive)\]/.test(name);
  return {
    parallel: selected.filter((name) => !isSerial(name)),
    serial: selected.filter(isSerial),
  };
}

/**
 * Returns a Go regular expression that matches exactly these tests.
 * @param {readonly string[]} names
 */
export function focusExpression(names) {
  return names.map((name) => name.replaceAll(/[\\^$.*+?()[\]{}|]/g, String.raw`\$&`)).join("|");
}
