import { expect, it } from "vitest";
import { stateOfRow } from "./row-state.ts";

it.each([
  [{ Ready: "1/1", Status: "Running" }, "healthy"],
  [{ Ready: "0/1", Status: "Running" }, "progressing"],
  [{ Ready: "0/1", Status: "Completed" }, "completed"],
  [{ Ready: "0/1", Status: "CrashLoopBackOff" }, "failing"],
  [{ Ready: "0/1", Status: "Init:ImagePullBackOff" }, "failing"],
  [{ Ready: "0/1", Status: "Init:0/2" }, "progressing"],
  [{ Ready: "0/1", Status: "Pending" }, "progressing"],
  [{ Ready: "2/3", "Up-to-date": 3, Available: 2 }, "progressing"],
  [{ Ready: "3/3", "Up-to-date": 3, Available: 3 }, "healthy"],
  [{ Ready: "3/3", "Up-to-date": 1, Available: 3 }, "progressing"],
  [{ Desired: 3, Current: 3, Ready: 1 }, "progressing"],
  [{ Desired: 0, Current: 0, Ready: 0 }, "suspended"],
  [{ Status: "Ready", Roles: "<none>" }, "healthy"],
  [{ Status: "Ready,SchedulingDisabled", Roles: "<none>" }, "suspended"],
  [{ Status: "Ready,DiskPressure" }, "failing"],
  [{ Schedule: "@daily", Suspend: "True" }, "suspended"],
  [{ Status: "NotReady,SchedulingDisabled" }, "failing"],
  [{ Ready: "False", Secret: "web-tls" }, "failing"],
  [{ Status: "Lost", Volume: "" }, "failing"],
  [{ Type: "Warning", Reason: "BackOff" }, "failing"],
  [{ Type: "ClusterIP" }, undefined],
  [{ Data: 3 }, undefined],
  [{ Status: "Purple" }, undefined],
])("stateOfRow() of %o is %s", (row, state) => {
  expect(stateOfRow(Object.keys(row), Object.values(row))).toBe(state);
});
