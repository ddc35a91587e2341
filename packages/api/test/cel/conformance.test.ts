/** CEL's conformance suite for version 0.25.1 of the specification. */
import {
  getConformanceSuite,
  type IncrementalTestSuite,
} from "@bufbuild/cel-spec/testdata/tests.js";
import { expect, it } from "vitest";
import { errorOf } from "./conformance-case.ts";
import { DEPARTURES } from "./departures.ts";

/** Returns each case together with how its result differs from the expected result. */
function errorsOf(
  suite: IncrementalTestSuite,
  path: readonly string[],
): [string, string | undefined][] {
  return [
    ...suite.tests.map(({ name, original }): [string, string | undefined] => [
      [...path, name].join("/"),
      errorOf(original),
    ]),
    ...suite.suites.flatMap((inner) => errorsOf(inner, [...path, inner.name])),
  ];
}

it("conforms to the CEL specification, except for documented deviations", () => {
  const errors = errorsOf(getConformanceSuite(), []);
  const departures = DEPARTURES.flatMap(({ cases }) =>
    Object.entries(cases).flatMap(([section, names]) => names.map((name) => `${section}/${name}`)),
  );
  const failed = errors.filter(([, error]) => error !== undefined);
  const unexpected = failed.filter(([name]) => !departures.includes(name));
  expect(unexpected).toEqual([]);
  // A departure that no longer fails must be removed from the list.
  expect(failed.map(([name]) => name).toSorted()).toEqual(departures.toSorted());
  expect(errors.length - failed.length).toBeGreaterThanOrEqual(2_230);
}, 120_000);
