import { expect, it } from "vitest";
import { findProjectVolume } from "../../project/project-records.ts";

it("finds another project's volume by the name that Docker gives it", () => {
  const projects = [
    { name: "my", volumes: { data: "data" } },
    { name: "my_shop", volumes: { "pg-data": "my-shop_pg-data" } },
  ];
  const names = ["my_data", "my_shop_pg_data", "my_shop_data", "data"];
  expect(names.map((name) => findProjectVolume(name, projects))).toEqual([
    "data",
    "my-shop_pg-data",
    undefined,
    undefined,
  ]);
});
