/** Runs with `fakeTimers.enableGlobally`, which fakes before Sagong is loaded. */
import { jest, test } from "@jest/globals";
import * as client from "sagong/client";
import * as operator from "sagong/operator";
import * as testing from "sagong/testing";
import exercise from "./exercise.cjs";
import fakes from "./fake-timers.cjs";

jest.useRealTimers();
exercise.declareTests(
  test,
  { ...testing, ...client, ...operator },
  {
    timers: fakes.fakeTimers(jest, { isJest: true }),
    mocks: await exercise.loadMocks((name) => import(name)),
  },
);
