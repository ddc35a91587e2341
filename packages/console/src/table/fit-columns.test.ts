import { expect, it } from "vitest";
import { fitColumns } from "./fit-columns.ts";

const PODS = [
  { name: "Name", width: 20, isExtra: false },
  { name: "Ready", width: 3, isExtra: false },
  { name: "Status", width: 9, isExtra: false },
  { name: "Node", width: 6, isExtra: true },
  { name: "Nominated Node", width: 0, isExtra: true },
  { name: "Age", width: 5, isExtra: false },
];

const visibleColumns = (totalPx: number) => fitColumns(PODS, totalPx).map(({ name }) => name);

it("fitColumns() omits empty columns, and omits less important columns if space is short", () => {
  expect(visibleColumns(1_200)).toEqual(["Name", "Ready", "Status", "Node", "Age"]);
  expect(visibleColumns(400)).toEqual(["Name", "Ready", "Status"]);
  expect(visibleColumns(300)).toEqual(["Name", "Status"]);
  expect(visibleColumns(50)).toEqual(["Name"]);
  expect(fitColumns([], 100)).toEqual([]);
});

it("fitColumns() uses the whole width, and truncates a long column", () => {
  const events = [...PODS.slice(0, 2), { name: "Message", width: 200, isExtra: false }];
  for (const totalPx of [300, 700, 1_440]) {
    for (const columns of [PODS, events]) {
      const fitted = fitColumns(columns, totalPx);
      expect(fitted.reduce((total, { widthPx }) => total + widthPx, 0)).toBe(totalPx);
    }
  }
  expect(fitColumns(events, 700).map(({ name }) => name)).toEqual(["Name", "Ready", "Message"]);
});

it("fitColumns() leaves room for status marks and sort arrows", () => {
  const columns = [
    { name: "Name", width: 6, isExtra: false },
    { name: "Up-to-date", width: 1, isExtra: false },
    { name: "Image", width: 48, isExtra: true },
  ];
  const [name, upToDate] = fitColumns(columns, 500);
  expect(name?.widthPx).toBeGreaterThan(22 + 24 + 6 * 8);
  expect(upToDate?.widthPx).toBeGreaterThan(24 + 11 * 7);
});
