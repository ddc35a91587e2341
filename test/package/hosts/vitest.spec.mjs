import { test, vi } from "vitest";
import { declareTests, loadMocks } from "./exercise.cjs";
import { fakeTimers } from "./fake-timers.cjs";

// The fakes are there before Sagong is loaded, as after a setup file.
const mocks = await loadMocks((name) => import(name));
const timers = fakeTimers(vi, { isJest: false });
const undo = timers.fake(timers.names, 0);
const sagong = {
  ...(await import("sagong/testing")),
  ...(await import("sagong/client")),
  ...(await import("sagong/operator")),
};
undo();
declareTests(test, sagong, { timers, mocks });
