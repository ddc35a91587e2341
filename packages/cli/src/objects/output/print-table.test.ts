import { formatTable } from "@sagong/base/terminal";
import { describe, expect, it } from "vitest";
import { StreamedTable, tableLines, type TableView } from "./print-table.ts";

const COLUMNS = [{ name: "Name" }, { name: "Status" }, { name: "Note", priority: 1 }];
const ROWS = [
  {
    cells: ["a", "Running", "x"],
    object: { metadata: { name: "a", namespace: "default", labels: { b: "2", app: "web" } } },
  },
  { cells: ["long-name", null, "two\nlines"], object: { metadata: { namespace: "kube-system" } } },
];
const VIEW: TableView = {
  wide: false,
  headers: true,
  withNamespace: false,
  labelColumns: [],
  showLabels: false,
};
const text = (view: Partial<TableView>): string =>
  formatTable(tableLines(COLUMNS, ROWS, { ...VIEW, ...view }));

describe("tableLines()", () => {
  it("shows upper-case headings, and omits wide columns", () => {
    expect(text({})).toBe("NAME        STATUS\na           Running\nlong-name   \n");
  });

  it("shows wide columns, and only the first line of a cell", () => {
    expect(text({ wide: true, headers: false })).toBe(
      "a           Running   x\nlong-name             two...\n",
    );
  });

  it("adds namespace, kind and labels on request", () => {
    expect(
      text({
        withNamespace: true,
        kind: "pod",
        labelColumns: ["x.io/app", "app"],
        showLabels: true,
      }),
    ).toBe(
      [
        "NAMESPACE     NAME            STATUS    APP   APP   LABELS",
        "default       pod/a           Running         web   app=web,b=2",
        "kube-system   pod/long-name                         <none>",
        "",
      ].join("\n"),
    );
  });
});

it("StreamedTable widens its columns, but never narrows them", () => {
  const table = new StreamedTable();
  expect(
    table.addAll([
      ["NAME", "AGE"],
      ["a", "1s"],
    ]),
  ).toBe("NAME   AGE\na      1s\n");
  expect(table.addAll([["much-longer", "2s"]])).toBe("much-longer   2s\n");
  expect(table.addAll([["b", "3s"]])).toBe("b             3s\n");
});

it("a cell's text cannot add rows or columns, and its escape sequences count towards its width", () => {
  const rows = [
    ["a\nb\tc\u001b", "1"],
    ["d", "2"],
  ];
  const printed = "a\\nb\\tc\\u001b   1\nd               2\n";
  expect(formatTable(rows)).toBe(printed);
  expect(new StreamedTable().addAll(rows)).toBe(printed);
});
