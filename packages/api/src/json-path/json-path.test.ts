import { describe, expect, it } from "vitest";
import { evaluatePath, renderTemplate } from "./eval-json-path.ts";
import { JsonPathError, parseJsonPath, parseRelaxedPath } from "./parse-json-path.ts";

const DOCUMENT = {
  kind: "List",
  items: [
    {
      metadata: { name: "a", labels: { "app.kubernetes.io/name": "web" } },
      spec: { replicas: 3, ports: [80, 81, 82] },
      status: { conditions: [{ type: "Ready", status: "True" }] },
    },
    {
      metadata: { name: "b" },
      spec: { replicas: 10, paused: true },
      status: { conditions: [{ type: "Ready", status: "False" }] },
    },
  ],
};

const render = (template: string): string => renderTemplate(parseJsonPath(template), DOCUMENT);

describe("renderTemplate()", () => {
  it.each([
    ["{.kind}", "List"],
    ["{$.kind} {@.kind}", "List List"],
    ["kind: {.kind}!", "kind: List!"],
    ["{.items[*].metadata.name}", "a b"],
    ["{.items[0].spec.ports}", "[80,81,82]"],
    ["{.items[0].spec.ports[1:]}", "81 82"],
    ["{.items[0].spec.ports[::2]}", "80 82"],
    ["{.items[0].spec.ports[0,2]}", "80 82"],
    ["{.items[-1].metadata.name}", "b"],
    ["{.items[-1:].metadata.name}", "b"],
    ["{.items[5].metadata.name}", ""],
    ["{.nothing.at.all}", ""],
    ["{.constructor}{.items[0].toString}", ""],
    ["{..name}", "a b"],
    ["{.items[0]['metadata'].name}", "a"],
    ["{.items[0].metadata.labels.app\\.kubernetes\\.io/name}", "web"],
    ["{.items[0].metadata.labels['app.kubernetes.io/name']}", "web"],
    ["{.items[0].metadata['name','labels']}", 'a {"app.kubernetes.io/name":"web"}'],
    ["{.items[*]['metadata.name', 'spec.replicas']}", "a b 3 10"],
    ["{.items[0]['metadata.labels.app\\.kubernetes\\.io/name']}", "web"],
    ['{.items[?(@.metadata.name=="b")].spec.replicas}', "10"],
    ["{.items[?(@.metadata.name!='b')].spec.replicas}", "3"],
    ["{.items[?(@.spec.replicas>3)].metadata.name}", "b"],
    ["{.items[?(@.spec.replicas<=3)].metadata.name}", "a"],
    ["{.items[?(@.spec.paused)].metadata.name}", "b"],
    ["{.items[?(@.spec.paused==true)].metadata.name}", "b"],
    ['{.items[*].status.conditions[?(@.type=="Ready")].status}', "True False"],
    ['{range .items[*]}{.metadata.name}{"\\t"}{.spec.replicas}{"\\n"}{end}', "a\t3\nb\t10\n"],
    ["{range .items[*]}[{range .spec.ports[*]}({.}){end}]{end}", "[(80)(81)(82)][]"],
    ["{range .items[*]}{$.kind}{$.metadata.name} {end}", "a b "],
    ["{.items[?($.spec.paused)].metadata.name}", "b"],
    ["no action", "no action"],
  ])("%s prints %j", (template, expected) => {
    expect(render(template)).toBe(expected);
  });

  it.each([
    ["unions", `{.items[${"0,".repeat(200)}0].spec.ports[${"0,".repeat(200)}0]}`],
    [
      "ranges",
      `{range .items[${"0,".repeat(200)}0]}{range .spec.ports[${"0,".repeat(200)}0]}a{end}{end}`,
    ],
    ["filters", `{.items[${"0,".repeat(200)}0][?(@.ports[${"0,".repeat(200)}0])]}`],
  ])("aborts nested %s that visit each value too often", (_, template) => {
    expect(() => render(template)).toThrow("expected at most 100 visits for each value");
  });

  it("searches a large document several times", () => {
    const items = Array.from({ length: 20_000 }, () => ({ a: 1 }));
    expect(renderTemplate(parseJsonPath("{..a}{..a}{..a}"), { items })).toHaveLength(3 * 39_999);
  });
});

describe("parseJsonPath()", () => {
  it.each([
    ["{.a", "unclosed action"],
    ["{range .a}{.b}", "unclosed range"],
    ["{.a}{end}", "not in range, nothing to end"],
    ["{.a[}", "invalid array index"],
    ["{.a[0}", "unterminated array"],
    ["{.a[?(@.b==1]}", "unterminated filter"],
    ["{'a}", "unterminated quoted string"],
    ["{=}", "unrecognized character in action: ="],
    ["{.{", "unrecognized character in action: {"],
    ["{.a.=}", "unrecognized character in action: ="],
    ["{.a[1:2:0]}", "greater than zero"],
  ])("refuses %s and names the error", (template, error) => {
    expect(() => parseJsonPath(template)).toThrow(JsonPathError);
    expect(() => parseJsonPath(template)).toThrow(error);
  });

  it.each([
    ["ranges", "{range @}".repeat(20_000)],
    ["filters", `{${"[?(@".repeat(20_000)}`],
  ])("refuses %s that are nested too deeply", (what, template) => {
    expect(() => parseJsonPath(template)).toThrow(`${what} nested over 100 deep`);
  });

  it("reads an action with 200,000 parts", () => {
    expect(parseJsonPath(`{${"'c'".repeat(200_000)}}`)).toHaveLength(200_000);
  });
});

describe("parseRelaxedPath()", () => {
  it.each(["{.spec.replicas}", ".spec.replicas", "spec.replicas"])("reads %s", (text) => {
    expect(evaluatePath(parseRelaxedPath(text), DOCUMENT.items[0])).toEqual([3]);
  });

  it("refuses more than one path", () => {
    expect(() => parseRelaxedPath("{.a}{.b}")).toThrow("expected one path");
  });
});
